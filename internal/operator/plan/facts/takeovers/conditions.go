// Package takeovers says whether a takeover may begin and finish, and what its clients may notice. The rules act on it,
// and the status shows it.
package takeovers

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan/facts/aliases"
	"github.com/quorate/quorate/internal/operator/plan/facts/restores"
	"github.com/quorate/quorate/internal/operator/plan/facts/volumes"
)

// SourceInSpec is the part of spec.adopt that selects the etcd cluster to take over (the source).
func SourceInSpec(spec *v1alpha1.AdoptSpec) *state.TakeoverOrigin {
	if spec == nil {
		return nil
	}
	return &state.TakeoverOrigin{Endpoints: spec.Endpoints, ClientSecret: spec.ClientSecret}
}

// IsApproved reports whether the user has approved the takeover: spec.adopt.takeOver names the etcd cluster that the
// trial copy read.
func IsApproved(c *state.Cluster, trial *state.TrialCopy) bool {
	spec := c.Object.Spec.Adopt
	if spec == nil || trial == nil {
		return false
	}
	id, err := metadata.ParseID(ptr.Deref(spec.TakeOver, ""))
	return err == nil && id == trial.ClusterID
}

// TrialCopyOutdated reports whether a takeover's trial copy must start over, because the source, the etcd version, or
// the size, member or class of its volume no longer matches the spec.
func TrialCopyOutdated(c *state.Cluster, r *state.Reseed) bool {
	v := r.Volume
	return !equality.Semantic.DeepEqual(SourceInSpec(c.Object.Spec.Adopt), r.Restore.Adopt) || r.Version != c.Version() ||
		(v != nil && ((v.Request != volumes.SpecSize(c) && v.SizeInSpec != volumes.SpecSize(c)) ||
			v.MemberID != records.SeededMember(c.Object, *r).MemberID ||
			v.StorageClass != ptr.Deref(c.Object.Spec.Storage.StorageClassName, "")))
}

// WhySourceUnsuitable says why the source etcd cannot be taken over by this cluster, and what to do. Both are empty if
// it can.
// Invariant: a takeover neither turns off the authentication of a source, nor locks out the clients of a source that
// has none.
func WhySourceUnsuitable(c *state.Cluster, source podresult.SourceReport) (why string, do reasons.Action) {
	unset := permissions.AuthenticationUnset(c.Object)
	var hidden []string
	for _, m := range source.Members {
		if m.URL == "" {
			hidden = append(hidden, m.Name)
		}
	}
	switch {
	case len(hidden) > 0:
		return "these members of the source do not respond at a client URL of their own, so the operator could not " +
			"tell when they have stopped: " + state.Abbreviate(hidden), reasons.CompleteSourceEndpoints
	case source.Authentication && unset && metadata.TLSMode(c.Object) != v1alpha1.TLSSecrets:
		return "the source has authentication enabled, but spec.access.authentication is not set",
			reasons.EnableAuthenticationLikeSource
	case !source.Authentication && permissions.WantsAuthentication(c.Object):
		return "the source has no authentication, so spec.access.authentication: Enabled would lock out its clients",
			reasons.RemoveUntilTakenOver
	}
	return "", reasons.NoAction
}

// WhySpecPreventsStart says why the takeover must not begin with this spec, and what to do. Both are empty if it may.
func WhySpecPreventsStart(c *state.Cluster, t *state.TrialCopy) (why string, do reasons.Action) {
	switch copying := t.EstimatedCopyTime(); {
	case c.AsksRollBack():
		return "spec.adopt.rollBack is set, but there is no takeover to roll back", reasons.RemoveRollBack
	case !state.HasTimeToStopSource(c.MaxPause()-copying, state.StopMargin):
		ample := fmt.Sprintf(`"%.0fs"`, state.RecommendedMaxPause(copying, state.StopMargin).Seconds())
		return fmt.Sprintf("the copy takes about %s and stopping the source %s, but spec.adopt.maxPause is %s", copying,
			state.StopMargin, c.MaxPause()), reasons.IncreaseMaxPause.With(PatchAdoptCommand(c, "maxPause", ample))
	}
	why, do = whyClientsWouldFail(c, t)
	return why, do
}

// WhyCannotBlockWrites says what would make the takeover fail once the source's writes are blocked (fenced), although
// the trial copy succeeded, and what to do.
func WhyCannotBlockWrites(c *state.Cluster, r *state.Reseed) (why string, do reasons.Action) {
	source := SourceOf(c)
	unreached := slices.DeleteFunc(r.SourceMemberURLs(), func(url string) bool {
		return slices.Contains(source.Answering, url) && !slices.Contains(source.Unproven, url)
	})
	switch {
	case len(unreached) > 0:
		return "the operator cannot reach the source at " + state.Abbreviate(unreached) + ", so it could not tell when the " +
				"source " +
				"has stopped",
			reasons.CheckSourceMembers.With(RepeatTrialCommand(c, r))
	case source.Err != "":
		return "the operator cannot query the source, so it could not lift a fence: " + source.Err,
			reasons.CheckSourceQuorum
	case source.Answer != nil && len(source.Answer.Alarms) > 0:
		return "the source has the alarm " + source.Answer.Alarms[0].Type, reasons.ResolveAtSource
	}
	return "", reasons.NoAction
}

// AdoptCommand is the command that approves a takeover and stops the old etcd cluster.
func AdoptCommand(c *state.Cluster) string {
	return fmt.Sprintf("kubectl quorate adopt %s -n %s", c.Object.Name, c.Object.Namespace)
}

// RollBackCommand is the command that undoes a takeover, and returns clients to the old etcd cluster.
func RollBackCommand(c *state.Cluster) string { return AdoptCommand(c) + " --rollback" }

// CancelRollBackCommand is the command that keeps the new cluster, and stops the old etcd cluster again.
func CancelRollBackCommand(c *state.Cluster) string { return AdoptCommand(c) + " --cancel-rollback" }

// PatchAdoptCommand is the command that sets a field of spec.adopt to a JSON value.
func PatchAdoptCommand(c *state.Cluster, field, value string) string {
	return fmt.Sprintf(`kubectl -n %s patch etcdclusters.quorate.dev %s --type=merge -p '{"spec":{"adopt":{"%s":%s}}}'`,
		c.Object.Namespace, c.Object.Name, field, value)
}

// RetryCommand is the command that withdraws the approval of a canceled takeover, after which a new trial copy is made.
func RetryCommand(c *state.Cluster) string { return PatchAdoptCommand(c, "takeOver", "null") }

// switchTime is roughly what a takeover takes besides the copy: to stop the source, to start the first member, and for
// clients to reconnect.
const switchTime = 10 * time.Second

// ExpectedWritePause estimates how long clients cannot write.
func ExpectedWritePause(t *state.TrialCopy) time.Duration {
	return (t.Took + switchTime).Round(time.Second)
}

// CancelReason says why an approved takeover must not finish; empty if it may.
func CancelReason(c *state.Cluster, r *state.Reseed) string {
	switch t, s := r.Takeover, r.SeedPod; {
	case t.Canceled != "":
		return t.Canceled
	case !IsApproved(c, t.Trial):
		return "spec.adopt.takeOver was removed or changed"
	case c.AsksRollBack():
		return "spec.adopt.rollBack was set"
	case specChanged(c, r):
		return "spec.adopt, spec.etcd, spec.access, spec.tls or spec.version has changed"
	case t.Copy != nil:
		return whyFinalCopyOutdated(c, r)
	case s != nil && s.Refused && s.Report == nil:
		return "the copy was refused: " + strings.TrimRight(s.Failure, ". ")
	case s != nil && s.Report != nil:
		return "" // the report is recorded first
	case maxPauseExceeded(c, r):
		return fmt.Sprintf("the copy did not finish within spec.adopt.maxPause (%s)", c.MaxPause()) + lastFailureSuffix(s)
	}
	return ""
}

// specChanged reports whether the spec no longer fits the takeover.
// Invariant: the copy starts with the authentication that the spec now asks for.
func specChanged(c *state.Cluster, r *state.Reseed) bool {
	why, _ := WhySourceUnsuitable(c, r.Takeover.Trial.SourceReport)
	unusable, _ := whyClientsWouldFail(c, r.Takeover.Trial)
	return why != "" || unusable != "" ||
		!equality.Semantic.DeepEqual(SourceInSpec(c.Object.Spec.Adopt), r.Restore.Adopt) ||
		r.Takeover.Fence != records.FenceOf(c.Object, *r) || (!r.HasDataOnNewVolume() && r.Version != c.Version()) ||
		restores.HasOutdatedAuthentication(c, r)
}

// maxPauseExceeded reports whether spec.adopt.maxPause is over. While the copying Pod fails or the source cannot be
// asked, the source's writes may be blocked (fenced) without the operator having seen that, so the time then counts
// from the Pod's creation.
func maxPauseExceeded(c *state.Cluster, r *state.Reseed) bool {
	deadline := c.PauseDeadline(r)
	if s := r.SeedPod; deadline.IsZero() && s != nil && (s.Failure != "" || SourceOf(c).Err != "") {
		deadline = s.Created.Add(c.MaxPause())
	}
	return !deadline.IsZero() && !c.Now.Before(deadline)
}

func lastFailureSuffix(s *state.SeedPod) string {
	if s == nil || s.Failure == "" {
		return ""
	}
	return ": " + strings.TrimRight(s.Failure, ". ")
}

// whyFinalCopyOutdated says why the new cluster must not start from the takeover's final copy; empty if it may.
func whyFinalCopyOutdated(c *state.Cluster, r *state.Reseed) string {
	unusable, _ := WhySourceUnsuitable(c, *r.Takeover.Copy)
	// Invariant: the last answer of the source showed the fence and the copy's revisions.
	changed := describeSourceChangeSinceCopy(SourceOf(c), r.Takeover.Copy)
	switch {
	case changed != "":
		return changed
	case unusable != "":
		return unusable
	case !r.HasVolume():
		return "the volume with the copy was deleted"
	case len(SourceOf(c).Answering) > 0 && maxPauseExceeded(c, r):
		return fmt.Sprintf("the source was not stopped within spec.adopt.maxPause (%s)", c.MaxPause())
	}
	return ""
}

func describeSourceChangeSinceCopy(source state.TakeoverSource, copied *podresult.SourceReport) string {
	switch a := source.Answer; {
	case a != nil && len(a.Alarms) > 0: // before etcd 3.6, NOSPACE lets deletions pass the fence
		return "the source has raised the alarm " + a.Alarms[0].Type
	case a != nil && a.Revision < copied.Revision:
		return "the source has come back with less data than the copy has"
	case source.Revision > copied.Revision, a != nil && (!a.Fenced || a.Revision != copied.Revision):
		return "someone else lifted the fence, so the copy may lack writes"
	case a != nil && a.AuthRevision != copied.AuthRevision:
		return "the source's users or roles changed after the copy"
	}
	return ""
}

// AwaitsSourceStop reports whether the final copy is complete, so that the old etcd cluster can be stopped.
func AwaitsSourceStop(c *state.Cluster, r *state.Reseed) bool {
	return r == c.ActiveReseed() && r.Takeover.Copy != nil && r.HasDataOnNewVolume() && CancelReason(c, r) == ""
}

// PodNamesRefusal says why a takeover must not begin with the Pod names in the spec, and what to do. Both are empty if
// it may.
func PodNamesRefusal(c *state.Cluster) (why string, do reasons.Action) {
	for _, a := range c.Aliases {
		if a.Manager.Kind != "" {
			return aliases.WhyPodNamesUnsafe(a), aliases.UnsafePodNamesAdvice(c, a)
		}
	}
	return "", reasons.NoAction
}

// SourceOf returns what is known about the etcd that is taken over. Without an observation the result is the zero
// value, in which no member of the source is known to answer or to have stopped.
func SourceOf(c *state.Cluster) state.TakeoverSource {
	return ptr.Deref(c.Source, state.TakeoverSource{})
}

// RepeatTrialCommand is the command that starts another trial copy.
func RepeatTrialCommand(c *state.Cluster, r *state.Reseed) string {
	return fmt.Sprintf("kubectl -n %s delete pod %s", c.Object.Namespace, jobs.SeedPodName(c.Object.Name, r.ID()))
}
