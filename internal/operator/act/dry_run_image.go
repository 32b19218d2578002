package act

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/plan/facts/drift"
	"github.com/quorate/quorate/internal/operator/steps"
)

// dryRunImage asks whether the API server would accept another image in a running Pod. The volume records the new
// version before the change: if Kubernetes refused that version, a member whose Pod is lost could not start again. If
// admission denies or skips the update but accepts a new Pod, an annotation on the Pod records the refusal, and the
// next plan recreates the Pod.
func (e *Executor) dryRunImage(ctx context.Context, c *state.Cluster, step steps.Step) error {
	s, patches := step.(steps.PatchPod)
	if !patches {
		return nil
	}
	w, from := e.writer(c), member.ClusterFor(c, s.Member)
	pod, err := readLivePod(ctx, w, s.Member, s.PodUID)
	if err != nil {
		return err
	}
	tried := pod.DeepCopy()
	member.ChangeImage(tried, from, s.Version)
	err = w.Patch(ctx, tried, client.MergeFrom(pod), client.DryRunAll)
	bypasses := err == nil && member.BypassesAdmission(pod, tried, from, s.Image)
	if (bypasses || isPodRejection(err)) && wouldAcceptNewPod(ctx, w, c, s.Member, s.Version) {
		err := changePod(ctx, w, s.Member, s.PodUID, func(p *corev1.Pod) { member.RefuseImage(p, s.Image) })
		if err != nil {
			return err
		}
		return fmt.Errorf("only a new Pod %s can get the image: %w", s.Member, errChanged)
	}
	if bypasses {
		return &RefusedError{Step: step, Problems: reasons.Problems{
			reasons.Wait(v1alpha1.ReasonInvalidSpec, s.Member+" keeps its image, because an admission policy rewrites only "+
				"the images of new Pods and this Pod cannot be recreated").Suggest(reasons.CoverPodUpdates),
		}}
	}
	return dryRunError(err, pod, step)
}

// wouldAcceptNewPod reports whether the member can be given a new Pod with this version, and a dry run does not refuse
// it.
func wouldAcceptNewPod(ctx context.Context, w *writer, c *state.Cluster, member, version string) bool {
	l, possible := drift.LaunchInNewPod(c, member, version)
	if !possible {
		return false
	}
	err := w.Create(ctx, buildMemberPod(c.Object, l), client.DryRunAll)
	answer := dryrun.Classify(err)
	return answer != dryrun.Refused && answer != dryrun.NamespaceGone && !isTransient(answer)
}
