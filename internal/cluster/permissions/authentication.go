package permissions

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// AuthenticationUnset reports whether spec.access.authentication says neither Enabled nor Disabled.
func AuthenticationUnset(c *v1alpha1.EtcdCluster) bool {
	return c != nil && ptr.Deref(accessOf(c).Authentication, "") == ""
}

// RequiresAuthentication reports whether spec.access.authentication says Enabled.
func RequiresAuthentication(c *v1alpha1.EtcdCluster) bool {
	return ptr.Deref(accessOf(c).Authentication, "") == v1alpha1.AuthenticationEnabled
}

// ExceptionToDefault names the setting with which the cluster may have clients that etcd cannot tell apart, so that it
// gets no authentication by default. It is empty if there is none.
func ExceptionToDefault(c *v1alpha1.EtcdCluster) string {
	bypass := BypassIn(c)
	if HasAuthentication(c) {
		bypass = bypassInMembers(c) // a version that the operator refuses must not turn authentication off
	}
	switch {
	case metadata.TLSMode(c) != v1alpha1.TLSManaged:
		return "tls.mode " + string(metadata.TLSMode(c))
	case metadata.HasGateway(c):
		return "the JSON gateway"
	case metadata.AcceptsPlainClients(c):
		return "tls.plainClients"
	case c.Spec.Adopt != nil:
		return "spec.adopt"
	case bypass != nil:
		return "etcd " + bypass.Release
	default:
		return ""
	}
}

// AcceptsAuthentication reports whether the spec does not ask to turn authentication off, even if it does not ask for
// it either, as after its last entry of spec.access.users was removed.
func AcceptsAuthentication(c *v1alpha1.EtcdCluster) bool {
	return RequiresAuthentication(c) || (AuthenticationUnset(c) && ExceptionToDefault(c) == "")
}

// DefaultsToAuthentication reports whether an unset spec.access.authentication means Enabled. The operator may still
// hold that back; see ReportedHold.
func DefaultsToAuthentication(c *v1alpha1.EtcdCluster) bool {
	return AuthenticationUnset(c) && len(accessOf(c).Users) > 0 && ExceptionToDefault(c) == ""
}

// ReportedHold returns the notice with which the status says that the default is held back, or the zero Problem. Only
// the controller for etcd's users can find that out, so restores and EtcdUsers follow its notice.
func ReportedHold(c *v1alpha1.EtcdCluster) reasons.Problem {
	i := slices.IndexFunc(c.Status.Waits, func(w v1alpha1.Wait) bool { return w.Reason == reasons.AuthDefaultHeld.Reason })
	if i < 0 {
		return reasons.Problem{}
	}
	return reasons.OfWait(c.Status.Waits[i])
}

// WantsAuthentication reports whether the spec asks for authentication, or leaves it to a default that does.
func WantsAuthentication(c *v1alpha1.EtcdCluster) bool {
	return RequiresAuthentication(c) || (DefaultsToAuthentication(c) && ReportedHold(c).Cause == nil)
}

// HasAuthentication reports whether the status says that the operator has enabled authentication.
func HasAuthentication(c *v1alpha1.EtcdCluster) bool {
	return ptr.Deref(c.Status.Authentication, "") == v1alpha1.AuthenticationEnabled
}

// OmitsAuthentication reports whether restored data would start without authentication although the spec does not say
// Disabled. A backup that has authentication is then refused.
func OmitsAuthentication(c *v1alpha1.EtcdCluster) bool {
	return AuthenticationUnset(c) && !WantsAuthentication(c) && !HasAuthentication(c)
}

// admitsTenants reports whether restricted users can rely on authentication. With the field unset, it stays on for as
// long as they exist.
func admitsTenants(c *v1alpha1.EtcdCluster) bool {
	return WantsAuthentication(c) || (AuthenticationUnset(c) && HasAuthentication(c))
}
