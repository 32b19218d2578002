package access

import (
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/rights"
	"github.com/quorate/quorate/internal/operator/memory"
)

// Grant says that etcd is ready for an EtcdUser, or that it cannot be.
type Grant struct {
	// UID and Generation of the EtcdUser that it is about.
	UID        types.UID
	Generation int64
	// Taken reports whether somebody else has made a user of this name.
	Taken bool
	// Kept reports whether the user is refused, but keeps rights from before. Its Secrets are renewed.
	Kept bool
	// Password is empty if the user wants no password.
	Password string
	// Signer is the only CA that may sign for a user without all rights, because it is recorded as a CA of tenants.
	Signer string
}

// Obstacle keeps authentication from matching the spec. Its Do is empty if it clears by itself.
type Obstacle = reasons.Trouble

// Standing is how the authentication of a cluster stands.
type Standing struct {
	// Enabled reports whether the operator keeps authentication on.
	Enabled bool
	// ClusterID is that of the etcd whose users were written last. A restore or recovery makes another one.
	ClusterID string
	Obstacle  Obstacle
	// Failure is why the last attempt to read or change the users failed.
	Failure string
}

// entry is the outcome of a cluster's last reconcile.
type entry struct {
	Standing
	cluster types.UID
	grants  map[types.NamespacedName]Grant
	// held is why users without a grant wait; empty when the next reconcile answers them.
	held string
}

// Ledger tells the controllers of clusters and users what etcd has. It is only in memory: whoever creates an EtcdUser
// may be able to write its status, too. The zero value is ready for use.
type Ledger struct{ entries memory.PerCluster[entry] }

func (l *Ledger) entry(c *v1alpha1.EtcdCluster) entry {
	if e := l.entries.Of(client.ObjectKeyFromObject(c).String()); e.cluster == c.UID {
		return e
	}
	return entry{Standing: standing(c, rights.HasAuthentication(c), Obstacle{}), cluster: c.UID}
}

func standing(c *v1alpha1.EtcdCluster, enabled bool, obstacle Obstacle) Standing {
	s := Standing{Enabled: enabled, Obstacle: obstacle}
	if enabled {
		s.ClusterID = ptr.Deref(c.Status.ClusterID, "")
	}
	return s
}

// Standing is how the cluster stands. After a start of the operator that is what the status says.
func (l *Ledger) Standing(c *v1alpha1.EtcdCluster) Standing { return l.entry(c).Standing }

// Grant is the answer for this generation of the user. Without one, held says what the cluster is waiting for.
func (l *Ledger) Grant(c *v1alpha1.EtcdCluster, u *v1alpha1.EtcdUser) (g *Grant, held string) {
	e := l.entry(c)
	if g, found := e.grants[client.ObjectKeyFromObject(u)]; found && g.UID == u.UID && g.Generation == u.Generation {
		return &g, ""
	}
	return nil, e.held
}
