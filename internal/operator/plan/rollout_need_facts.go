package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// treatment is how a change is applied to a member, from least to most disruptive.
type treatment int

const (
	// untouched: nothing has to change.
	untouched treatment = iota
	// patched: its container is restarted with another image, in its Pod.
	patched
	// recreated: its Pod is recreated on its volume.
	recreated
	// relocated: a new member takes its place; see scale_relocation_facts.go.
	relocated
)

// need is a change that a voter has to undergo.
type need struct {
	how treatment
	// activity is a reason of the API, and why a sentence part.
	activity, why string
	// unreachable means that the change also makes the member reachable again, so it does not wait for the member's
	// health.
	unreachable bool
	// peerURL means that etcd must list the member with https before it is restarted.
	peerURL bool
}

// changeReasons each report one reason why a voter must change. To add a reason, add a function here.
var changeReasons = []func(*state.Cluster, state.Member) need{
	repairNeed, trustNeed, templateNeed, quotaNeed, relocationNeed, shrinkNeed, surgeNeed, peerURLNeed, snapshotCountNeed,
}

// needOf is the most disruptive change that anything requires of the member. The first one wins a tie.
func needOf(c *state.Cluster, m state.Member) need {
	var most need
	if m.Learner || !m.Listed {
		return most
	}
	c = rolloutTarget(c, m)
	for _, source := range changeReasons {
		if n := source(c, m); n.how > most.how {
			most = n
		}
	}
	return keepingData(c, most)
}

// nextNeed is the change that the member gets first. Making it reachable again comes first, because everything else
// waits for its health. So does making it accept new members, which a relocation requires.
func nextNeed(c *state.Cluster, m state.Member) need {
	if n := trustNeed(c, m); n.how != untouched && (m.Health != state.Healthy || rejectsJoiners(c, m)) {
		return keepingData(c, n)
	}
	return needOf(c, m)
}

// keepingData relocates an ephemeral member instead of recreating its Pod, which would lose its data.
func keepingData(c *state.Cluster, n need) need {
	if n.how == recreated && c.Ephemeral() {
		n.how = relocated
	}
	return n
}

// nextToChange returns all voters that need a change, and the one whose turn it is.
func nextToChange(c *state.Cluster) (next state.Member, changing []state.Member) {
	changing = slices.DeleteFunc(c.Voters(), func(m state.Member) bool { return needOf(c, m).how == untouched })
	if len(changing) == 0 {
		return state.Member{}, nil
	}
	return slices.MinFunc(changing, func(a, b state.Member) int {
		return cmp.Or(cmp.Compare(rank(inSurgeSlot(c, a)), rank(inSurgeSlot(c, b))), turn(c, a, b))
	}), changing
}

// turn orders members for a change: unhealthy ones first, then those that would reject a restarted peer or cannot be
// dialed, then those that must be replaced, then the canary, then from the highest slot down, with the leader last.
func turn(c *state.Cluster, a, b state.Member) int {
	return cmp.Or(
		cmp.Compare(rank(a.Health == state.Healthy), rank(b.Health == state.Healthy)),
		cmp.Compare(rank(!rejectsJoiners(c, a)), rank(!rejectsJoiners(c, b))),
		cmp.Compare(rank(!undialable(a)), rank(!undialable(b))),
		cmp.Compare(rank(!strandsClients(a)), rank(!strandsClients(b))),
		cmp.Compare(repairNeed(c, b).how, repairNeed(c, a).how),
		cmp.Compare(rank(tryingSpec(c, b)), rank(tryingSpec(c, a))),
		leaderLast(c, a, b),
	)
}

// leaderLast orders members from the highest slot down, and the leader after all others.
func leaderLast(c *state.Cluster, a, b state.Member) int {
	return cmp.Or(cmp.Compare(rank(a.ID == c.Etcd.Leader), rank(b.ID == c.Etcd.Leader)), cmp.Compare(b.Slot, a.Slot))
}

// trustNeed restarts members whose process has an outdated CA bundle, because etcd reads CA files only on startup. A
// member that would not survive a restart is replaced on request.
func trustNeed(c *state.Cluster, m state.Member) need {
	if n := enablingTLSNeed(c, m); n.how != untouched {
		return n
	}
	if m.Pod == nil || !c.TLS.Outdated(*m.Pod) {
		return need{}
	}
	n := need{
		how: recreated, activity: v1alpha1.ReasonRotatingCA, unreachable: true,
		why: "it must load the new CA bundle",
	}
	if lostByRestart(c, m) && requested(c, m) {
		n.how = relocated
	}
	return n
}

// enablingTLSNeed restarts a member that has no certificates yet, or that does not listen on its new peer URL yet.
func enablingTLSNeed(c *state.Cluster, m state.Member) need {
	n := need{how: recreated, activity: v1alpha1.ReasonEnablingTLS}
	switch {
	case c.TLS == nil || m.Pod == nil:
		return need{}
	case undialable(m):
		n.why = "its peer URL was changed to https"
	case m.Pod.HasCertificates():
		return need{}
	case metadata.AcceptsPlainClients(c.Object):
		n.why = "it must load certificates to accept https"
	default:
		n.why = "it must load certificates to accept https instead of http (spec.tls.plainClients keeps both)"
	}
	return n
}

// peerURLNeed changes the peer URL of a member to https. An ephemeral member is replaced by one that joins with https.
func peerURLNeed(c *state.Cluster, m state.Member) need {
	// Invariant: no peer URL is changed to https while a member runs without the certificates to dial it.
	if !state.PlainURL(m.PeerURL) || !c.AllHaveCertificates() {
		return need{}
	}
	return need{
		how: recreated, activity: v1alpha1.ReasonEnablingTLS, peerURL: true, why: "its peer traffic is not encrypted yet",
	}
}

// templateNeed is the change that the spec requires of a member. The spec is compared with what was last applied to the
// Pod, ignoring changes by others. Labels, CPU and memory are handled elsewhere; see PodMetadata and resize.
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
		return need{} // it is recreated immediately; see tidyPod
	case quotaOnHold(c, m):
		return need{} // reported by quotaEdit
	case remade && fitsNoNode(c, m):
		return need{} // reported by resize
	case remade:
		return need{how: recreated, activity: activity, why: why}
	case unresizable(c, m, d) && (m.Pod.Resize.Room || !nodeTooSmall(m, d)):
		why = "its node cannot resize its CPU and memory in place"
		return need{how: recreated, activity: activity, why: why}
	case d.Image:
		return need{how: imageTreatment(c, m, version), activity: activity, why: why}
	default:
		return need{}
	}
}

// imageTreatment changes the image in place, unless admission only allows it in a new Pod.
func imageTreatment(c *state.Cluster, m state.Member, version string) treatment {
	if imageRefused(c, m, version) {
		return recreated
	}
	return patched
}

// quotaNeed restarts members whose quota has grown with their volumes, because etcd reads it only on startup. It also
// restarts those that started while the spec's quota was on hold. A quota that differs for another reason, such as a
// new default in a later operator, restarts no member.
func quotaNeed(c *state.Cluster, m state.Member) need {
	wanted := wantedQuota(c)
	heldBack := m.Pod != nil && !member.DerivesQuota(c.Object) && m.Pod.Quota > 0 && m.Pod.Quota != wanted
	if heldBack && quotaToGive(c) == wanted {
		return need{how: recreated, activity: v1alpha1.ReasonRollingOut, why: "it must load the quota from the spec"}
	}
	grown := m.Pod != nil && member.DerivesQuota(c.Object) && m.Pod.Quota > 0 && m.Pod.Quota < wantedQuota(c) &&
		member.RecordedVolumeSize(m.Pod.Applied) < quotaSize(c)
	if !grown {
		return need{}
	}
	return need{
		how: recreated, activity: v1alpha1.ReasonVolumeGrowing,
		why: "its volume was expanded, which raises its quota",
	}
}

// snapshotCountNeed restarts a member that needs a temporary snapshot-count, or may have the spec's again.
func snapshotCountNeed(c *state.Cluster, m state.Member) need {
	switch {
	case c.ExceedsSnapshotCount(m):
		return need{how: recreated, activity: v1alpha1.ReasonUpgrading, why: "the upgrade needs a lower snapshot count first"}
	case m.Pod != nil && m.Pod.CountHeld && c.MinSnapshotCount() == 0 && c.MaxSnapshotCount() == 0:
		return need{how: recreated, activity: v1alpha1.ReasonRollingOut, why: "it must load the snapshot count from the spec"}
	default:
		return need{}
	}
}

// quotaOnHold reports whether the member's rollout is on hold because of the new quota.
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

// repairNeed relocates a healthy member whose volume is about to be lost, or whose replacement was requested. It is
// useful as long as it runs, and its Pod keeps its data.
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
	return need{how: relocated, activity: v1alpha1.ReasonMovingMember, why: why}
}

// relocationNeed relocates a voter that cannot stay on its volume or node. It may be healthy, and is not stopped until
// another member has replaced it.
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
	return need{how: relocated, activity: v1alpha1.ReasonMovingMember, why: why}
}

// strandedBySpec says that a Pod recreated from the current spec could not run where its volume is; empty if it could.
// A node that merely stops matching the spec causes no relocation: running Pods stay, as they do for any workload.
func strandedBySpec(c *state.Cluster, m state.Member) string {
	if m.Volume == nil || m.Volume.PV == nil || !m.Volume.PV.Excluded || m.Pod == nil {
		return ""
	}
	version := c.Version() // also while it is not admitted, as when a member is added to relocate this one
	switch changed := member.Compare(m.Pod.Applied, desiredTemplate(c, m)).Recreate; {
	case len(changed) == 0 && (!difference(c, m, version).Image || runsWith(c, m, version)):
		return ""
	case slices.Equal(changed, []string{"storage.size"}) && wantedQuota(c) == m.Quota():
		return "" // volumes have grown, and the quota has not
	}
	return "its volume cannot be attached to any node that spec.podTemplate allows"
}

// shrinkNeed relocates voters to smaller volumes, because Kubernetes cannot shrink a volume. All members' data is known
// to fit, with room to grow.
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
		how: relocated, activity: v1alpha1.ReasonMovingMember,
		why: fmt.Sprintf("its volume is %s and storage.size asks for %s",
			state.FormatBytes(m.Volume.Usable()), state.FormatBytes(specSize(c))),
	}
}

// surgeNeed relocates the member in the surge slot back to a free slot.
func surgeNeed(c *state.Cluster, m state.Member) need {
	l := c.Learner()
	returning := l != nil && l.Slot < c.Replicas()
	if _, vacant := vacancy(c); !inSurgeSlot(c, m) || !returning && !vacant {
		return need{}
	}
	return need{
		how: relocated, activity: v1alpha1.ReasonMovingMember,
		why: "it was a temporary extra member",
	}
}
