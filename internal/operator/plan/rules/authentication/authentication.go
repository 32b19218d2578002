// Package authentication reports how etcd's authentication differs from the spec, and restarts members to end withdrawn
// users' watches. Package controllers/access applies the changes to etcd's users.
package authentication

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
)

// AwaitSpec keeps an otherwise idle cluster from being Ready until authentication matches the spec. It only
// reports: package access changes etcd's users, and no step waits for that.
func AwaitSpec(w *planner.Planner) {
	c := w.Cluster
	if failure := c.Authentication.Failure; failure != "" {
		w.Report(reasons.UsersNotWritten.With(failure))
	}
	if c.Authentication.Hold.Cause != nil {
		w.Report(c.Authentication.Hold)
	}
	reportAuthenticationBypassBug(w)
	p := authenticationProblem(c)
	if p.Cause != nil {
		w.Report(p)
	}
	if p.Message == "" || !w.Idle() || !c.Etcd.Serving {
		return
	}
	w.Report(p.Blocking())
	known := c.Authentication.Problem
	if known.Message != "" && known.Action == reasons.NoAction {
		w.ExcuseUntil(c.Now) // it waits for a CA rotation, which has its own deadlines
	}
}

// authenticationProblem says how authentication differs from the spec. It returns the zero Problem if they match.
func authenticationProblem(c *state.Cluster) reasons.Problem {
	a := c.Authentication
	byDefault := permissions.DefaultsToAuthentication(c.Object) && a.Hold.Cause == nil
	switch {
	case a.Problem.Message != "":
		return a.Problem
	case c.Etcd.ClientsLockedOut:
		return clientsLockedOutProblem(c)
	case a.Enabled && a.ClusterID != metadata.FormatID(c.Etcd.ClusterID):
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "the users are being created in the new cluster")
	case !a.Enabled && (byDefault || permissions.RequiresAuthentication(c.Object)):
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "authentication is being enabled")
	case a.Enabled && !permissions.AcceptsAuthentication(c.Object):
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "authentication is being disabled")
	case a.Enabled && a.Outdated:
		// Invariant: once the cluster is Ready for a generation of the spec, all access that this generation withdraws is
		// gone.
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "etcd's users do not match spec.access yet")
	default:
		return reasons.Problem{}
	}
}

// clientsLockedOutProblem reports authentication that was enabled by hand, and the ways to let clients in again.
func clientsLockedOutProblem(c *state.Cluster) reasons.Problem {
	name, pod := c.Object.Name, metadata.MemberName(c.Object.Name, 0)
	if len(c.Members) > 0 {
		pod = c.Members[0].Name
	}
	return reasons.AuthEnabledManually.About(certs.CertificateSecretName(name, state.ClientCertificate)).
		Do(reasons.ManageAuthentication.With(c.Object.Namespace, pod))
}

// reportAuthenticationBypassBug asks for an upgrade while authentication relies on an etcd release with a known bypass.
func reportAuthenticationBypassBug(w *planner.Planner) {
	c := w.Cluster
	if !permissions.WantsAuthentication(c.Object) && !c.Authentication.Enabled {
		return
	}
	if cause := authenticationBypassBugIn(c, c.Version()); cause != nil {
		fixed := releases.Of(releases.Minor(c.Version()))
		do := reasons.UpgradeToPatch.With(fixed, c.Object.Namespace, c.Object.Name)
		if c.HeldVersion != "" && authenticationBypassBugIn(c, c.HeldVersion) == nil {
			do = reasons.UpgradeWaiting.Action
		}
		w.Report(cause.About(c.Version()).Do(do))
		return
	}
	for _, m := range c.Members {
		for _, release := range []string{m.Probe.Version, versions.OfMember(m)} {
			if cause := authenticationBypassBugIn(c, release); cause != nil {
				w.Report(cause.About(release).Do(reasons.AwaitUpgrade.With(c.Version())))
				return
			}
		}
	}
}

// authenticationBypassBugIn returns the known bug with which the cluster's users could get around their permissions in
// the etcd release, or nil.
func authenticationBypassBugIn(c *state.Cluster, release string) *reasons.Cause {
	switch {
	case permissions.BypassAmong(release) != nil:
		return reasons.PermissionsNotEnforced
	case c.Authentication.HasRestrictedUsers && len(releases.With(releases.WarnTenants).In(release)) > 0:
		return reasons.PrefixNotEnforced
	default:
		return nil
	}
}
