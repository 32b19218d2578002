package access

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// maxPrevious is how many previous passwords of an EtcdUser stay valid at once.
const maxPrevious = 4

func passwordOverlap(u *v1alpha1.EtcdUser) time.Duration {
	if p := u.Spec.Password; p != nil && p.Overlap != nil {
		return p.Overlap.Duration
	}
	return 0
}

// passwordUserName returns the etcd user that has this password. etcd has one password for each user, so a password
// that must be valid at the same time as another gets an etcd user of its own.
func passwordUserName(u *v1alpha1.EtcdUser, v jobs.PasswordVersion) string {
	if v.OwnUser {
		return permissions.PasswordUserName(u, v.Generation)
	}
	return permissions.Name(u)
}

// previousPasswords returns the replaced passwords of a user that stay valid, oldest first.
// Invariant: the overlap of a password begins only once the Secrets have a newer one.
// Invariant: an overlap only keeps what etcd has, so it never brings a password back.
func (o observation) previousPasswords(u *v1alpha1.EtcdUser) []jobs.PreviousPassword {
	if passwordOverlap(u) == 0 || o.store == nil {
		return nil
	}
	current, list := o.passwordVersion(u), slices.Clone(o.record.Previous[u.UID])
	if recorded, found := o.record.Passwords[u.UID]; found && recorded != current {
		list = append(list, jobs.PreviousPassword{User: passwordUserName(u, recorded)})
	}
	name := passwordUserName(u, current)
	for i := range list {
		if list[i].Replaced.IsZero() && ptr.Deref(u.Status.PasswordUserName, "") == name {
			list[i].Replaced = time.Unix(o.now.Unix(), 0)
		}
	}
	list = slices.DeleteFunc(list, func(p jobs.PreviousPassword) bool {
		expired := !p.Replaced.IsZero() && !o.now.Before(p.Replaced.Add(passwordOverlap(u)))
		return expired || p.User == name || !o.store.HasAnyPassword(p.User)
	})
	return list[max(0, len(list)-maxPrevious):]
}

// allPreviousPasswords returns each user's replaced passwords that stay valid, for the Secret NAME-root-user.
func (o observation) allPreviousPasswords() map[types.UID][]jobs.PreviousPassword {
	all := map[types.UID][]jobs.PreviousPassword{}
	for i := range o.users {
		if list := o.previousPasswords(&o.users[i]); len(list) > 0 {
			all[o.users[i].UID] = list
		}
	}
	return all
}

// etcdUsers returns all etcd users of an EtcdUser, with the same permissions: the user that its certificate names, and
// one for each password that needs a separate user.
func (o observation) etcdUsers(u *v1alpha1.EtcdUser, wanted permissions.User) []permissions.User {
	users := []permissions.User{wanted}
	if name := passwordUserName(u, o.passwordVersion(u)); name != wanted.Name {
		users[0].Password, wanted.Name = "", name
		users = append(users, wanted)
	}
	for _, p := range o.previousPasswords(u) {
		if p.User == users[0].Name {
			users[0].KeepPassword = true
		} else {
			users = append(users, permissions.User{Name: p.User, All: wanted.All, Ranges: wanted.Ranges, KeepPassword: true})
		}
	}
	return users
}

// previousPasswordExpiry returns when the last of a user's previous passwords expires; zero if no overlap is running.
func (o observation) previousPasswordExpiry(u *v1alpha1.EtcdUser) time.Time {
	if list := o.previousPasswords(u); len(list) > 0 && !list[len(list)-1].Replaced.IsZero() {
		return list[len(list)-1].Replaced.Add(passwordOverlap(u))
	}
	return time.Time{}
}

// capAtPasswordExpiry shortens the time until the next reconcile to when a previous password expires.
func (o observation) capAtPasswordExpiry(again time.Duration) time.Duration {
	for i := range o.users {
		for _, p := range o.previousPasswords(&o.users[i]) {
			if left := p.Replaced.Add(passwordOverlap(&o.users[i])).Sub(o.now); left > 0 {
				again = min(cmp.Or(again, left), left)
			}
		}
	}
	return again
}
