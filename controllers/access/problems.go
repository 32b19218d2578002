package access

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// obstacleToEnablingAuth returns the problem if a client would lose access when authentication is enabled, or if a
// manually created user keeps more permissions than the spec gives. The zero Problem means that there is none.
func (o observation) obstacleToEnablingAuth() reasons.Problem {
	c := o.cluster
	if o.store.Foreign(permissions.Client) && !permissions.ClientHasAllPermissions(c) {
		return reasons.AuthChangeRefused.With("the user client keeps its permissions, because the operator did not " +
			"create it").Do(reasons.DeleteClientUser)
	}
	if o.store.Enabled {
		return reasons.Problem{}
	}
	for _, name := range o.fullAccessUserNames() {
		if o.store.Foreign(name) && !o.store.User(name).All {
			return reasons.AuthChangeRefused.With("authentication stays off: user " + name + " was created manually without " +
				"the root role").Do(reasons.DeleteOperatorUser.With(name))
		}
	}
	// A cluster that was created with authentication has had no clients without it.
	if metadata.HasGateway(c) && c.Generation > 1 && !ptr.Deref(c.Spec.Access.GatewayClientsHavePasswords, false) {
		return reasons.AuthChangeRefused.With("authentication stays off: the JSON gateway would reject any certificate " +
			"with a common name").Do(reasons.GiveGatewayClientsPasswords)
	}
	return reasons.Problem{}
}

// fullAccessUserNames are the users that have full permissions without authentication, and should keep them.
func (o observation) fullAccessUserNames() []string {
	names := []string{permissions.Root, permissions.Client}
	for i := range o.users {
		if u := &o.users[i]; permissions.Permitted(o.cluster, u).All {
			names = append(names, permissions.Name(u))
		}
	}
	return names
}

// obstacleToDisablingAuth returns the problem if disabling authentication would give someone full permissions. The zero
// Problem means that there is none.
// Invariant: authentication stays enabled while a member accepts a certificate of a user with limited permissions.
func (o observation) obstacleToDisablingAuth(users []permissions.User, record jobs.RootUser) reasons.Problem {
	stays := "authentication stays on"
	if permissions.AuthenticationUnset(o.cluster) {
		stays += " despite " + permissions.ExceptionToDefault(o.cluster)
	}
	switch tenants := o.restrictedUserNames(users); {
	case o.store.Enabled && len(tenants) > 0:
		return reasons.AuthChangeRefused.With(stays + ", because these users would otherwise get full access: " +
			abbreviateNames(tenants)).Do(reasons.DeleteTenants)
	case !o.membersTrustAnyCA(record.TenantCAs):
		return reasons.Problem{}
	case !haveCommonElement(record.TenantCAs, recordedCAIDs(ptr.Deref(o.clientCA.Next, o.clientCA.Signer))):
		return reasons.Wait(v1alpha1.ReasonAuthChanging, stays+" until the rotation of the client CA has finished")
	}
	do := reasons.RotateCAs
	if certs.HasSource(o.cluster) {
		do = reasons.GiveIssuerNewCA
	}
	return reasons.AuthChangeRefused.With(stays + ", because withdrawn users' certificates would otherwise grant full " +
		"access").Do(do)
}

// restrictedUserNames are the users with limited permissions, whether or not the operator created them.
func (o observation) restrictedUserNames(users []permissions.User) []string {
	var names []string
	for _, u := range users {
		if !u.All && !permissions.IsPasswordUser(u.Name) {
			names = append(names, u.Name)
		}
	}
	for name := range o.store.Users {
		if o.store.Foreign(name) && !o.store.User(name).All {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// signingCAIDs are the client CAs that have signed certificates. The incoming CA of a rotation is left out, because it
// has signed none yet.
func (o observation) signingCAIDs() []string {
	return slices.Concat(recordedCAIDs(ptr.Deref(o.clientCA.Previous, state.CA{})), recordedCAIDs(o.clientCA.Signer))
}

// recordedCAIDs returns the IDs under which the Secret NAME-root-user records a CA. An external CA may be renewed with
// the same key, which revokes no certificate, so the IDs that survive a renewal are included for it.
func recordedCAIDs(ca state.CA) []string {
	if ca.Key {
		return ca.Certificates
	}
	return slices.Concat(ca.Certificates, ca.Identities)
}

// membersTrustAnyCA reports whether a member trusts one of the CAs, or would after a restart.
func (o observation) membersTrustAnyCA(cas []string) bool {
	next := ptr.Deref(o.clientCA.Next, state.CA{}).Certificates
	return haveCommonElement(cas, slices.Concat(o.signingCAIDs(), next, o.trusted)) || (len(cas) > 0 && o.trustUnknown)
}

func haveCommonElement(a, b []string) bool {
	return slices.ContainsFunc(a, func(s string) bool { return slices.Contains(b, s) })
}

func abbreviateNames(names []string) string {
	const most = 2
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
