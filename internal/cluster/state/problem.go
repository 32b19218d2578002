package state

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Problem returns what keeps the member from serving and may need an administrator; nil if no cause is known.
func (c *Cluster) Problem(m Member) *reasons.Problem {
	if m.Pod == nil || m.Pod.Terminating || m.Health == Healthy || c.foundNoPeerToJoin(&m) {
		return nil
	}
	p := m.findStartProblem()
	switch {
	case c.runsWrongImage(&m):
		p = new(reasons.WrongImage.With(fmt.Sprintf("etcd %s, but spec.version asks for %s", m.Probe.Version, m.Pod.Version)))
	case m.failedCorruptionCheck():
		p = new(reasons.DiffersFromPeers.Problem().Do(c.adviseOnInconsistentData()))
	case p == nil, m.Volume == nil:
	case p.Cause == reasons.NoFreeVolume:
		p = new(c.adviseOnFreeingVolume(*p, m.Volume))
	case p.Cause == reasons.NoRoom && c.OnlyNodeForVolume(*m.Volume) != "":
		p = new(p.Do(reasons.MakeRoomAtVolume.With(c.OnlyNodeForVolume(*m.Volume))))
	case p.Cause == reasons.VolumeNotEmpty:
		location := m.Volume.PV.describeLocation(m.Volume.PersistentVolume)
		p = new(p.Do(reasons.EmptyVolume.With(location, c.Object.Namespace, m.Name)))
	}
	if p == nil {
		return nil
	}
	return new(p.Of(m.Name))
}

// OnlyNodeForVolume returns the node of a local volume, where no new node helps a Pod that lacks room. It is empty if
// other nodes may attach the volume, and if that node takes no Pods anyway: a lack of room is then about other nodes.
func (c *Cluster) OnlyNodeForVolume(v Volume) string {
	if v.PV == nil || v.PV.Zonal || v.PV.Excluded || len(v.PV.Hosts) != 1 {
		return ""
	}
	if !c.Nodes[v.PV.Hosts[0]].TakesPods() {
		return ""
	}
	return v.PV.Hosts[0]
}

// steadyRunTime is how long a container must run after a crash before the cause of the crash counts as gone.
const steadyRunTime = 30 * time.Second

// LingeringProblems returns the problems that the status lists for the member, and that nothing has disproved since.
// The kubelet shows a cause only at times: not while it restarts the container, and not between image pulls.
// Invariant: a cause stays until the container runs steadily, the spec changes, or the kubelet names another cause.
func (c *Cluster) LingeringProblems(m Member) []reasons.Problem {
	if !c.LastReport().Current || c.Hibernated() {
		return nil
	}
	var list []reasons.Problem
	for _, w := range c.ReportedWaits().MemberProblems[m.Name] {
		if m.mayStillHaveProblem(w) {
			list = append(list, w.Problem)
		}
	}
	return list
}

// mayStillHaveProblem reports whether the member is between two attempts to run, so that its Pod shows neither the
// cause of the reported problem w nor that the problem is gone.
func (m *Member) mayStillHaveProblem(w MemberProblem) bool {
	switch p := m.Pod; {
	case p != nil && p.Problem != nil && !p.Problem.Vague:
		return false
	case reasons.AboutImage(w.Problem.Reason): // recreating the Pod does not fix an image pull
		return p == nil || (!p.Running && w.Problem.MayBeAbout(p.Image))
	case p == nil, p.Terminating, p.Finished, p.Problem != nil, p.LastExit == nil:
		return false
	case p.Running:
		return p.RunningFor < steadyRunTime && p.LastExit.Code != 0 && (m.Health != Healthy || w.Due)
	default:
		return true
	}
}

// findStartProblem returns what keeps the member's Pod from running, according to Kubernetes; nil if nothing does. Most
// StorageClasses provision a volume only after its Pod is scheduled, so a scheduling problem comes first.
func (m *Member) findStartProblem() *reasons.Problem {
	if m.Volume == nil || m.Pod.Node != "" || m.Volume.PersistentVolume != "" {
		return m.Pod.Problem
	}
	if p := m.Volume.Problem(); p.Cause != reasons.VolumeNotProvisioned || m.Pod.Problem == nil {
		return p
	}
	return m.Pod.Problem
}

// Problem returns what keeps a PVC from being bound, which the scheduler does not report; nil if it is bound.
func (v *Volume) Problem() *reasons.Problem {
	switch {
	case v.PersistentVolume != "":
		return nil
	case v.ActualStorageClass == "":
		return new(reasons.NoDefaultStorageClass.Problem())
	case v.NoneFree:
		return new(reasons.NoFreeVolume.With(fmt.Sprintf("StorageClass %s has no free PersistentVolume for PVC %s on a "+
			"node that can run the Pod", v.ActualStorageClass, v.Name)).About(v.Name))
	case v.ClassMissing:
		return new(reasons.StorageClassNotFound.About(v.ActualStorageClass))
	case v.Provisioner != "":
		return new(reasons.VolumeNotProvisioned.With(fmt.Sprintf("%s is waiting for its volume from %s, the provisioner "+
			"of StorageClass %s", v.Name, v.Provisioner, v.ActualStorageClass)).About(v.Name))
	default:
		return new(reasons.VolumeNotProvisioned.With(v.Name + " is waiting for its volume").About(v.Name))
	}
}

// foundNoPeerToJoin reports whether a new member has exited only because no other member was serving when it tried to
// join. The kubelet's next attempt succeeds once one is.
func (c *Cluster) foundNoPeerToJoin(m *Member) bool {
	exit := m.Pod.LastExit
	if exit == nil || m.Pod.Sealed || !m.NeverAnswered() || !strings.Contains(exit.Message, noPeerMark) ||
		(m.Pod.Problem != nil && m.Pod.Problem.Cause.Reason != reasons.CrashLoop.Reason) {
		return false
	}
	return !slices.ContainsFunc(c.Members, func(peer Member) bool {
		return peer.Pod != nil && peer.Pod.Ready && !peer.Pod.Terminating && peer.Pod.RunningSince.Before(exit.At)
	})
}

// failedCorruptionCheck reports whether etcd refuses to start because its data differs from a peer's.
func (m *Member) failedCorruptionCheck() bool {
	return !m.Probe.Answered && !m.Pod.Running && m.Pod.LastExit != nil &&
		strings.Contains(m.Pod.LastExit.Message, DiffersFromPeers)
}

// adviseOnInconsistentData is the advice for inconsistent data. Without a quorum, the corrupt member may be the only
// one that runs, and keep all others from starting. It must not be deleted before its data is known to be wrong,
// because any volume may be needed to regain a quorum. A member that refuses to start logs its own hash at its last
// revision, and the hash of each peer that differs there (server/etcdserver/corrupt.go, InitialCheck). Hashes from
// other members can be compared with it only at that revision.
func (c *Cluster) adviseOnInconsistentData() reasons.Action {
	if c.Etcd.Serving {
		return reasons.DeleteWrongData
	}
	return reasons.CompareBeforeDeleting
}
