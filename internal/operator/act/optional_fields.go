package act

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/dryrun"
	"github.com/quorate/quorate/internal/operator/steps"
)

// A cluster works without these fields, and not every Kubernetes accepts them. So a refusal is a notice and no failure.
const (
	trafficDistributionField = "spec.clientService.trafficDistribution"
	attributesClassField     = "spec.storage.volumeAttributesClassName"
)

// unansweredRetry is the first delay after an error that is no refusal, such as a timeout.
const unansweredRetry = 10 * time.Second

// errDropped means that the API server has accepted a write, and stored the object without the requested value.
var errDropped = errors.New("the field was dropped")

// applyService applies a Service. The client Service gets the spec's trafficDistribution, unless Kubernetes refuses the
// Service with that field and accepts it without.
func applyService(ctx context.Context, w *writer, svc *corev1.Service) error {
	distributed := network.DistributeTraffic(svc, w.cluster)
	if distributed == nil {
		return w.apply(ctx, svc)
	}
	refusedBefore, due := w.reconciler.Wants(trafficDistributionField)
	if !due {
		return w.apply(ctx, svc)
	}
	err := w.apply(ctx, distributed)
	if err == nil {
		w.reconciler.Accepted(trafficDistributionField)
		return nil
	}
	// An outage must neither take an accepted value off the Service, nor make a mere retry count as a failure.
	_, outdated := RetryDelayIfTransient(err)
	if outdated || (dryrun.Classify(err) != dryrun.Refused && !refusedBefore) {
		return err
	}
	if err := w.apply(ctx, svc); err != nil {
		return err
	}
	notice := reasons.TrafficDistributionRefused.With(describeRefusal(err))
	w.reconciler.Refused(trafficDistributionField, notice, refusedRetry)
	return nil
}

// modifyVolumes sets the VolumeAttributesClass of the PVCs. One rejection does not block the others. It returns only
// errors that ask for another observation, because any other would keep the cluster from being Ready.
func modifyVolumes(ctx context.Context, w *writer, _ *state.Cluster, s steps.ModifyVolumes) error {
	if _, due := w.reconciler.Wants(attributesClassField); !due {
		return nil
	}
	var failed, outdated error
	for _, target := range s.PVCs {
		err := setAttributesClass(ctx, w, target, s.Class)
		if _, later := RetryDelayIfTransient(err); later {
			outdated = err
		} else if failed == nil {
			failed = err
		}
	}
	switch answer := dryrun.Classify(failed); {
	case failed == nil && outdated == nil:
		w.reconciler.Accepted(attributesClassField)
	case failed == nil:
		return outdated
	case errors.Is(failed, errDropped):
		w.reconciler.Refused(attributesClassField, reasons.VolumeAttributesDropped.Problem(), refusedRetry)
	case answer == dryrun.Refused, answer == dryrun.OverQuota:
		notice := reasons.VolumeAttributesRefused.With(describeRefusal(failed))
		w.reconciler.Refused(attributesClassField, notice, refusedRetry)
	default:
		notice := reasons.VolumeAttributesRefused.With(describeRefusal(failed)).Then("It tries again")
		w.reconciler.Refused(attributesClassField, notice, unansweredRetry)
	}
	return nil
}

// setAttributesClass gives way to anyone who keeps setting another class, because each change may modify the disk.
func setAttributesClass(ctx context.Context, w *writer, target steps.PVC, class string) error {
	pvc := &corev1.PersistentVolumeClaim{}
	if err := w.Get(ctx, clientKey(w.cluster.Namespace, target.Name), pvc); err != nil {
		return fmt.Errorf("read PVC %s: %w", target.Name, err)
	}
	if pvc.UID != target.UID {
		return fmt.Errorf("PVC %s was recreated: %w", target.Name, errChanged)
	}
	want := func(seen client.Object) client.Object {
		wanted, _ := seen.DeepCopyObject().(*corev1.PersistentVolumeClaim)
		wanted.Spec.VolumeAttributesClassName = new(class)
		return wanted
	}
	_, err := w.reconciler.Change(pvc, want, func(live, wanted client.Object) error {
		err := w.optimisticWriteFunc(ctx)(live, wanted)
		// Without the feature gate, the API server removes the field before it validates the PVC
		// (pkg/api/persistentvolumeclaim, DropDisabledFields).
		if stored, _ := wanted.(*corev1.PersistentVolumeClaim); err == nil &&
			ptr.Deref(stored.Spec.VolumeAttributesClassName, "") != class {
			return errDropped
		}
		return err
	})
	return err
}
