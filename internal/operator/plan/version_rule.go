package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/steps"
)

// versionEdit says why the wanted version does not reach the members, when its minor is another than theirs.
func versionEdit(w *planner) {
	c := w.c
	if w.settleVersion() && c.Object.Spec.Version == nil {
		w.end() // the recorded version is now the desired one, so no member is reverted
		return
	}
	w.correctVersion()
	w.reportCrashingVersion()
	if !c.Etcd.Listed {
		return
	}
	w.reportOtherReleases()
	for _, m := range c.Members {
		if m.Pod == nil {
			continue
		}
		if _, refused := target(c, m); refused != nil {
			w.report(*refused)
			w.Signals.AwaitsEtcd = refused.AwaitsEtcd
			return
		}
	}
}

// reportOtherReleases reports healthy members that run a different release than their image should contain. Something
// such as an admission webhook rewrites images, or an image is mislabeled.
func (w *planner) reportOtherReleases() {
	var names []string
	for _, m := range w.c.Members {
		if m.Health == state.Healthy && state.Release(m.Probe.Version) != state.Release(m.Pod.Version) {
			names = append(names, fmt.Sprintf("%s runs etcd %s instead of %s", m.Name, m.Probe.Version, m.Pod.Version))
		}
	}
	if len(names) > 0 {
		w.report(reasons.Note(v1alpha1.ReasonAsSpecified, abbreviate(names)).Suggest(reasons.CheckImageRewriting))
	}
}

// reportCrashingVersion says how to fix a member that may be crashing because of its release, when the desired version
// is a different minor version and cannot be applied: there is no quorum, or the member has not run with its own yet.
func (w *planner) reportCrashingVersion() {
	wanted, until := w.c.Version(), "the cluster has quorum"
	if w.c.Etcd.Listed {
		until = "all members are serving"
	}
	for _, m := range w.c.Members {
		if m.Pod == nil || m.Pod.Running || m.Pod.LastExit == nil || m.Pod.Restarts < enoughRestarts {
			continue
		}
		if has := versionFor(w.c, m); state.Minor(has) != state.Minor(wanted) {
			w.report(reasons.Wait(v1alpha1.ReasonVersionRefused,
				fmt.Sprintf("%s crashes with etcd %s, and version %s is refused until %s", m.Name, has, wanted, until)).
				Do(reasons.TryAnotherRelease.With(state.Minor(has))))
			return
		}
	}
}

// settleVersion records in the latch the version that the members have settled on. A cluster without spec.version keeps
// that version, and no member is reverted past it. The spec may already ask for another. It reports whether there was
// something to record.
func (w *planner) settleVersion() bool {
	c := w.c
	if !c.Formed() || !c.Etcd.Listed || !c.AllVotersHealthy() || c.Learner() != nil {
		return false
	}
	version := settled(c)
	if version == "" || version == c.Latch.Version {
		return false
	}
	w.ensure(steps.RecordVersion{Version: version})
	return true
}

// settled is the version that all members run, once the cluster version has followed; of several releases of a minor
// that is new to the cluster the wanted one, or else the newest. Empty while they change.
func settled(c *state.Cluster) string {
	newest := ""
	for _, m := range c.Members {
		switch {
		case m.Pod == nil:
			return ""
		case newest == "" || m.Pod.Version == newest:
			newest = m.Pod.Version
		case state.Minor(m.Pod.Version) != state.Minor(newest) || state.Minor(newest) == state.Minor(c.Latch.Version):
			return ""
		case state.Older(newest, m.Pod.Version):
			newest = m.Pod.Version
		}
	}
	if minor := state.Minor(newest); minor != state.Minor(c.Latch.Version) && minor != c.Etcd.ClusterVersion {
		return ""
	}
	if slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.Pod.Version == c.Version() }) {
		return c.Version()
	}
	return newest
}

// tooOld reports whether the Pod's etcd exited because it is older than its data. The log may still be from the version
// that the Pod had before (server/etcdserver/version/downgrade.go, server/storage/schema/schema.go).
func tooOld(p state.Pod) bool {
	if p.LastExit == nil {
		return false
	}
	words, minor := p.LastExit.Message, nextMinor(p.Version)
	ofAnotherMinor := slices.ContainsFunc(strings.Split(words, "\n"), func(line string) bool {
		ran := etcdlog.Parse(line).Get("current-server-version")
		return ran != "" && state.Minor(ran) != state.Minor(p.Version)
	})
	return strings.Contains(words, "invalid downgrade") && !ofAnotherMinor ||
		strings.Contains(words, `version "`+minor+`.0" is not supported`) ||
		strings.Contains(words, `version \"`+minor+`.0\" is not supported`)
}

// correctVersion lets a member restart that was reverted too far, because an upgrade had completed unobserved. Its etcd
// reports that itself.
func (w *planner) correctVersion() {
	wanted := w.c.Version()
	for _, m := range w.c.Members {
		p := m.Pod
		if p == nil || p.Running || !tooOld(*p) {
			continue
		}
		switch later := nextMinor(p.Version); {
		case later != state.Minor(wanted):
			w.report(reasons.Wait(v1alpha1.ReasonVersionRefused,
				fmt.Sprintf("version %s is refused: the data of %s was written by etcd %s", wanted, m.Name, later)).
				Do(reasons.UseReleaseOfMinor.With(later)))
		case m.Volume == nil && sameFlags(w.c, m, wanted):
			w.propose(creation, patchStep(w.c, m, wanted), v1alpha1.ReasonStartingMember, "its data is from a later "+
				"minor version")
		case m.Volume == nil:
			advice := reasons.ReplaceMember.With(askCommand(w.c, m))
			if w.c.VoterCount() == 1 {
				advice = reasons.CopyDataToNewCluster
			}
			what := fmt.Sprintf("etcd %s cannot start on the data of %s, which is from a later minor version", p.Version, m.Name)
			w.report(reasons.VersionTooOld.With(what).Do(advice))
			w.report(reasons.Wait(v1alpha1.ReasonMemberUnhealthy, what).Suggest(advice))
		case nextMinor(m.Volume.Version) == later:
			w.ensure(steps.RecordVolumeVersion{Volume: m.Volume.Name, Version: wanted})
		}
	}
}
