package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// bootstrap brings a cluster to its first quorum, all members at once. The latch, created exclusively before the
// first Pod, fixes size and identity; once it says formed, this rule never acts again.
func bootstrap(w *planner) {
	c := w.c
	switch {
	case c.Latch == nil && len(c.Members) > 0:
		restoreLatch(w)
	case c.Latch == nil && len(c.Leftovers.Pods)+len(unretired(c.Leftovers.Volumes)) > 0:
		w.report(reasons.Wait(v1alpha1.ReasonResuming,
			"the bootstrap ConfigMap is missing, and no member can start from what remains").Do(withoutPVCs(c)).
			Blocking(everything))
	case c.Latch == nil && c.LastReport().Served:
		// Invariant: an EtcdCluster that has ever served starts empty only if an administrator decides so. A recreated
		// EtcdCluster has no status.
		w.report(reasons.Wait(v1alpha1.ReasonResuming, "this cluster has run before, but neither its PVCs nor ConfigMap "+
			metadata.LatchName(c.Object.Name)+" can be found").Do(withoutAnything(c)).Blocking(everything))
	case c.Latch == nil && c.Object.Spec.Restore != nil:
		w.propose(creation, steps.CreateLatch{Size: c.Replicas(), Version: c.Version()}, v1alpha1.ReasonBootstrapping,
			"the data of spec.restore needs a cluster to be restored into")
	case c.Latch == nil:
		w.propose(creation, steps.CreateLatch{Size: c.Replicas(), Version: c.Version()}, v1alpha1.ReasonBootstrapping,
			"this cluster is new")
	case c.Latch.Formed:
		return
	default:
		form(w)
	}
	w.end()
}

// restoreLatch recreates a lost latch from what the incarnations record, so that existing data is resumed and never
// bootstrapped over. Any member that ran, or joined later, proves that the cluster had formed.
func restoreLatch(w *planner) {
	c := w.c
	origins := map[origin]bool{}
	// Etcd's cluster version was never raised above the lowest.
	formed, version := false, cmp.Or(runningVersion(c), c.Version())
	for _, m := range c.Members {
		o := originOf(m)
		origins[o] = true
		latch := latchOf(c, o, version)
		formed = formed || m.RecordedStarted() || !slices.ContainsFunc(
			records.LatchMembers(asBootstrapped(c), latch),
			func(in state.Incarnation) bool { return in.MemberID == m.ID })
	}
	if len(origins) > 1 {
		w.report(reasons.Wait(v1alpha1.ReasonWrongClusterID, "found data from several clusters: "+byBootstrap(c)).
			Do(reasons.ChooseOneCluster.With(metadata.LatchName(c.Object.Name), unlabel)).Blocking(everything))
		return
	}
	for o := range origins {
		latch := latchOf(c, o, version)
		latch.Formed, latch.LogSince = formed, "" // nothing records with which version it began
		for _, in := range records.LatchMembers(asBootstrapped(c), latch) {
			latch.Launched = append(latch.Launched, in.MemberID)
		}
		for _, m := range c.Members {
			if !slices.Contains(latch.Launched, m.ID) {
				latch.Launched = append(latch.Launched, m.ID)
			}
		}
		w.propose(creation, steps.RestoreLatch{Latch: latch}, v1alpha1.ReasonResuming,
			"this cluster has existing data")
	}
}

func latchOf(c *state.Cluster, o origin, version string) state.Latch {
	return records.NewLatchWith(asBootstrapped(c), o.generation, o.token, o.size, version, bootstrappedWithTLS(c, o))
}

// asBootstrapped is the EtcdCluster in the namespace of its bootstrap, from which etcd derived the IDs in the data.
func asBootstrapped(c *state.Cluster) *v1alpha1.EtcdCluster {
	obj := c.Object.DeepCopy()
	obj.Namespace = cmp.Or(c.CopiedFrom(), obj.Namespace)
	return obj
}

// form starts the members of the latch and watches them become quorate.
func form(w *planner) {
	c := w.c
	w.recordBootstrapVersion()
	clearEarlierGenerations(w)
	w.reportDeferredVersion()
	if formedNow(c) {
		w.ensure(steps.FormLatch{})
	} else if why := bootstrapFailed(c); why != "" && bootstrapPausing(c) {
		w.report(reasons.Wait(v1alpha1.ReasonBootstrapping, fmt.Sprintf("%s before the cluster formed: the bootstrap "+
			"will be retried %s after the last attempt", why, bootstrapPause(c.Latch.Generation))).Blocking(creation))
		w.wakeAfter(bootstrapPause(c.Latch.Generation) - c.Now.Sub(c.Latch.Since))
		return
	} else if why != "" {
		w.propose(creation,
			steps.RestartBootstrap{Generation: c.Latch.Generation + 1, Size: c.Replicas(), Version: c.Version()},
			v1alpha1.ReasonBootstrapping, why+" before the cluster formed")
		return
	}
	if c.PeerService == nil {
		w.report(reasons.Wait(v1alpha1.ReasonBootstrapping, "the peer Service does not exist yet").Blocking(creation))
		return
	}
	var launches []steps.Launch
	for _, m := range c.Members {
		switch {
		case m.Pod != nil:
			w.tidyPod(m, v1alpha1.ReasonBootstrapping)
		case c.SlotHeld(m.Slot):
		case whyCannotStart(c, m) != "":
			w.report(reasons.Wait(v1alpha1.ReasonBootstrapping, m.Name+" cannot start: "+whyCannotStart(c, m)).Of(m.Name))
		default:
			launches = append(launches, launch(c, m))
		}
	}
	if len(launches) > 0 {
		w.propose(creation, steps.StartMembers{Members: launches}, v1alpha1.ReasonBootstrapping,
			"the cluster is starting with etcd "+bootstrapVersion(c))
	}
	waitForMembers(w)
}

// bootstrapPause is the delay before a bootstrap is retried. It grows with each failure, up to five minutes, because
// the cause may persist.
func bootstrapPause(generation int64) time.Duration {
	return min(time.Duration(generation-1)*10*time.Second, 5*time.Minute)
}

// bootstrapPausing reports whether the pause is not over. A generation from the future was recorded by another clock:
// no pause.
func bootstrapPausing(c *state.Cluster) bool {
	elapsed := c.Now.Sub(c.Latch.Since)
	return elapsed >= 0 && elapsed < bootstrapPause(c.Latch.Generation)
}

// formedNow reports whether a majority of the bootstrap is sealed and serves: no acknowledged write can be lost any
// more by a member that starts empty.
func formedNow(c *state.Cluster) bool {
	sealed := 0
	for _, m := range c.Members {
		if m.Sealed() && m.Listed {
			sealed++
		}
	}
	return c.Etcd.Listed && c.Etcd.Serving && sealed >= quorum.Majority(c.Latch.Size)
}

// bootstrapFailed says why this generation can never form: so many members lost their data, or their volume's content,
// after they ran (or may have) that the rest is not a majority. None may start empty under its ID, so the generation is
// abandoned. Invariant: the latch does not say formed, so the client Services never existed and no write was
// acknowledged; RestartBootstrap checks that again by writing the latch at the resourceVersion that it saw. While a
// majority remains, it may have formed unobserved, so it continues and the lost members are replaced afterward. An
// outdatedPVC counts as lost.
func bootstrapFailed(c *state.Cluster) string {
	var gone, waiting []string
	for _, m := range c.Members {
		switch {
		case m.Launched && dataMissing(c, m) || m.Wiped():
			gone = append(gone, m.Name)
		case outdatedPVC(c, m.Name, m.Volume) != "":
			waiting = append(waiting, m.Name)
		}
	}
	switch {
	case len(c.Members)-len(gone)-len(waiting) >= quorum.Majority(c.Latch.Size):
		return ""
	case len(waiting) > 0:
		return "spec.storage changed while the PVCs of " + abbreviate(waiting) + " were pending"
	default:
		return "the data of " + abbreviate(gone) + " was lost"
	}
}

// clearEarlierGenerations deletes what a failed bootstrap left. Invariant: an earlier generation exists only together
// with the latch of a later one, which replaced it while no quorum had ever been seen.
func clearEarlierGenerations(w *planner) {
	for _, p := range w.c.Leftovers.Pods {
		if p.Generation < w.c.Latch.Generation && !p.Terminating {
			w.propose(creation, steps.DeletePod{Name: p.Name, UID: p.UID, Why: "it belongs to a failed bootstrap"},
				v1alpha1.ReasonBootstrapping, "it belongs to a failed bootstrap")
		}
	}
	for _, v := range w.c.Leftovers.Volumes {
		if v.Generation < w.c.Latch.Generation && !v.Rebound() && !v.Terminating && !w.c.SlotHeld(v.Slot) {
			w.propose(creation, steps.DeleteVolume{Name: v.Name, UID: v.UID}, v1alpha1.ReasonBootstrapping,
				"it belongs to a failed bootstrap")
		}
	}
}

func waitForMembers(w *planner) {
	var waiting []state.Member
	for _, m := range w.c.Members {
		if !m.Sealed() || m.Health == state.Unhealthy {
			m.Reason = cmp.Or(m.Reason, "has not started yet")
			waiting = append(waiting, m)
		}
	}
	w.report(reasons.Wait(v1alpha1.ReasonBootstrapping,
		"the members are starting for the first time: "+state.Summarize(waiting)))
}

// recordBootstrapVersion keeps the latch's record of it. Nothing is started before it says the minor.
func (w *planner) recordBootstrapVersion() {
	switch v, recorded := bootstrapVersion(w.c), w.c.Latch.Version; {
	case recorded == v:
	case state.Minor(recorded) == state.Minor(v):
		w.ensure(steps.RecordVersion{Version: v})
	default:
		w.propose(creation, steps.SwitchVersion{Version: v}, v1alpha1.ReasonBootstrapping,
			"no member has run etcd "+recorded+" yet")
	}
}

// reportDeferredVersion says why the desired version is not applied to the members yet.
func (w *planner) reportDeferredVersion() {
	wanted, has := w.c.Version(), bootstrapVersion(w.c)
	if wanted == has || len(member.Validate(w.c.Object, wanted)) > 0 {
		return // the same, or refused anyway
	}
	w.report(reasons.Wait(v1alpha1.ReasonBootstrapping,
		"etcd "+wanted+" will be used once the cluster has formed with "+has).
		Suggest(reasons.TryReleaseIfNotStarting.With(has, state.Minor(has))))
}
