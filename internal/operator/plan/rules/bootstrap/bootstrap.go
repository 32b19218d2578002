// Package bootstrap brings a new cluster to its first quorum, and recreates its bootstrap record if that is lost. The
// bootstrap record (the latch, in the code) is the ConfigMap that holds the cluster's identity, and says whether the
// cluster has ever had a quorum.
package bootstrap

import (
	"cmp"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// FormCluster brings a new cluster to its first quorum, and starts all members at once. Before the first Pod, it
// creates the bootstrap record (the latch), a ConfigMap that fixes the cluster's size and identity and that only one
// writer can create. Once that record says that a quorum has formed, this rule never acts again.
func FormCluster(w *planner.Planner) {
	c := w.Cluster
	switch {
	case c.Latch == nil && len(c.Members) > 0:
		recreateBootstrapRecord(w)
	case c.Latch == nil && len(c.Leftovers.Pods)+len(volumes.WithoutRemovedMembers(c.Leftovers.Volumes)) > 0:
		w.Report(reasons.Wait(v1alpha1.ReasonResuming,
			"the bootstrap ConfigMap is missing, and no member can start from what remains").Do(missingPVCsAdvice(c)).
			Blocking(planner.Everything))
	case c.Latch == nil && c.LastReport().HasEndpoints:
		// Invariant: an EtcdCluster that has ever served starts empty only if an administrator decides so. A recreated
		// EtcdCluster has no status.
		w.Report(reasons.Wait(v1alpha1.ReasonResuming, "this cluster has run before, but neither its PVCs nor ConfigMap "+
			metadata.LatchName(c.Object.Name)+" can be found").Do(allDataMissingAdvice(c)).Blocking(planner.Everything))
	case c.Latch == nil && c.Object.Spec.Restore != nil:
		w.Propose(planner.Creation, steps.CreateLatch{Size: c.Replicas(), Version: c.Version()}, v1alpha1.ReasonBootstrapping,
			"this cluster is new, and its members wait for spec.restore")
	case c.Latch == nil:
		w.Propose(planner.Creation, steps.CreateLatch{Size: c.Replicas(), Version: c.Version()}, v1alpha1.ReasonBootstrapping,
			"this cluster is new")
	case c.Latch.Formed:
		return
	default:
		startFirstMembers(w)
	}
	w.End()
}

// startFirstMembers starts the members of a new cluster, and records their first quorum in the cluster's bootstrap
// ConfigMap. If the bootstrap has failed, it begins a new attempt.
func startFirstMembers(w *planner.Planner) {
	c := w.Cluster
	recordUseOfVolumesMarkedUnused(w)
	recordBootstrapVersion(w)
	cleanUpFailedBootstraps(w)
	reportDeferredVersion(w)
	if hasReachedFirstQuorum(c) {
		w.Ensure(steps.FormLatch{})
	} else if why := whyBootstrapFailed(c); why != "" && isBootstrapRetryDelayed(c) {
		w.Report(reasons.Wait(v1alpha1.ReasonBootstrapping, fmt.Sprintf("%s before the cluster formed: the bootstrap "+
			"will be retried %s after the last attempt", why, bootstrapRetryDelay(c.Latch.Generation))).
			Blocking(planner.Creation))
		w.WakeAfter(bootstrapRetryDelay(c.Latch.Generation) - c.Now.Sub(c.Latch.Since))
		return
	} else if why != "" {
		w.Propose(planner.Creation,
			steps.RestartBootstrap{Generation: c.Latch.Generation + 1, Size: c.Replicas(), Version: c.Version()},
			v1alpha1.ReasonBootstrapping, why+" before the cluster formed")
		return
	}
	if c.PeerService == nil {
		w.Report(reasons.Wait(v1alpha1.ReasonBootstrapping, "the peer Service does not exist yet").Blocking(planner.Creation))
		return
	}
	var launches []steps.Launch
	for _, m := range c.Members {
		switch {
		case m.Pod != nil:
			procedures.FixStoppedPod(w, m, v1alpha1.ReasonBootstrapping)
		case c.FormerPodHoldsSlot(m.Slot):
		case launch.WhyCannotStart(c, m) != "":
			w.Report(reasons.Wait(v1alpha1.ReasonBootstrapping, m.Name+" cannot start: "+launch.WhyCannotStart(c, m)).Of(m.Name))
		default:
			launches = append(launches, launch.Prepare(c, m))
		}
	}
	if len(launches) > 0 {
		w.Propose(planner.Creation, steps.StartMembers{Members: launches}, v1alpha1.ReasonBootstrapping,
			"the cluster is starting with etcd "+versions.ForBootstrap(c))
	}
	reportStartingMembers(w)
}

// bootstrapRetryDelay is the delay before a bootstrap is retried. It grows with each failure, up to five minutes,
// because the cause may persist.
func bootstrapRetryDelay(generation int64) time.Duration {
	return min(time.Duration(generation-1)*10*time.Second, 5*time.Minute)
}

// isBootstrapRetryDelayed reports whether the delay before the next bootstrap attempt is still running. If the last
// attempt seems to lie in the future, another clock recorded it, and there is no delay.
func isBootstrapRetryDelayed(c *state.Cluster) bool {
	elapsed := c.Now.Sub(c.Latch.Since)
	return elapsed >= 0 && elapsed < bootstrapRetryDelay(c.Latch.Generation)
}

// hasReachedFirstQuorum reports whether a majority of the first members serves and is sealed, that is, marked so that
// it never starts without its data. From then on, a member that starts empty cannot lose an acknowledged write.
func hasReachedFirstQuorum(c *state.Cluster) bool {
	sealed := 0
	for _, m := range c.Members {
		if m.IsBarredFromEmptyStart() && m.Listed {
			sealed++
		}
	}
	return c.Etcd.Listed && c.Etcd.Serving && sealed >= quorum.Majority(c.Latch.Size)
}

// whyBootstrapFailed says why the current bootstrap attempt (a generation) can never reach a quorum; empty if it still
// can. An attempt fails when so many members have lost their data, after they ran or may have run, that the rest is not
// a majority. None may start empty under its ID, so the attempt is abandoned. Invariant: the bootstrap ConfigMap
// records no quorum yet, so the client Services never existed and no write was acknowledged; RestartBootstrap checks
// that again by writing that ConfigMap at the resourceVersion that it saw. While a majority remains, it may have formed
// unobserved, so the attempt continues and the lost members are replaced afterward. A member whose pending PVC no
// longer matches the spec (volumes.WhyPVCOutdated) counts as lost.
func whyBootstrapFailed(c *state.Cluster) string {
	var gone, waiting []string
	for _, m := range c.Members {
		switch {
		case (m.Launched && health.DataMissing(c, m)) || m.FoundVolumeWiped():
			gone = append(gone, m.Name)
		case volumes.WhyPVCOutdated(c, m.Name, m.Volume) != "":
			waiting = append(waiting, m.Name)
		}
	}
	switch {
	case len(c.Members)-len(gone)-len(waiting) >= quorum.Majority(c.Latch.Size):
		return ""
	case len(waiting) > 0:
		return "spec.storage changed while the PVCs of " + state.Abbreviate(waiting) + " were pending"
	default:
		return "the data of " + state.Abbreviate(gone) + " was lost"
	}
}

// cleanUpFailedBootstraps deletes the Pods and PVCs of failed bootstrap attempts. Invariant: the objects of an earlier
// attempt exist only together with the bootstrap ConfigMap of a later attempt, which began while no quorum had ever
// been seen.
func cleanUpFailedBootstraps(w *planner.Planner) {
	c := w.Cluster
	for _, p := range c.Leftovers.Pods {
		if p.Generation < c.Latch.Generation && !p.Terminating {
			w.Propose(planner.Creation, steps.DeletePod{Name: p.Name, UID: p.UID, Why: "it belongs to a failed bootstrap"},
				v1alpha1.ReasonBootstrapping, "it belongs to a failed bootstrap")
		}
	}
	for _, v := range c.Leftovers.Volumes {
		if v.Generation < c.Latch.Generation && !v.IsReboundToOtherPV() && !v.Terminating &&
			!c.FormerPodHoldsSlot(v.Slot) {
			w.Propose(planner.Creation, steps.DeleteVolume{Name: v.Name, UID: v.UID}, v1alpha1.ReasonBootstrapping,
				"it belongs to a failed bootstrap")
		}
	}
}

func reportStartingMembers(w *planner.Planner) {
	var waiting []state.Member
	for _, m := range w.Cluster.Members {
		if !m.IsBarredFromEmptyStart() || m.Health == state.Unhealthy {
			m.Reason = cmp.Or(m.Reason, "has not started yet")
			waiting = append(waiting, m)
		}
	}
	p := reasons.Wait(v1alpha1.ReasonBootstrapping,
		"the members are starting for the first time: "+
			cmp.Or(state.SummarizeMemberProblems(waiting), "a quorum is not confirmed yet"))
	if allLackLeader(w.Cluster) {
		p = p.Then("All of them run without a leader, which usually means that DNS or port 2380 between them does not work")
	}
	w.Report(p)
}

// electionTime is far longer than new members need to resolve each other's names and elect a leader.
const electionTime = 45 * time.Second

// allLackLeader reports whether all members have run for a while, and none knows a leader.
func allLackLeader(c *state.Cluster) bool {
	searching := c.MembersWith(func(m state.Member) bool {
		leaderless := m.Process.Leaderless || (m.Probe.Answered && m.Probe.Leader == 0)
		return leaderless && m.Pod != nil && m.Pod.RunningFor >= electionTime
	})
	return len(searching) > 1 && len(searching) == len(c.Members)
}

// recordUseOfVolumesMarkedUnused corrects the record on a PVC that says that etcd has never run on it, if etcd started
// on it after all while its Pod was being deleted.
func recordUseOfVolumesMarkedUnused(w *planner.Planner) {
	for _, m := range w.Cluster.Members {
		if m.Volume != nil && m.Volume.Unused && m.Pod != nil && !health.NeverRan(w.Cluster, m) {
			w.Ensure(steps.RecordVolumeVersion{Volume: m.Volume.Name, Version: m.Pod.Version})
		}
	}
}

// recordBootstrapVersion records in the bootstrap ConfigMap which etcd version the new cluster starts with. No member
// is started until that record has the right minor version.
func recordBootstrapVersion(w *planner.Planner) {
	switch v, recorded := versions.ForBootstrap(w.Cluster), w.Cluster.Latch.Version; {
	case recorded == v:
	case releases.Minor(recorded) == releases.Minor(v):
		w.Ensure(steps.RecordVersion{Version: v})
	default:
		w.Propose(planner.Creation, steps.SwitchVersion{Version: v}, v1alpha1.ReasonBootstrapping,
			"no member has run etcd "+recorded+" yet")
	}
}

// reportDeferredVersion says why the desired version is not applied to the members yet.
func reportDeferredVersion(w *planner.Planner) {
	wanted, has := w.Cluster.Version(), versions.ForBootstrap(w.Cluster)
	if wanted == has || len(member.Validate(w.Cluster.Object, wanted)) > 0 {
		return // nothing is deferred, or the spec is invalid
	}
	w.Report(reasons.Wait(v1alpha1.ReasonBootstrapping,
		"etcd "+wanted+" will be used once the cluster has formed with "+has).
		Suggest(reasons.TryReleaseIfNotStarting.With(has, releases.Minor(has))))
}
