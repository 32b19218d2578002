package observe

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// lockoutInterval is the shortest time between two checks of a cluster's authentication.
const lockoutInterval = 30 * time.Second

// authLockoutCheck is the result of the last check whether authentication is enabled, and locks out the clients.
type authLockoutCheck struct {
	locked, off bool
	at          time.Time
	// cluster and index are etcd's cluster ID, and the raft index that it has if nothing was written after the check.
	cluster, index uint64
}

// readAuthentication fills in the state of authentication, whether the operator or someone else has enabled it.
func (o *Observer) readAuthentication(ctx context.Context, c *state.Cluster) {
	if o.Authentication != nil {
		c.Authentication = o.Authentication(c.Object)
	}
	o.checkAuthLockout(ctx, c)
}

// checkAuthLockout finds out whether someone enabled authentication by hand, which locks out the clients of
// NAME-client-tls. The check adds a raft entry, and so does every change to authentication. So the check is not
// repeated while the raft index is unchanged. The check also shows whether the keys are open to clients without TLS
// (spec.tls.plainClients).
func (o *Observer) checkAuthLockout(ctx context.Context, c *state.Cluster) {
	// In the other TLS modes the operator has no more access than the clients, and reports AuthRequired.
	mode := metadata.TLSMode(c.Object)
	issues := mode == v1alpha1.TLSManaged || mode == v1alpha1.TLSCertManager
	if (!issues && !member.OpenToPlainClients(c)) ||
		permissions.WantsAuthentication(c.Object) || permissions.HasAuthentication(c.Object) {
		o.memoryOf(c).authLockoutCheck = authLockoutCheck{}
		return
	}
	last := o.memoryOf(c).authLockoutCheck
	if last.cluster != c.Etcd.ClusterID {
		last = authLockoutCheck{cluster: c.Etcd.ClusterID}
	}
	leader := c.MemberByID(c.Etcd.Leader)
	if leader != nil && leader.Health == state.Healthy && c.Etcd.Serving && leader.Probe.Committed != last.index &&
		c.Now.Sub(last.at) >= lockoutInterval {
		last.at = c.Now
		if found, err := o.Prober.ReadLockout(ctx, Target(c.Object, *leader.Pod), permissions.Client); err != nil {
			log.FromContext(ctx).V(1).Info("Cannot check whether authentication is enabled", "cause", err.Error())
		} else {
			last.locked, last.off, last.index = found.Locked, found.Off, leader.Probe.Committed+found.Entries
		}
		o.memoryOf(c).authLockoutCheck = last
	}
	c.Etcd.ClientsLockedOut, c.Etcd.AuthenticationOff = last.locked && issues, last.off
}
