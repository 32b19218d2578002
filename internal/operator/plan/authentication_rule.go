package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// authentication keeps an otherwise idle cluster from being Ready until authentication matches the spec. It only
// reports: package access changes etcd's users, and no step waits for that.
func authentication(w *planner) {
	c := w.c
	if failure := c.Authentication.Failure; failure != "" {
		w.report(reasons.UsersNotWritten.With(failure))
	}
	w.reportBypass()
	p := authenticationProblem(c)
	if p.Cause != nil {
		w.report(p)
	}
	if p.Message == "" || !w.idle() || !c.Etcd.Serving {
		return
	}
	w.report(p.Blocking())
	if known := c.Authentication.Problem; known.Message != "" && known.Action == "" && c.Now.After(w.scheduled) {
		w.scheduled = c.Now // it waits for a CA rotation, which has its own deadlines
	}
}

// authenticationProblem says how authentication differs from the spec. It is zero if it does not.
func authenticationProblem(c *state.Cluster) reasons.Problem {
	switch a, wanted := c.Authentication, permissions.WantsAuthentication(c.Object); {
	case a.Problem.Message != "":
		return a.Problem
	case c.Etcd.ClientsLockedOut:
		return lockout(c)
	case a.Enabled && a.ClusterID != metadata.FormatID(c.Etcd.ClusterID):
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "the users are being created in the new cluster")
	case wanted && !a.Enabled:
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "authentication is being enabled")
	case !wanted && a.Enabled:
		return reasons.Wait(v1alpha1.ReasonAuthChanging, "authentication is being disabled")
	default:
		return reasons.Problem{}
	}
}

// lockout reports authentication that was enabled by hand, and the ways to let clients in again.
func lockout(c *state.Cluster) reasons.Problem {
	name, pod := c.Object.Name, metadata.MemberName(c.Object.Name, 0)
	if len(c.Members) > 0 {
		pod = c.Members[0].Name
	}
	return reasons.AuthEnabledManually.About(certs.CertificateSecretName(name, state.ClientCertificate)).
		Do(fmt.Sprintf("Set spec.access.authentication to Enabled to let the operator manage users, create the user "+
			"client yourself, or run kubectl -n %s exec %s -- etcdctl --user=root:PASSWORD auth disable", c.Object.Namespace,
			pod))
}

// reportBypass asks for an upgrade while authentication relies on an etcd release with a known bypass.
func (w *planner) reportBypass() {
	c := w.c
	if !permissions.WantsAuthentication(c.Object) && !c.Authentication.Enabled {
		return
	}
	if b := permissions.BypassAmong(c.Version()); b != nil {
		w.report(reasons.PermissionsNotEnforced.About(b.Release).
			Do(fmt.Sprintf(`Upgrade to %[1]s or later: kubectl -n %[2]s patch `+
				`etcdclusters.quorate.dev %[3]s --type=merge -p '{"spec":{"version":"%[1]s"}}'`, b.FixedIn, c.Object.Namespace,
				c.Object.Name)))
		return
	}
	for _, m := range c.Members {
		if b := permissions.BypassAmong(m.Probe.Version, presentVersion(m)); b != nil {
			w.report(reasons.PermissionsNotEnforced.About(b.Release).
				Do("Let the rollout of " + c.Version() + " finish. If it is waiting, the Progressing condition says why"))
			return
		}
	}
}
