package sim

import (
	"context"

	"github.com/quorate/quorate/internal/etcd"
)

// prober is the observe.Prober of the world. Its other methods are next to the models that they read.
type prober struct{ *world }

// ReadLockout reads the model of etcd's users, which adds no raft entry.
//
// Unlike etcd, it says that authentication is off only if a test asks for that. The warning PlainTextOpen would set
// ActionRequired for as long as a schedule accepts plain clients, and so excuse any fault that goes unreported.
func (w prober) ReadLockout(_ context.Context, t etcd.Target, user string) (etcd.Lockout, error) {
	if w.tenants != nil {
		process, _ := w.etcd.State(t.PodUID)
		if users := w.tenants.users(process.ClusterID); users.Enabled {
			_, exists := users.Users[user]
			return etcd.Lockout{Locked: !exists}, nil
		}
	}
	return etcd.Lockout{Off: w.showsAuthenticationOff}, nil
}
