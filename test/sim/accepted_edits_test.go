package sim

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// The admission policy permits a deletion as soon as the record is gone.
func TestRetain_RecordOutlastsOwnerReferences(t *testing.T) {
	reclaim := func(p v1alpha1.ReclaimPolicy) specEdit {
		return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.ReclaimPolicy = &p }
	}
	w := atRestWith(t, 3, reclaim(v1alpha1.ReclaimDelete))
	w.always(func() {
		owned := slices.ContainsFunc(view[*corev1.PersistentVolumeClaim](w.store),
			func(pvc *corev1.PersistentVolumeClaim) bool { return len(pvc.OwnerReferences) > 0 })
		if owned && w.cluster().Status.ReclaimPolicy == nil {
			t.Fatal("the status permits a deletion that would take a PVC with it")
		}
	})
	w.platform()
	w.edit(reclaim(v1alpha1.ReclaimRetain))
	w.rest()
	if policy := w.cluster().Status.ReclaimPolicy; policy != nil {
		t.Errorf("the cluster is Ready, but status.reclaimPolicy is still %s", *policy)
	}
}

func TestBootstrap_CorrectedMinorAfterRefusedImage(t *testing.T) {
	w := emptyWorld(t, 3)
	w.obstacles.admission = func(obj client.Object) error {
		if pod, is := obj.(*corev1.Pod); is && strings.Contains(pod.Spec.Containers[0].Image, "3.7.") {
			return apierrors.NewForbidden(refOf(pod).resource(), pod.Name,
				errors.New(`admission webhook "images.example" denied the request: this image is not approved`))
		}
		return nil
	}
	w.apply(3, release("3.7.3"))
	w.steps(20)
	w.edit(release("3.6.16"))
	w.restsOn("3.6.16")
}

func TestBootstrap_CorrectedMinorAfterAnotherEdit(t *testing.T) {
	w := emptyWorld(t, 3)
	w.cannotRun("ErrImageNeverPull", "the image is not present", func(pod *corev1.Pod) bool {
		return strings.Contains(pod.Spec.Containers[0].Image, "3.7.")
	})
	w.apply(3, release("3.7.50"))
	w.steps(20)
	w.edit(release("3.7.51"))
	w.steps(30)
	w.edit(release("3.6.16"))
	w.restsOn("3.6.16")
}
