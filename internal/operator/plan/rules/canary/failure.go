package canary

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/plan/facts/health"
	"github.com/quorate/quorate/internal/operator/plan/facts/launch"
	"github.com/quorate/quorate/internal/operator/plan/facts/nodes"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/plan/facts/templates"
)

// slowStart is how long an autoscaler may take to add a node, or a cloud to attach a disk.
const slowStart = nodes.ArrivalTime

// startFailure is a Pod that cannot run, possibly because of its template.
type startFailure struct {
	// name is the member's name. It is state.NewCluster for a cluster that has not formed yet, and for the helper Pods of
	// a restore or recovery.
	name    string
	problem reasons.Problem
	// created is when the Pod was created; zero if Kubernetes refuses to create it.
	created time.Time
	// slow means that the Pod may only need more time.
	slow bool
	// badData means that etcd crashes because of the member's own data.
	badData bool
	// neededForQuorum means that the cluster has no quorum without this member, because it is one of at most two voters.
	neededForQuorum bool
}

// startFailures returns the Pods that cannot run: first those that try the spec's new template, then those with the
// last template that worked.
func startFailures(c *state.Cluster) (withSpec, withProven []startFailure) {
	add := func(f *startFailure) {
		switch {
		case f == nil:
		case c.Latch.Canaries.Has(f.name):
			withSpec = append(withSpec, *f)
		case !slices.ContainsFunc(withProven, func(known startFailure) bool { return known.name == f.name }):
			withProven = append(withProven, *f)
		}
	}
	for _, m := range c.Members {
		add(memberStartFailure(c, m))
	}
	add(helperPodStartFailure(c))
	return withSpec, withProven
}

// memberStartFailure returns why the member cannot run with the template that it should have. It is nil if the member
// runs, may still start, or is down for another reason.
func memberStartFailure(c *state.Cluster, m state.Member) *startFailure {
	if m.Health != state.Unhealthy || isDownBecauseOfNodeOrVolume(c, m) {
		return nil
	}
	var f *startFailure
	switch p := m.Pod; {
	case p == nil && launch.WhyCannotStart(c, m) == "":
		f = podCreationFailure(c)
	case p != nil && !p.Terminating && !isAboutToGetNewTemplate(c, m):
		f = podStartFailure(c, m)
	}
	if f == nil || (c.Latch.Canaries.Has(m.Name) && isRevertingTemplateUnsafe(c, m)) {
		return nil
	}
	f.name, f.badData, f.neededForQuorum = m.Name, health.CrashesOnBadData(m), !m.Learner && c.VoterCount() <= 2
	if !c.Formed() {
		f.name = state.NewCluster
	}
	return f
}

// isRevertingTemplateUnsafe reports whether the last template that worked would be even worse for a member that crashes
// with the new one: the old template has less of the memory that ran out, or the only member may have converted its
// data to a later minor version.
func isRevertingTemplateUnsafe(c *state.Cluster, m state.Member) bool {
	if m.Pod == nil || m.Pod.LastExit == nil || health.ExitedGracefully(*m.Pod.LastExit) {
		return false
	}
	proven := member.AsProven(c)
	had, has := memoryLimitOf(proven), memoryLimitOf(c)
	return (m.Pod.LastExit.OOMKilled && c.Latch.Canaries.Rescued && had > 0 && (has == 0 || has > had)) ||
		(c.VoterCount() == 1 && !m.Learner && releases.NextMinor(proven.Version()) == releases.Minor(m.Pod.Version))
}

func memoryLimitOf(c *state.Cluster) int64 {
	limits := member.ContainerResources(member.PodTemplateSpec(c.Object).Resources).Limits
	return limits.Memory().Value()
}

// podSettingsEdited reports whether the spec differs from the last template that worked in more than etcd's image and
// options.
func podSettingsEdited(c *state.Cluster) bool {
	proven := member.AsProven(c).Object
	return !equality.Semantic.DeepEqual(member.PodTemplateSpec(proven), member.PodTemplateSpec(c.Object)) ||
		!equality.Semantic.DeepEqual(proven.Spec.Storage, c.Object.Spec.Storage)
}

// isDownBecauseOfNodeOrVolume reports whether the member is down because of its node or its volume.
func isDownBecauseOfNodeOrVolume(c *state.Cluster, m state.Member) bool {
	if p := m.Pod; p != nil {
		if n, known := c.Nodes[cmp.Or(p.Node, p.Pinned)]; known && !n.Ready {
			return true
		}
		if v := m.Volume; p.Node == "" && v != nil && v.PV != nil && v.PV.Searched && !c.CanAttachElsewhere(v, "") {
			return true
		}
	}
	return m.FoundVolumeWiped() || m.IsReboundToOtherPV() || health.LossOfStorage(c, m).Why != ""
}

// isAboutToGetNewTemplate reports whether the member's Pod is about to be recreated with the spec's new template, so
// that its failure says nothing about that template.
func isAboutToGetNewTemplate(c *state.Cluster, m state.Member) bool {
	if !c.Latch.Canaries.Has(m.Name) || c.Latch.Canaries.Rescued || c.Ephemeral() || m.Pod.Running {
		return false
	}
	return templates.PodOutdated(c, m) || drift.StuckAfterImagePatch(c, m)
}

// podStartFailure returns why the member's Pod cannot run, based on what Kubernetes reports about it; nil if the Pod
// has not failed. One crash, as after a reboot, is no failure.
func podStartFailure(c *state.Cluster, m state.Member) *startFailure {
	p, problem := m.Pod, c.Problem(m)
	if earlier := c.LingeringProblems(m); problem != nil && problem.Vague && len(earlier) > 0 {
		problem = &earlier[0]
	}
	if problem != nil && problem.Reason == reasons.CrashLoop.Reason && p.Restarts < 2 {
		problem = nil
	}
	if problem != nil {
		problem = new(problem.Do(templates.CrashAdvice(c, m, *problem)))
	}
	silent := (!p.Running && p.LastExit == nil) || (p.Running && p.RunningFor > quorumloss.UsualStartTime && !p.WasReady &&
		!health.IsLoadingData(c, m) && !m.Probe.Answered && c.Etcd.Serving)
	return toStartFailure(c, problem, p.Created, silent, m.Name+" "+m.Reason)
}

// toStartFailure turns the problem of a member's or helper's Pod into a startFailure; nil if the Pod has not failed. A
// Pod without a clear problem fails only once it has not started in the usual time.
func toStartFailure(c *state.Cluster, p *reasons.Problem, created time.Time, unstarted bool, why string) *startFailure {
	switch {
	case p != nil && !p.Vague && p.Cause != reasons.VolumeNotProvisioned:
		return &startFailure{problem: *p, created: created, slow: p.Reason == reasons.Unschedulable.Reason}
	case unstarted && c.Now.Sub(created) >= quorumloss.UsualStartTime:
		return &startFailure{problem: reasons.PodNotStarting.With(why), created: created, slow: true}
	default:
		return nil
	}
}

// helperPodStartFailure returns why a helper Pod that inspects, copies or restores data cannot do so; nil if no helper
// Pod has failed.
func helperPodStartFailure(c *state.Cluster) *startFailure {
	var f *startFailure
	for _, i := range c.Inspections {
		f = cmp.Or(f, toStartFailure(c, i.Problem, i.Created, i.Uncreated, i.Waiting))
	}
	switch r := c.ActiveReseed(); {
	case r == nil && c.Etcd.Serving, r != nil && r.HasDataOnNewVolume():
	case r == nil || r.SeedPod == nil:
		f = cmp.Or(f, podCreationFailure(c))
	case r.SeedPod.Failure != "" && !r.SeedPod.Refused &&
		(c.Latch.Canaries.Has(state.NewCluster) || !podSettingsEdited(c)):
		// The Pod that restores the data to the new volume is running, and retries by itself. Recreating it with another
		// template would only discard what it has downloaded.
	case r.SeedPod.Failure != "":
		f = &startFailure{problem: reasons.RestoreFailed.With(r.SeedPod.Failure), created: r.SeedPod.Created}
	case r.Volume != nil && r.Volume.Problem() != nil && r.SeedPod.Problem == nil:
		f = toStartFailure(c, r.Volume.Problem(), r.SeedPod.Created, true, r.Volume.Problem().Message)
	default:
		f = toStartFailure(c, r.SeedPod.Problem, r.SeedPod.Created, r.SeedPod.Uncreated, r.SeedPod.Waiting)
	}
	if f != nil {
		f.name = state.NewCluster
	}
	return f
}

// podCreationFailure is the failure of a Pod that Kubernetes refuses to create; nil if it refuses none.
func podCreationFailure(c *state.Cluster) *startFailure {
	if p := templates.PodRefusal(c); p != nil {
		return &startFailure{problem: *p}
	}
	return nil
}
