package controllers

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/rights"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
)

// withAccess adds what authentication is waiting for to a decision that was already carried out, so it blocks no step.
// An otherwise idle cluster is not Ready until authentication matches the spec.
func withAccess(c *state.Cluster, d plan.Decision, s access.Standing) plan.Decision {
	wait := plan.Blocked{Reason: v1alpha1.ReasonAuthChanging, Message: s.Obstacle.What}
	d.Troubles = slices.Clone(d.Troubles)
	if s.Failure != "" {
		d.Troubles = append(d.Troubles, reasons.Trouble{Cause: reasons.UsersNotWritten, About: s.Failure})
	}
	switch wanted := rights.WantsAuthentication(c.Object); {
	case s.Obstacle.Do != "":
		wait.Reason, wait.Message = v1alpha1.ReasonAuthChangeRefused, s.Obstacle.What+". "+s.Obstacle.Do
		wait.Trouble = &reasons.Trouble{Cause: reasons.AuthChangeRefused, What: s.Obstacle.What, Do: s.Obstacle.Do}
		d.Troubles = append(d.Troubles, *wait.Trouble)
	case s.Obstacle.What != "":
	case c.Etcd.ClientsLockedOut:
		t := lockout(c)
		wait = plan.Blocked{Reason: t.Cause.Reason, Message: t.Text() + ". " + t.Do, Trouble: &t}
		d.Troubles = append(d.Troubles, t)
	case s.Enabled && s.ClusterID != resources.FormatID(c.Etcd.ClusterID):
		wait.Message = "the users are being created in the new cluster"
	case wanted == s.Enabled:
		return d
	case wanted:
		wait.Message = "authentication is being enabled"
	default:
		wait.Message = "authentication is being disabled"
	}
	if d.Step == nil && len(d.Blocked) == 0 && c.Etcd.Serving {
		d.Blocked = []plan.Blocked{wait}
	}
	return d
}

// lockout reports authentication that was enabled by hand, and the ways to let clients in again.
func lockout(c *state.Cluster) reasons.Trouble {
	name, pod := c.Object.Name, resources.MemberName(c.Object.Name, 0)
	if len(c.Members) > 0 {
		pod = c.Members[0].Name
	}
	return reasons.Trouble{
		Cause: reasons.AuthEnabledManually, About: resources.CertificateSecretName(name, state.ClientCertificate),
		Do: fmt.Sprintf("Set spec.access.authentication to Enabled to let the operator manage users, create the user "+
			"client yourself, or run kubectl -n %s exec %s -- etcdctl --user=root:PASSWORD auth disable",
			c.Object.Namespace, pod),
	}
}

// authentication returns the value of status.authentication.
func authentication(s access.Standing) *v1alpha1.Authentication {
	if !s.Enabled {
		return nil
	}
	return new(v1alpha1.AuthenticationEnabled)
}
