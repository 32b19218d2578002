package access

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// maxEventNote is the longest message that Kubernetes accepts in an event.
const maxEventNote = 1024

// givenAccess is who has which access. Events come from two of these, before and after the changes that were made, so
// a restart of the operator causes none.
type givenAccess struct {
	enforced bool
	users    map[string]permissions.User
}

// givenAccess comes from etcd while the operator's authentication is on, and otherwise from the record of full access.
func (o observation) givenAccess() givenAccess {
	a := givenAccess{enforced: o.store != nil && o.store.Enabled && o.hasEtcdUsers(), users: map[string]permissions.User{}}
	if !a.enforced {
		for _, name := range append([]string{permissions.Root, permissions.Client}, o.record.FullAccess...) {
			a.users[etcdName(name)] = permissions.User{All: true}
		}
		return a
	}
	for name := range o.store.Users {
		isOwn := o.store.Owns(name) || name == permissions.Root || name == permissions.Client
		if u := o.store.User(name); isOwn && !permissions.IsPasswordUser(name) {
			a.users[name] = permissions.User{All: u.All, Ranges: slices.Clone(u.Ranges)}
		}
	}
	return a
}

// usersWithMoreThan returns the users that have a permission which they lack in the other.
func (a givenAccess) usersWithMoreThan(other givenAccess) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a.users)), func(name string) bool {
		return other.users[name].Includes(a.users[name])
	})
}

// emitEvents leaves at most one event of each kind on the cluster. They stay out of status.recent, where tenants could
// push out the repairs.
func (r *Reconciler) emitEvents(o observation, before givenAccess) {
	after := o.givenAccess()
	emit := func(reason, message string, names ...string) {
		for i, name := range names {
			names[i] = name + " (now " + after.users[name].Summary() + ")"
		}
		// The recorder merges events that differ only in their messages, so each batch gets a related object of its own.
		batch := &corev1.ObjectReference{
			APIVersion: v1alpha1.GroupVersion.String(), Kind: "EtcdCluster", Namespace: o.cluster.Namespace,
			Name: o.cluster.Name, FieldPath: "spec.access", ResourceVersion: o.now.Format("20060102150405.000000"),
		}
		r.Events.Eventf(o.cluster, batch, corev1.EventTypeNormal, reason, "ChangeUsers", "%s",
			reasons.Shorten(message+strings.Join(names, ", "), maxEventNote))
	}
	switch {
	case after.enforced && !before.enforced:
		emit("AuthenticationTurnedOn", "Turned authentication on")
	case before.enforced && !after.enforced:
		emit("AuthenticationTurnedOff", "Turned authentication off, so every certificate has full access")
		return
	}
	if granted := after.usersWithMoreThan(before); len(granted) > 0 {
		emit("AccessGranted", "Granted access to ", granted...)
	}
	switch withdrawn := before.usersWithMoreThan(after); {
	case len(withdrawn) == 0:
	case after.enforced:
		emit("AccessWithdrawn", "Withdrew access from ", withdrawn...)
	default:
		emit("AccessWithdrawn", "Withdrew full access from "+strings.Join(withdrawn, ", ")+
			", but without authentication an issued certificate keeps it")
	}
}
