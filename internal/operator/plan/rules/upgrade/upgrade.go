// Package upgrade manages changes of etcd's minor version. Package rollout restarts the members for them.
package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/remedy"
	"github.com/quorate/quorate/internal/operator/plan/facts/versions"
	"github.com/quorate/quorate/internal/operator/plan/planner"
	"github.com/quorate/quorate/internal/operator/plan/procedures"
	"github.com/quorate/quorate/internal/operator/steps"
)

// ReportVersionEdit says why the members do not get the desired etcd version yet, if that is another minor version than
// they run. It also records the version that they have settled on.
func ReportVersionEdit(w *planner.Planner) {
	c := w.Cluster
	if recordRolledOutVersion(w) && c.Object.Spec.Version == nil {
		w.End() // the recorded version is now the desired one, so no member is reverted
		return
	}
	fixVersionTooOldForData(w)
	reportCrashingVersion(w)
	if !c.Etcd.Listed {
		return
	}
	reportUnexpectedEtcdVersions(w)
	for _, m := range c.Members {
		if m.Pod == nil {
			continue
		}
		if _, refused := drift.TargetVersion(c, m); refused != nil {
			w.Report(*refused)
			w.Signals.AwaitsEtcd = refused.AwaitsEtcd
			return
		}
	}
}

// reportUnexpectedEtcdVersions reports healthy members that run a different release than their image should contain.
// Something such as an admission webhook rewrites images, or an image is mislabeled.
func reportUnexpectedEtcdVersions(w *planner.Planner) {
	var names []string
	for _, m := range w.Cluster.Members {
		if m.Health == state.Healthy && state.TrimVersionSuffix(m.Probe.Version) != state.TrimVersionSuffix(m.Pod.Version) {
			names = append(names, fmt.Sprintf("%s runs etcd %s instead of %s", m.Name, m.Probe.Version, m.Pod.Version))
		}
	}
	if len(names) > 0 {
		w.Report(reasons.Note(v1alpha1.ReasonAsSpecified, state.Abbreviate(names)).Suggest(reasons.CheckImageRewriting))
	}
}

// reportCrashingVersion says how to fix a member that may be crashing because of its release, when the desired version
// is a different minor version and cannot be applied: there is no quorum, or the member has not run with its current
// version yet.
func reportCrashingVersion(w *planner.Planner) {
	wanted, until := w.Cluster.Version(), "the cluster has quorum"
	if w.Cluster.Etcd.Listed {
		until = "all members are serving"
	}
	for _, m := range w.Cluster.Members {
		if m.Pod == nil || m.Pod.Running || m.Pod.LastExit == nil || m.Pod.Restarts < health.CrashLoopRestarts {
			continue
		}
		if has := versions.ForStoppedMember(w.Cluster, m); releases.Minor(has) != releases.Minor(wanted) {
			w.Report(reasons.Wait(v1alpha1.ReasonVersionRefused,
				fmt.Sprintf("%s crashes with etcd %s, and version %s is refused until %s", m.Name, has, wanted, until)).
				Do(reasons.TryAnotherRelease.With(releases.Minor(has))))
			return
		}
	}
}

// recordRolledOutVersion records in the bootstrap ConfigMap the etcd version that all members run after a rollout. A
// cluster without spec.version keeps that version, and no member is reverted past it. The spec may already ask for
// another. It reports whether there was something to record.
func recordRolledOutVersion(w *planner.Planner) bool {
	c := w.Cluster
	if !c.Formed() || !c.Etcd.Listed || !c.AllVotersHealthy() || c.Learner() != nil {
		return false
	}
	version := rolledOutVersion(c)
	if version == "" || version == c.Latch.Version {
		return false
	}
	w.Ensure(steps.RecordVersion{Version: version})
	return true
}

// rolledOutVersion returns the etcd version that all members run, once etcd's cluster version has followed. If they run
// several releases of a minor version that is new to the cluster, it returns the desired release, or else the newest.
// It is empty while the members are still changing.
func rolledOutVersion(c *state.Cluster) string {
	newest := ""
	for _, m := range c.Members {
		switch {
		case m.Pod == nil:
			return ""
		case newest == "" || m.Pod.Version == newest:
			newest = m.Pod.Version
		case releases.Minor(m.Pod.Version) != releases.Minor(newest) ||
			releases.Minor(newest) == releases.Minor(c.Latch.Version):
			return ""
		case releases.Older(newest, m.Pod.Version):
			newest = m.Pod.Version
		}
	}
	if minor := releases.Minor(newest); minor != releases.Minor(c.Latch.Version) && minor != c.Etcd.ClusterVersion {
		return ""
	}
	if slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.Pod.Version == c.Version() }) {
		return c.Version()
	}
	return newest
}

// exitedBecauseDataIsNewer reports whether the Pod's etcd exited because it is older than its data. The log may still
// be from the version that the Pod had before (server/etcdserver/version/downgrade.go,
// server/storage/schema/schema.go).
func exitedBecauseDataIsNewer(p state.Pod) bool {
	if p.LastExit == nil {
		return false
	}
	words, minor := p.LastExit.Message, releases.NextMinor(p.Version)
	ofAnotherMinor := slices.ContainsFunc(strings.Split(words, "\n"), func(line string) bool {
		ran := etcdlog.Parse(line).Get("current-server-version")
		return ran != "" && releases.Minor(ran) != releases.Minor(p.Version)
	})
	return (strings.Contains(words, "invalid downgrade") && !ofAnotherMinor) ||
		strings.Contains(words, `version "`+minor+`.0" is not supported`) ||
		strings.Contains(words, `version \"`+minor+`.0\" is not supported`)
}

// fixVersionTooOldForData handles a member that was reverted to an etcd version that is too old for its data, because
// an upgrade had completed unobserved. The member's log shows that. The member gets the later version back if the spec
// allows it.
func fixVersionTooOldForData(w *planner.Planner) {
	c := w.Cluster
	wanted := c.Version()
	for _, m := range c.Members {
		p := m.Pod
		if p == nil || p.Running || !exitedBecauseDataIsNewer(*p) {
			continue
		}
		switch later := releases.NextMinor(p.Version); {
		case later != releases.Minor(wanted):
			w.Report(reasons.Wait(v1alpha1.ReasonVersionRefused,
				fmt.Sprintf("version %s is refused: the data of %s was written by etcd %s", wanted, m.Name, later)).
				Do(reasons.UseReleaseOfMinor.With(later)))
		case m.Volume == nil && launch.VersionKeepsFlags(c, m, wanted):
			w.Propose(planner.Creation, procedures.PatchImageStep(c, m, wanted), v1alpha1.ReasonStartingMember,
				"its data is from a later minor version")
		case m.Volume == nil:
			advice := reasons.ReplaceMember.With(remedy.ReplaceCommand(c, m))
			if c.VoterCount() == 1 {
				advice = reasons.CopyDataToNewCluster
			}
			what := fmt.Sprintf("etcd %s cannot start on the data of %s, which is from a later minor version", p.Version, m.Name)
			w.Report(reasons.VersionTooOld.With(what).Do(advice))
			w.Report(reasons.Wait(v1alpha1.ReasonMemberUnhealthy, what).Suggest(advice))
		case releases.NextMinor(m.Volume.Version) == later:
			w.Ensure(steps.RecordVolumeVersion{Volume: m.Volume.Name, Version: wanted})
		}
	}
}
