package observe

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestReadArchives_OwnArchives(t *testing.T) {
	t.Parallel()
	c, scheme := statetest.Formed(3).Build(), runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	archive := func(name, cluster string) *v1alpha1.EtcdArchive {
		return &v1alpha1.EtcdArchive{
			Namespace: c.Object.Namespace, Name: name,
			Spec: v1alpha1.EtcdArchiveSpec{ClusterName: cluster},
		}
	}
	deleted := archive("deleted", c.Object.Name)
	deleted.DeletionTimestamp, deleted.Finalizers = new(metav1.Now()), []string{metav1.FinalizerDeleteDependents}
	o := Observer{Archives: fake.NewClientBuilder().WithScheme(scheme).
		WithObjects(deleted, archive("own", c.Object.Name), archive("foreign", "other")).Build()}
	if err := o.readArchives(t.Context(), c); err != nil || !slices.Equal(c.OwnArchives, []string{"own"}) {
		t.Errorf("got %v and the error %v, want only the archive that stays", c.OwnArchives, err)
	}
}
