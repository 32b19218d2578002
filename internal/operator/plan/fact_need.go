package plan

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
)

// treatment is how a change reaches a member, in the order of how much it takes.
type treatment int

const (
	// untouched: nothing has to change.
	untouched treatment = iota
	// patched: its container is restarted with another image, in its Pod.
	patched
	// recreated: its Pod is created again on its volume.
	recreated
	// moved: a new member takes its place; see fact_move.go.
	moved
)

// need is a change that a voter has to undergo.
type need struct {
	how treatment
	// activity is a reason of the API, and why a sentence part.
	activity, why string
	// unreachable means that the change also ends that nobody can reach the member: it is not waited for.
	unreachable bool
}

// changeSources tell what a voter has to undergo, each for a reason of its own. To add a reason, add a
// function here.
var changeSources = []func(*state.Cluster, state.Member) need{
	repairNeed, trustNeed, templateNeed, quotaNeed, relocationNeed, shrinkNeed, surgeNeed,
}

// needOf is what takes most of all that the sources ask of the member; of equals the first.
func needOf(c *state.Cluster, m state.Member) need {
	var most need
	if m.Learner || !m.Listed {
		return most
	}
	for _, source := range changeSources {
		if n := source(c, m); n.how > most.how {
			most = n
		}
	}
	return keepingData(c, most)
}

// nextNeed is what the member undergoes first: what makes it reachable again comes before all else, which waits for its
// health; and so does what makes it accept others, which take its place when it is moved.
func nextNeed(c *state.Cluster, m state.Member) need {
	if n := trustNeed(c, m); n.how != untouched && (m.Health != state.Healthy || rejectsJoiners(c, m)) {
		return keepingData(c, n)
	}
	return needOf(c, m)
}

// keepingData moves an ephemeral member instead of creating its Pod again: its data would go with it.
func keepingData(c *state.Cluster, n need) need {
	if n.how == recreated && c.Ephemeral() {
		n.how = moved
	}
	return n
}

// turn orders members for a change: those in trouble first, then those that would accept no other that has restarted,
// the leader last, of the others the highest slot first.
func turn(c *state.Cluster, a, b state.Member) int {
	return cmp.Or(
		cmp.Compare(rank(a.Health == state.Healthy), rank(b.Health == state.Healthy)),
		cmp.Compare(rank(!rejectsJoiners(c, a)), rank(!rejectsJoiners(c, b))),
		leaderLast(c, a, b),
	)
}

// leaderLast orders members from the highest slot down, and the leader after all others.
func leaderLast(c *state.Cluster, a, b state.Member) int {
	return cmp.Or(cmp.Compare(rank(a.ID == c.Etcd.Leader), rank(b.ID == c.Etcd.Leader)), cmp.Compare(b.Slot, a.Slot))
}

// trustNeed has members restart whose process trusts something else than what is wanted now: etcd reads CA files only
// at its start. One that would not survive a restart is replaced once a person asks for it.
func trustNeed(c *state.Cluster, m state.Member) need {
	if m.Pod == nil || !c.TLS.Outdated(*m.Pod) {
		return need{}
	}
	n := need{
		how: recreated, activity: v1alpha1.ReasonRotatingCA, unreachable: true,
		why: "it must load the new CA bundle",
	}
	if lostByRestart(c, m) && requested(c, m) {
		n.how = moved
	}
	return n
}

// templateNeed says what a member has to undergo because of the spec: its Pod is compared with what was last applied
// to it, whatever others changed in it. Labels, cpu and memory are changed without it; see podMetadata and resize.
func templateNeed(c *state.Cluster, m state.Member) need {
	if m.Pod == nil || m.Pod.Terminating {
		return need{}
	}
	version, _ := target(c, m)
	d := difference(c, m, version)
	behind := behindOperator(c, m)
	if behind {
		version = c.Version()
	}
	activity, why := templateChange(m, version, d)
	stopped := !m.Pod.Running && !m.Probe.Answered
	remade := len(d.Recreate) > 0 || d.Image && !runsWith(c, m, version) || behind
	switch {
	case stopped && (!c.Ephemeral() || patchable(c, m, d, version)):
		return need{} // it is made anew at once; see tidy
	case quotaOnHold(c, m):
		return need{} // told by quotaEdit
	case remade && fitsNoNode(c, m):
		return need{} // told by resize
	case remade:
		return need{how: recreated, activity: activity, why: why}
	case unresizable(c, m, d) && (m.Pod.Resize.Room || !nodeTooSmall(m, d)):
		why = "its node cannot resize its CPU and memory in place"
		return need{how: recreated, activity: activity, why: why}
	case d.Image && imageRefused(c, m, version):
		return need{how: recreated, activity: activity, why: why}
	case d.Image:
		return need{how: patched, activity: activity, why: why}
	default:
		return need{}
	}
}

// quotaNeed has members restart whose volumes have grown, and the quota that follows with them: etcd reads it only at
// its start. So do those that were started while the spec's own was held back. A quota that differs for another reason,
// such as another default rule of a later operator, restarts nobody.
func quotaNeed(c *state.Cluster, m state.Member) need {
	wanted := wantedQuota(c)
	heldBack := m.Pod != nil && !resources.DerivesQuota(c.Object) && m.Pod.Quota > 0 && m.Pod.Quota != wanted
	if heldBack && quotaToGive(c) == wanted {
		return need{how: recreated, activity: v1alpha1.ReasonRollingOut, why: "it must load the quota from the spec"}
	}
	grown := m.Pod != nil && resources.DerivesQuota(c.Object) && m.Pod.Quota > 0 && m.Pod.Quota < wantedQuota(c) &&
		resources.RecordedVolumeSize(m.Pod.Applied) < quotaSize(c)
	if !grown {
		return need{}
	}
	return need{
		how: recreated, activity: v1alpha1.ReasonVolumeGrowing,
		why: "its volume was expanded, which raises its quota",
	}
}

// quotaOnHold reports whether the member is not restarted for what it is rendered from, because of the quota in it.
func quotaOnHold(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Pod.Terminating {
		return false
	}
	version, _ := target(c, m)
	changed := difference(c, m, version).Recreate
	if !slices.Contains(changed, "etcd") && !slices.Contains(changed, "storage.ephemeral") {
		return false
	}
	quota := wantedQuota(c)
	return quota != m.Quota() && (quotaAheadOfVolumes(c, quota) || quota < m.Quota() && len(crowding(c, quota)) > 0)
}

// repairNeed moves a healthy member whose volume is about to be lost, or that a person asked to have replaced: while it
// runs it is of use, and its Pod keeps its data.
func repairNeed(c *state.Cluster, m state.Member) need {
	why := endangered(c, m)
	switch {
	case m.Health != state.Healthy:
		return need{}
	case requested(c, m):
		why = "its replacement was requested"
	case why == "" || !replaceable(c, m):
		return need{}
	}
	return need{how: moved, activity: v1alpha1.ReasonMovingMember, why: why}
}

// relocationNeed has a voter moved that cannot stay on its volume or node. It may well be healthy: nothing stops it
// before another one has taken its place.
func relocationNeed(c *state.Cluster, m state.Member) need {
	why := otherClass(c, m.Volume)
	if why == "" {
		why = strandedBySpec(c, m)
	}
	if why == "" && c.Replicas() == 1 && cordoned(c, m) && !inSurgeSlot(c, m) {
		why = "it is the only member, and its node " + m.Pod.Node + " is cordoned"
	}
	if why == "" {
		return need{}
	}
	return need{how: moved, activity: v1alpha1.ReasonMovingMember, why: why}
}

// otherClass says that the volume is of another storage class than the spec names; empty when it is not. A spec that
// names none is content with what there is. What was asked for counts as well as what the claim has: an admission
// webhook that changes it has nobody moved for ever.
func otherClass(c *state.Cluster, v *state.Volume) string {
	wanted := ptr.Deref(c.Object.Spec.Storage.StorageClassName, "")
	if v == nil || wanted == "" || v.StorageClass == wanted || v.ActualStorageClass == wanted {
		return ""
	}
	return fmt.Sprintf("its PVC uses StorageClass %q and the spec asks for %q",
		cmp.Or(v.ActualStorageClass, v.StorageClass), wanted)
}

// strandedBySpec says that the Pod, created again as the spec asks for now, could not be where its volume is; empty
// when it could. A node that ceases to be one that the spec admits moves nobody: what runs there stays, as for any
// other Pod.
func strandedBySpec(c *state.Cluster, m state.Member) string {
	if m.Volume == nil || m.Volume.Disk == nil || !m.Volume.Disk.Excluded || m.Pod == nil {
		return ""
	}
	version := c.Version() // also while it is not admitted, as when a member is added to move this one
	switch changed := resources.Compare(m.Pod.Applied, desiredTemplate(c, m)).Recreate; {
	case len(changed) == 0 && (!difference(c, m, version).Image || runsWith(c, m, version)):
		return ""
	case slices.Equal(changed, []string{"storage.size"}) && wantedQuota(c) == m.Quota():
		return "" // volumes have grown, and the quota has not
	}
	return "its volume cannot be attached to any node that spec.podTemplate allows"
}

// shrinkNeed has voters moved to smaller volumes, which Kubernetes cannot make of theirs. The data of all is known to
// fit there, with room to grow.
func shrinkNeed(c *state.Cluster, m state.Member) need {
	if m.Volume == nil || !oversized(c, *m.Volume) || fit(c) != dataFits {
		return need{}
	}
	for _, voter := range c.Voters() {
		if !voter.Probe.Answered {
			return need{}
		}
	}
	return need{
		how: moved, activity: v1alpha1.ReasonMovingMember, why: fmt.Sprintf("its volume is %s and storage.size asks for %s",
			size(m.Volume.Usable()), size(specSize(c))),
	}
}

// surgeNeed moves the member in the surge slot back to a slot that is left.
func surgeNeed(c *state.Cluster, m state.Member) need {
	l := c.Learner()
	returning := l != nil && l.Slot < c.Replicas()
	if _, vacant := vacancy(c); !inSurgeSlot(c, m) || !returning && !vacant {
		return need{}
	}
	return need{
		how: moved, activity: v1alpha1.ReasonMovingMember,
		why: "it was a temporary extra member",
	}
}

// inSurgeSlot reports whether the member was added in the surge slot, and stands in for another.
func inSurgeSlot(c *state.Cluster, m state.Member) bool { return m.Surge() && m.Slot >= c.Replicas() }

// vacancy is the lowest slot that nothing holds, of those that the members shall have in the end.
func vacancy(c *state.Cluster) (slot int, vacant bool) {
	for slot := range c.Replicas() {
		if !c.SlotOccupied(slot) {
			return slot, true
		}
	}
	return 0, false
}
