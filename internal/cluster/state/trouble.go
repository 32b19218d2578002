package state

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Trouble is what keeps the member from serving and may need a person; nil when nothing is known that does.
func (c *Cluster) Trouble(m Member) *reasons.Trouble {
	if m.Pod == nil || m.Pod.Terminating || m.Health == Healthy {
		return nil
	}
	t := m.heldUp()
	switch {
	case c.wrongImage(&m):
		t = &reasons.Trouble{Cause: reasons.WrongImage, About: fmt.Sprintf("etcd %s, but spec.version asks for %s",
			m.Probe.Version, m.Pod.Version)}
	case m.refusesPeers():
		t = &reasons.Trouble{Cause: reasons.DiffersFromPeers, Do: c.settleDifference()}
	}
	if t == nil {
		return nil
	}
	of := *t
	of.Member = m.Name
	return &of
}

// heldUp is what Kubernetes says that keeps the member's Pod from running; nil when it says nothing. Most
// StorageClasses make a volume only once its Pod has a node, so what keeps the Pod from one comes first.
func (m *Member) heldUp() *reasons.Trouble {
	if m.Volume == nil || m.Pod.Node != "" || m.Volume.PersistentVolume != "" {
		return m.Pod.Trouble
	}
	if t := m.Volume.Trouble(); t.Cause != reasons.VolumeNotProvisioned || m.Pod.Trouble == nil {
		return t
	}
	return m.Pod.Trouble
}

// Trouble is what keeps a claim from getting a volume; nil when it has one. No scheduler names it.
func (v *Volume) Trouble() *reasons.Trouble {
	switch {
	case v.PersistentVolume != "":
		return nil
	case v.ActualStorageClass == "":
		return &reasons.Trouble{Cause: reasons.NoDefaultStorageClass}
	case v.ClassMissing:
		return &reasons.Trouble{Cause: reasons.StorageClassNotFound, About: v.ActualStorageClass}
	default:
		return &reasons.Trouble{Cause: reasons.VolumeNotProvisioned, About: v.Name}
	}
}

// What is wrong, as a part of a sentence.
func What(t *reasons.Trouble) string { return t.Text() }

// refusesPeers reports whether etcd does not start, because a peer has other data.
func (m *Member) refusesPeers() bool {
	return !m.Probe.Answered && !m.Pod.Running && m.Pod.LastExit != nil &&
		strings.Contains(m.Pod.LastExit.Message, DiffersFromPeers)
}

// settleDifference says what a person can do about data that differs. Without a majority, the wrong member may be the
// only one that runs, and keep all others from starting. Then it has to go, but not before its data is known to be
// wrong: nobody is replaced without a majority, and each volume may be needed for one. A member that refuses to start
// logs its own hash at its last revision, and the hash of each peer that differs there (server/etcdserver/corrupt.go,
// InitialCheck). What others answer later can be compared with it at that revision only.
func (c *Cluster) settleDifference() string {
	const page = "Find out whose data is right (docs/runbooks/alarm-corrupt.md#corrupt)"
	if c.Etcd.Serving {
		return page + ", and delete the volume claim and the Pod of the member whose data is wrong"
	}
	return page + " before you delete anything: the member that runs may be the wrong one"
}
