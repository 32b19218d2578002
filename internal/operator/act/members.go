package act

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/owned"
	"github.com/quorate/quorate/internal/operator/steps"
)

func clientKey(namespace, name string) client.ObjectKey {
	return client.ObjectKey{Namespace: namespace, Name: name}
}

// startMembers creates volumes and Pods. A member that never had a volume (or Pod, when ephemeral) is first recorded as
// launched in the latch, the ConfigMap with the cluster's identity. From then on, a missing volume means lost data.
func startMembers(ctx context.Context, w *writer, c *state.Cluster, s steps.StartMembers) error {
	latch, err := recordLaunchedMembers(ctx, w, c, neverStartedMemberIDs(s.Members))
	if err != nil {
		return err
	}
	nothing, err := startEachMember(ctx, w, s.Members)
	return errors.Join(err, unrecordLaunchedMembers(ctx, w, latch, nothing))
}

// neverStartedMemberIDs are the IDs of members that never had a volume (or Pod, when ephemeral).
func neverStartedMemberIDs(launches []steps.Launch) []uint64 {
	var ids []uint64
	for _, l := range launches {
		if l.First {
			ids = append(ids, l.Incarnation.MemberID)
		}
	}
	return ids
}

// startEachMember starts the members in sequence. It returns the IDs of the new members for which certainly nothing was
// created. A failure does not block the others, unless it was slow: they would wait for the same unresponsive webhook.
func startEachMember(ctx context.Context, w *writer, launches []steps.Launch) (nothing []uint64, err error) {
	var errs []error
	silent := false
	for i, l := range launches {
		if silent || ctx.Err() != nil {
			return append(nothing, neverStartedMemberIDs(launches[i:])...), errors.Join(append(errs, ctx.Err())...)
		}
		began := w.expect.now()
		created, err := startMember(ctx, w, l)
		errs = append(errs, err)
		silent = w.failedSlowly(began, err)
		if l.First && !created && isDefiniteRejection(err) {
			nothing = append(nothing, l.Incarnation.MemberID)
		}
	}
	return nothing, errors.Join(errs...)
}

// recordLaunchedMembers adds the IDs to the latch ConfigMap's list of members that have been given a volume (or Pod,
// when ephemeral). It drops the IDs of members that no longer exist, and returns the updated latch.
func recordLaunchedMembers(ctx context.Context, w *writer, c *state.Cluster, ids []uint64) (*state.Latch, error) {
	if c.Latch == nil {
		return nil, fmt.Errorf("the latch ConfigMap no longer exists: %w", errChanged)
	}
	latch := *c.Latch
	if len(ids) == 0 {
		return &latch, nil
	}
	latch.Launched = slices.DeleteFunc(slices.Clone(latch.Launched), func(id uint64) bool {
		return !c.HasTraceOfMember(id)
	})
	latch.Launched = append(latch.Launched, ids...)
	cm := records.Latch(w.cluster, latch)
	ctx, cancel := withDetachedWriteTimeout(ctx)
	defer cancel()
	if err := w.update(ctx, cm); err != nil {
		return nil, err
	}
	latch.ResourceVersion = cm.ResourceVersion
	return &latch, nil
}

// unrecordLaunchedMembers removes from the latch ConfigMap's list of launched members the IDs for which the API server
// certainly created nothing. It does so even when the time for the reconcile is over, because an ID on record without
// data counts as lost data.
func unrecordLaunchedMembers(ctx context.Context, w *writer, latch *state.Latch, ids []uint64) error {
	if len(ids) == 0 {
		return nil
	}
	ctx, cancel := withDetachedWriteTimeout(ctx)
	defer cancel()
	latch.Launched = withoutIDs(latch.Launched, ids)
	return w.update(ctx, records.Latch(w.cluster, *latch))
}

// isDefiniteRejection reports whether the API server certainly created nothing: because of a quota, a policy, an
// invalid object, a name that is taken, too many requests, or a webhook that could not be reached (admission comes
// before storage).
func isDefiniteRejection(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) ||
		apierrors.IsTooManyRequests(err) || errors.Is(err, ErrConflict) || isWebhookUnreachable(err)
}

// isWebhookUnreachable reports whether a request failed because an admission webhook could not be called. The API
// server then stores nothing.
func isWebhookUnreachable(err error) bool {
	return apierrors.IsInternalError(err) && strings.Contains(err.Error(), "failed calling webhook")
}

// startMember creates the PVC if the member never had one, records the version that is about to run on it, and creates
// the Pod. The names are fixed for each member ID, so nothing is ever created twice. It reports whether something that
// holds data was, or may have been, created. Once begun, it is not cut short.
func startMember(ctx context.Context, w *writer, l steps.Launch) (created bool, err error) {
	ctx, cancel := withDetachedWriteTimeout(ctx)
	defer cancel()
	switch {
	case l.Volume == "":
	case l.First:
		volume := member.Volume(member.WithTemplate(w.cluster, l.Start.Template), l.Incarnation)
		if err := createWithRetry(ctx, w, volume); err != nil {
			return false, explainAlreadyExists(ctx, w, err, &corev1.PersistentVolumeClaim{}, l.Volume)
		}
		created = true
		if l.Start.CheckOnlyClassless && ptr.Deref(volume.Spec.StorageClassName, "") != "" {
			l.Start.VolumeCheckImage = ""
		}
	default:
		if err := checkVolumeUsable(ctx, w, l); err != nil {
			return true, err
		}
		pvc := &corev1.PersistentVolumeClaim{}
		pvc.Namespace, pvc.Name = w.cluster.Namespace, l.Volume
		err := w.change(ctx, pvc, l.VolumeUID, func() { member.RecordVersion(pvc, l.Incarnation.Version) })
		if err != nil {
			return true, err
		}
	}
	if err := w.create(ctx, buildMemberPod(w.cluster, l)); err != nil {
		err = explainAlreadyExists(ctx, w, err, &corev1.Pod{}, metadata.MemberName(w.cluster.Name, l.Incarnation.Slot))
		markVolumeUnusedIfPodRejected(ctx, w, l, err)
		return created, err
	}
	return true, nil
}

// markVolumeUnusedIfPodRejected marks the PVC of an initial member as never used, if its Pod was certainly not created.
// A policy may reject the image, and the user may then choose another minor version of etcd. Without the mark, the
// operator would hold that version back.
func markVolumeUnusedIfPodRejected(ctx context.Context, w *writer, l steps.Launch, failure error) {
	if !isDefiniteRejection(failure) || l.Volume == "" || l.Start.Existing || (!l.First && !l.Unused) {
		return
	}
	if err := changeVolume(ctx, w.uncached(), l.Volume, member.RecordUnused); err != nil {
		log.FromContext(ctx).V(1).Info("Cannot record that the volume is unused", "pvc", l.Volume, "cause", err.Error())
	}
}

// createWithRetry creates the object, and repeats the request once if it got no response. If the request never arrived,
// the missing object would count as lost data. The first error is kept, because that request may still take effect.
func createWithRetry(ctx context.Context, w *writer, obj client.Object) error {
	began := w.expect.now()
	err := w.create(ctx, obj)
	if err != nil && !errors.As(err, new(apierrors.APIStatus)) && !w.failedSlowly(began, err) &&
		w.create(ctx, obj) == nil {
		return nil
	}
	return err
}

// buildMemberPod returns the Pod to create for a member's launch.
func buildMemberPod(c *v1alpha1.EtcdCluster, l steps.Launch) *corev1.Pod {
	pod := member.Pod(c, l.Incarnation, l.Start)
	if l.First || l.Unused {
		member.MarkUnused(pod)
	}
	return pod
}

// checkVolumeUsable returns an error unless a member may start on the PVC. The PVC is read live, because the cache may
// predate the removal of its member, and a removed member's volume (a retired volume) is never started. (If the member
// is removed right after this check, raft still rejects the member.) The PVC must also belong to the etcd cluster that
// the latch ConfigMap identifies: after a recovery, members of the lost cluster must not start alongside the new one,
// and their PVCs are retired only a moment later.
func checkVolumeUsable(ctx context.Context, w *writer, l steps.Launch) error {
	pvc, latch, err := readPVCAndBootstrapRecord(ctx, w, l.Volume)
	if err != nil {
		return err
	}
	v, err := member.ParseVolume(w.cluster.Name, pvc)
	if err != nil {
		return fmt.Errorf("read the annotations of the PVC: %w", err)
	}
	if v.UID != l.VolumeUID || v.Retired || v.Terminating || v.IsReboundToOtherPV() {
		return fmt.Errorf("PVC %s: %w", l.Volume, errChanged)
	}
	if metadata.SecureURL(v.PeerURL) && metadata.PlainURL(l.Incarnation.PeerURL) {
		return fmt.Errorf("the peer URL that PVC %s records: %w", l.Volume, errChanged)
	}
	if state.BaseToken(latch.Token) != state.BaseToken(v.Token) {
		return fmt.Errorf("PVC %s belongs to a cluster that was replaced: %w", v.Name, errChanged)
	}
	return nil
}

// readPVCAndBootstrapRecord reads the PVC and the latch ConfigMap from the API server. The requests run in parallel,
// because the API server is busy right after a Pod has stopped.
func readPVCAndBootstrapRecord(
	ctx context.Context, w *writer, volume string,
) (*corev1.PersistentVolumeClaim, state.Latch, error) {
	var pvc corev1.PersistentVolumeClaim
	var cm corev1.ConfigMap
	var pvcErr, latchErr error
	var reads sync.WaitGroup
	reads.Go(func() { pvcErr = w.live.Get(ctx, clientKey(w.cluster.Namespace, volume), &pvc) })
	reads.Go(func() {
		latchErr = w.live.Get(ctx, clientKey(w.cluster.Namespace, metadata.LatchName(w.cluster.Name)), &cm)
	})
	reads.Wait()
	if pvcErr != nil {
		return nil, state.Latch{}, fmt.Errorf("read PVC %s: %w", volume, pvcErr)
	}
	if latchErr != nil {
		return nil, state.Latch{}, fmt.Errorf("read the latch ConfigMap: %w", latchErr)
	}
	latch, err := records.ParseLatch(&cm)
	if err != nil {
		return nil, state.Latch{}, fmt.Errorf("parse the latch ConfigMap: %w", err)
	}
	return &pvc, latch, nil
}

// explainAlreadyExists turns AlreadyExists into ErrConflict when the object that exists is not the cluster's.
func explainAlreadyExists(ctx context.Context, w *writer, err error, seen client.Object, name string) error {
	if !apierrors.IsAlreadyExists(err) {
		return err
	}
	if liveErr := w.live.Get(ctx, clientKey(w.cluster.Namespace, name), seen); liveErr != nil {
		return fmt.Errorf("read %s: %w", name, liveErr)
	}
	if seen.GetLabels()[metadata.LabelCluster] != w.cluster.Name {
		return conflictError(fmt.Sprintf("%s %s is missing the label %s=%s: restore it if the object belongs to this "+
			"cluster, otherwise delete or rename it", owned.KindOf(seen), name, metadata.LabelCluster, w.cluster.Name))
	}
	return err
}

// deletePod deletes exactly the Pod that was observed live, in the state in which it was observed.
func deletePod(ctx context.Context, w *writer, c *state.Cluster, s steps.DeletePod) error {
	pod := &corev1.Pod{}
	pod.Namespace, pod.Name = c.Object.Namespace, s.Name
	pod.UID = s.UID
	pod.ResourceVersion = observedPodResourceVersion(c, s.UID)
	if s.Volume != "" {
		err := changeVolume(ctx, w, s.Volume, func(v *corev1.PersistentVolumeClaim) { member.RecordVersion(v, s.Version) })
		if err != nil {
			return err
		}
	}
	if s.Record != (steps.RestartRecord{}) {
		if err := recordRestart(ctx, w, c.Now, s); err != nil {
			return err
		}
	}
	if s.Force {
		return w.remove(ctx, pod, client.GracePeriodSeconds(0))
	}
	if s.ShortGrace {
		return w.remove(ctx, pod, client.GracePeriodSeconds(1)) // the least that still waits for the kubelet
	}
	if err := w.remove(ctx, pod); err != nil || s.Unused == "" {
		return err
	}
	return changeVolume(ctx, w, s.Unused, member.RecordUnused) // only now, because the Pod could still have started
}

func observedPodResourceVersion(c *state.Cluster, uid types.UID) string {
	for _, p := range c.Leftovers.Pods {
		if p.UID == uid {
			return p.ResourceVersion
		}
	}
	for _, m := range c.Members {
		if m.Pod != nil && m.Pod.UID == uid {
			return m.Pod.ResourceVersion
		}
	}
	return ""
}

// deleteVolume deletes exactly the PVC, no longer used by any member, that was observed live, in the state in which it
// was observed.
func deleteVolume(ctx context.Context, w *writer, c *state.Cluster, s steps.DeleteVolume) error {
	candidates := slices.Clone(c.Leftovers.Volumes)
	for _, r := range c.Reseeds {
		if r.Volume != nil && (r == c.ActiveReseed() || c.IsReseedAbandoned(r)) {
			candidates = append(candidates, *r.Volume) // it holds a copy on which no member has run
		}
	}
	if r := c.Takeover(); c.IsTakeoverCanceled(r) && r.Volume != nil {
		candidates = append(candidates, *r.Volume)
	}
	for _, v := range candidates {
		if v.UID == s.UID {
			pvc := &corev1.PersistentVolumeClaim{}
			pvc.Namespace, pvc.Name = c.Object.Namespace, v.Name
			pvc.UID = v.UID
			pvc.ResourceVersion = v.ResourceVersion
			return w.remove(ctx, pvc)
		}
	}
	return fmt.Errorf("PVC %s: %w", s.Name, errChanged)
}
