package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/rights"
)

// keptCAs bounds the record of the tenants' CAs. Members trust two or three at a time.
const keptCAs = 64

// decision is what to do, in this order: write the record, then change etcd.
type decision struct {
	// record is nil while the cluster needs no Secret NAME-root-user.
	record  *resources.RootUser
	changes []rights.Change
	// enabled is the state of authentication after the changes.
	enabled  bool
	obstacle Obstacle
	// more reports whether another decision has to follow before users get their answer.
	more bool
}

func decide(o observation) decision {
	if !o.managed() {
		return o.unmanaged()
	}
	users := o.wantedUsers()
	record := o.recordFor(users)
	d := decision{record: &record, enabled: o.store.Enabled}
	exposed := o.acceptsTenants(record)
	if rights.WantsAuthentication(o.cluster) {
		d.obstacle = o.againstOn()
		if d.obstacle.What != "" && !d.enabled && !exposed {
			return d
		}
	} else if d.obstacle = o.againstOff(users, record); d.obstacle.What == "" {
		return o.switchOff(record)
	}
	if !d.enabled { // new tenants can wait, so that it is on as soon as possible
		users = slices.DeleteFunc(users, func(u rights.User) bool { return !u.All && !o.store.Owns(u.Name) })
	}
	d.changes = o.store.Changes(users)
	d.more = !d.enabled
	if !d.enabled && len(d.changes) == 0 {
		// Not together with other changes: etcd would refuse the writes that began before them (ErrAuthOldRevision).
		d.changes, d.enabled = []rights.Change{{Kind: rights.Enable}}, true
	}
	return d
}

// unmanaged leaves etcd unchanged. Users get their passwords in advance, so that they have them when needed.
func (o observation) unmanaged() decision {
	for i := range o.users {
		if u := &o.users[i]; u.Spec.Password != nil && rights.Refuse(o.cluster, u) == nil {
			return decision{record: &o.record}
		}
	}
	return decision{}
}

// switchOff disables authentication, then removes the operator's users, and finally stops managing etcd's users.
func (o observation) switchOff(record resources.RootUser) decision {
	changes := o.store.Changes(nil)
	if o.store.Enabled {
		changes = slices.Insert(changes, 0, rights.Change{Kind: rights.Disable})
	}
	record.Managed = len(changes) > 0
	return decision{record: &record, changes: changes, more: record.Managed}
}

// wantedUsers are the users that etcd should have. The user of the members' certificate is never among them: the JSON
// gateway makes its calls with that certificate.
func (o observation) wantedUsers() []rights.User {
	users := []rights.User{{Name: rights.Root, All: true, Password: o.record.Password}}
	if rights.ClientHasAllRights(o.cluster) {
		users = append(users, rights.User{Name: rights.Client, All: true})
	}
	for i := range o.users {
		if wanted := o.wanted(&o.users[i]); wanted.HasRights() && !o.store.Foreign(wanted.Name) {
			users = append(users, wanted)
		}
	}
	return users
}

// wanted is the desired state of an EtcdUser in etcd. A denied user keeps the existing permissions that are allowed, so
// that a mistaken edit stops no application. Invariant: no user has more than spec.access permits its namespace.
func (o observation) wanted(u *v1alpha1.EtcdUser) rights.User {
	wanted := rights.Asked(u)
	if rights.Refuse(o.cluster, u) != nil {
		if o.store == nil || !o.store.Owns(wanted.Name) {
			return rights.User{}
		}
		wanted = rights.AllowanceOf(o.cluster, u.Namespace).Limit(o.store.User(wanted.Name))
	}
	wanted.Password = password(o.record, u)
	return wanted
}

// password is derived, so a user's deleted Secret is recreated with the same password. A recreated EtcdUser gets a new
// password.
func password(record resources.RootUser, u *v1alpha1.EtcdUser) string {
	if u.Spec.Password == nil {
		return ""
	}
	mac := hmac.New(sha256.New, []byte(record.Seed))
	mac.Write([]byte(string(u.UID) + "/" + ptr.Deref(u.Spec.Password.Rotation, "")))
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// recordFor records the current CAs while there are tenants, before any of them gets a certificate. It also does so
// when it removes a user, and when it finds authentication enabled without a record, because it is then unknown who has
// received certificates.
func (o observation) recordFor(users []rights.User) resources.RootUser {
	record := o.record
	if o.store.Enabled && (!record.Managed || len(o.tenants(users))+len(o.store.Unwanted(users)) > 0) {
		record.TenantCAs = slices.Clone(record.TenantCAs)
		for _, ca := range o.signers() {
			if !slices.Contains(record.TenantCAs, ca) {
				record.TenantCAs = append(record.TenantCAs, ca)
			}
		}
		record.TenantCAs = record.TenantCAs[max(0, len(record.TenantCAs)-keptCAs):]
	}
	record.Managed = true
	return record
}

// grants are the results for the EtcdUsers once the decision is applied.
// Invariant: a user with limited permissions gets no grant, and therefore no certificate, before etcd enforces its
// permissions.
func (o observation) grants(d decision) map[types.NamespacedName]Grant {
	grants := make(map[types.NamespacedName]Grant, len(o.users))
	for i := range o.users {
		u := &o.users[i]
		wanted := o.wanted(u)
		if !wanted.HasRights() || !wanted.All && !d.enabled {
			continue
		}
		g := Grant{
			UID: u.UID, Generation: u.Generation, Password: wanted.Password,
			Taken: d.enabled && o.store.Foreign(wanted.Name), Kept: rights.Refuse(o.cluster, u) != nil,
		}
		if !wanted.All {
			g.Signer = o.authority.Signer.ID
		}
		grants[client.ObjectKeyFromObject(u)] = g
	}
	return grants
}
