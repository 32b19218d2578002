package access

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// decision is what to do, in this order: write the Secret NAME-root-user (record), then change etcd.
type decision struct {
	// record is nil while the cluster needs no Secret NAME-root-user.
	record  *jobs.RootUser
	changes []permissions.Change
	// enabled is the state of authentication after the changes.
	enabled bool
	problem reasons.Problem
	// more reports whether another decision has to follow before the EtcdUsers get their grants.
	more bool
}

func decideUserChanges(o observation) decision {
	if !o.managesEtcdUsers() {
		return o.decideForUnmanagedUsers()
	}
	users := o.wantedUsers()
	record := o.rootSecretForManagedUsers(users)
	record.Watches = o.openWatches(users)
	d := decision{record: &record, enabled: o.store.Enabled}
	exposed := o.membersTrustAnyCA(record.TenantCAs)
	if o.wantsAuthentication() {
		d.problem = o.obstacleToEnablingAuth()
		if d.problem.Message != "" && !d.enabled && !exposed {
			return d
		}
	} else {
		d.problem = o.obstacleToDisablingAuth(users, record)
		if d.problem.Message == "" {
			return o.decideToDisableAuthentication(record)
		}
		if permissions.AcceptsAuthentication(o.cluster) {
			d.problem = reasons.Problem{} // no one has asked to turn it off
		}
	}
	if !d.enabled {
		// Users with limited permissions that have no certificate yet are created later, so that they cannot delay enabling
		// authentication.
		// Invariant: every user that has a certificate exists before authentication is enabled.
		waits := o.usersWithoutCertificate(record)
		users = slices.DeleteFunc(users, func(u permissions.User) bool { return !u.All && waits[u.Name] })
	}
	d.changes = o.store.Changes(users)
	d.more = !d.enabled
	if !d.enabled && len(d.changes) == 0 {
		// Not together with other changes: etcd would refuse the writes that began before them (ErrAuthOldRevision).
		d.changes, d.enabled = []permissions.Change{{Kind: permissions.Enable}}, true
	}
	return d
}

// decideForUnmanagedUsers decides for a cluster whose etcd users the operator does not manage. The decision leaves etcd
// unchanged, and records who has full access. Users get their passwords in advance, so that they have them when needed.
func (o observation) decideForUnmanagedUsers() decision {
	record := o.rootSecretWithFullAccessUsers()
	if o.secret != nil || len(record.FullAccess) > 0 || record.Hold != (jobs.DefaultHold{}) {
		return decision{record: &record}
	}
	return decision{}
}

// decideToDisableAuthentication disables authentication, then removes the operator's users, and finally stops managing
// etcd's users.
func (o observation) decideToDisableAuthentication(record jobs.RootUser) decision {
	changes := o.store.Changes(nil)
	if o.store.Enabled {
		changes = slices.Insert(changes, 0, permissions.Change{Kind: permissions.Disable})
	}
	record.Managed = len(changes) > 0
	return decision{record: &record, changes: changes, more: record.Managed}
}

// wantedUsers are the users that etcd should have. The user of the members' certificate is never among them: the JSON
// gateway makes its calls with that certificate.
func (o observation) wantedUsers() []permissions.User {
	users := []permissions.User{{Name: permissions.Root, All: true, Password: o.record.Password}}
	if permissions.ClientHasAllPermissions(o.cluster) {
		users = append(users, permissions.User{Name: permissions.Client, All: true})
	}
	for i := range o.users {
		if wanted := o.wantedEtcdUser(&o.users[i]); wanted.HasPermissions() && !o.store.Foreign(wanted.Name) {
			users = append(users, o.etcdUsers(&o.users[i], wanted)...)
		}
	}
	return users
}

// wantedEtcdUser is the desired state of an EtcdUser in etcd. Its permissions depend only on the specs of the EtcdUser
// and the EtcdCluster. A user that etcd already has counts as having a certificate, because its status may be behind or
// lost.
func (o observation) wantedEtcdUser(u *v1alpha1.EtcdUser) permissions.User {
	wanted := permissions.Effective(o.cluster, u)
	if !wanted.HasPermissions() && o.store != nil && o.store.Owns(wanted.Name) {
		wanted = permissions.Permitted(o.cluster, u)
	}
	wanted.Password = o.password(u)
	return wanted
}

// grants returns, for each EtcdUser, the confirmation that etcd is ready for the user once the decision is applied.
// Invariant: a user with limited permissions gets no grant, and therefore no certificate, before etcd enforces its
// permissions, and before the cluster's status shows authentication as enabled: a restore takes the state of
// authentication from the status.
func (o observation) grants(d decision) map[types.NamespacedName]Grant {
	grants := make(map[types.NamespacedName]Grant, len(o.users))
	enforced := d.enabled && permissions.HasAuthentication(o.cluster)
	for i := range o.users {
		u := &o.users[i]
		wanted := o.wantedEtcdUser(u)
		if !wanted.HasPermissions() || (!wanted.All && !enforced) {
			continue
		}
		g := Grant{
			UID: u.UID, Generation: u.Generation, UserName: wanted.Name, Password: wanted.Password,
			PreviousExpires: o.previousPasswordExpiry(u), Kept: permissions.Refuse(o.cluster, u) != nil,
		}
		if !d.enabled || !o.store.Foreign(wanted.Name) {
			g.UserName = passwordUserName(u, o.passwordVersion(u))
		}
		g.Taken = d.enabled && o.store.Foreign(g.UserName)
		if !wanted.All {
			g.Signer = o.clientCA.Signer.ID
		}
		grants[types.NamespacedName{Namespace: u.Namespace, Name: u.Name}] = g
	}
	return grants
}

// renewalOnlyGrants are the grants of a cluster without authentication whose Secret NAME-root-user cannot be written,
// so that running applications keep getting certificates. A password needs the stored seed, and a new password must be
// recorded first.
func (o observation) renewalOnlyGrants(d decision) map[types.NamespacedName]Grant {
	o.users = slices.DeleteFunc(slices.Clone(o.users), func(u v1alpha1.EtcdUser) bool {
		return u.Status.Issuer == nil || (u.Spec.Password != nil && (o.secret == nil || !o.passwordRecorded(&u)))
	})
	return o.grants(d)
}
