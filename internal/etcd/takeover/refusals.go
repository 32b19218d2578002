package takeover

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/etcd/source"
)

const (
	// oldestSource is the oldest minor version on which the fence is tested.
	oldestSource = "3.4"
	// logBytes is what etcd needs next to the database to start: two preallocated write-ahead log files.
	logBytes = 2 * 64_000_000
)

func refuse(format string, args ...any) error { return salvage.Refuse(fmt.Errorf(format, args...)) }

// checkSource refuses a source for what its answer shows.
func (m Copier) checkSource(a source.Answer) error {
	switch minor := releases.Minor(a.Version); {
	// Invariant: nothing is fenced unless the answering cluster has the ID of the consent.
	case m.Consent != 0 && a.ClusterID != m.Consent:
		return explain(fmt.Errorf("%w: its ID is %x, not %x", source.ErrOtherCluster, a.ClusterID, m.Consent))
	case releases.Older(minor, oldestSource):
		return refuse("the source runs etcd %s: upgrade it to %s or newer first", a.Version, oldestSource)
	case releases.Older(releases.Minor(m.Version), minor):
		return refuse("the source runs etcd %s, which is newer than this cluster's %s: set spec.version to a release of %s",
			a.Version, m.Version, minor)
	}
	return cmp.Or(m.checkAlarms(a.Alarms), m.checkSize(a.Size))
}

// checkCopy refuses a source for what its database shows.
func (m Copier) checkCopy(c Copy) error {
	switch {
	case c.OwnKubernetes:
		return refuse("the source is the etcd of the Kubernetes cluster that this Pod runs in. Fencing it would stop " +
			"Kubernetes, and no new member could start: take it over from another Kubernetes cluster")
	case c.Authentication && m.WithoutTLS:
		return refuse("the source has authentication enabled, so the operator needs a client certificate to sign in: " +
			"remove spec.tls.mode: Disabled, and set spec.tls.plainClients for clients that use http")
	case c.Authentication && c.Managed && m.AuthenticationUnset:
		return refuse("the source has authentication enabled, but spec.access.authentication is not set, so every " +
			"client certificate would get access to all keys. Set it to Enabled, or to Disabled to allow that")
	}
	return cmp.Or(m.checkAlarms(c.Alarms), m.checkSize(c.Size))
}

// checkAlarms refuses any alarm but our fence.
// Invariant: a copy has no other alarm. Its data may be damaged, and in etcd 3.4 and 3.5 a later alarm replaces the
// effect of the fence (server/etcdserver/apply.go, Alarm).
func (m Copier) checkAlarms(alarms []etcd.Alarm) error {
	for _, a := range alarms {
		switch {
		case a == source.Fence(m.Fence):
		case etcdid.IsFence(a.MemberID):
			return refuse("the source has the alarm %s of another takeover (ID %x), so another cluster may have replaced "+
				"it, and its data may be outdated. Only if none has, run etcdctl alarm disarm at the source",
				a.Type, a.MemberID)
		case a.Type == etcd.AlarmNoSpace:
			return refuse("the source has the alarm %s (member %x): compact and defragment it, then run etcdctl alarm "+
				"disarm at the source", a.Type, a.MemberID)
		default:
			return refuse("the source has the alarm %s (member %x), so its data may be damaged: replace that member, then "+
				"run etcdctl alarm disarm at the source", a.Type, a.MemberID)
		}
	}
	return nil
}

func (m Copier) checkSize(size int64) error {
	switch {
	case m.Room > 0 && size+logBytes > m.Room:
		return refuse("the source's database has %d MiB and etcd's log needs %d MiB, but the volume has room for %d MiB: "+
			"increase spec.storage.size, or compact and defragment the source", size>>20, logBytes>>20, m.Room>>20)
	case m.Quota > 0 && size >= m.Quota:
		return refuse("the source's database has %d MiB, but the quota of this cluster is %d MiB: increase "+
			"spec.storage.size or spec.etcd.quotaBackendBytes, or compact and defragment the source", size>>20, m.Quota>>20)
	}
	return nil
}

// explain turns the errors of a call that no retry can fix into refusals.
func explain(err error) error {
	switch {
	case salvage.Refused(err):
		return err
	case errors.Is(err, source.ErrOtherCluster):
		return refuse("%w. Check spec.adopt.endpoints and spec.adopt.takeOver", err)
	case source.Denies(err):
		return refuse("%w. The Secret in spec.adopt.clientSecret needs the password or client certificate of a user with "+
			"the root role", err)
	}
	return err
}
