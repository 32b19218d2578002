package act

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// withoutBudgets is a stale cache that has not seen any PDB.
type withoutBudgets struct{ client.Client }

func (c withoutBudgets) Get(ctx context.Context, key client.ObjectKey, into client.Object, o ...client.GetOption) error {
	if _, ok := into.(*policyv1.PodDisruptionBudget); ok {
		return apierrors.NewNotFound(schema.GroupResource{Resource: "poddisruptionbudgets"}, key.Name)
	}
	return c.Client.Get(ctx, key, into, o...)
}

func TestApplyPDB_NotLoweredWhileMissingFromCache(t *testing.T) {
	w := memberWorld(t)
	w.create(network.PDB(w.kept.Cluster, 3))
	w.operator.Client = withoutBudgets{w.api}
	w.unchanged(w.do(w.observe(), steps.ApplyDisruptionBudget{MinAvailable: 2}), observeAgain)
}

func TestApplyPDB_RestoresLabel(t *testing.T) {
	w := memberWorld(t)
	budget := network.PDB(w.kept.Cluster, 3)
	budget.Labels = nil
	w.create(budget)
	w.operator.Client = withoutBudgets{w.api}
	if err := w.do(w.observe(), steps.ApplyDisruptionBudget{MinAvailable: 2}); err != nil {
		t.Fatal(err)
	}
	var got policyv1.PodDisruptionBudget
	if err := w.api.Get(t.Context(), client.ObjectKeyFromObject(budget), &got); err != nil {
		t.Fatal(err)
	}
	if got.Labels[metadata.LabelCluster] != "demo" || got.Spec.MinAvailable.IntValue() != 2 {
		t.Errorf("the PDB has the labels %v and minAvailable %s", got.Labels, got.Spec.MinAvailable)
	}
}

// The EtcdCluster was deleted without its dependents and then recreated. An owner reference to the deleted one would
// get them garbage collected.
func TestOwners_OrphansNotAdoptedByDeletedCluster(t *testing.T) {
	orphaned := func(o client.Object) client.Object {
		if o.GetName() == "demo" {
			o.SetUID("uid-successor")
		} else {
			o.SetOwnerReferences(nil)
		}
		return o
	}
	budget := network.PDB(managed(t).Cluster, 3)
	budget.OwnerReferences = nil
	for name, step := range map[string]steps.Step{
		"a certificate": steps.PublishCertificate{Name: state.PeerCertificate, Renew: true},
		"a CA":          steps.SetAuthority{Side: state.PeerSide, Change: steps.BeginRotation},
		"a PDB":         steps.ApplyDisruptionBudget{MinAvailable: 3},
	} {
		t.Run(name, func(t *testing.T) {
			kept := managed(t)
			kept.Cluster.Spec.Storage.ReclaimPolicy = new(v1alpha1.ReclaimDelete)
			latch := records.Latch(kept.Cluster, records.NewLatch(kept.Cluster, 1, "token-1", 3, statetest.Version))
			latch.OwnerReferences = nil
			w := newWorld(t, kept, orphaned).create(budget.DeepCopy(), latch)
			w.unchanged(w.do(w.observe(), step), observeAgain)
		})
	}
}

func TestFormLatch_SetsNoOwner(t *testing.T) {
	kept := managed(t)
	kept.Cluster.Spec.Storage.ReclaimPolicy = new(v1alpha1.ReclaimDelete)
	latch := records.Latch(kept.Cluster, records.NewLatch(kept.Cluster, 1, "token-1", 3, statetest.Version))
	latch.OwnerReferences = nil
	w := newWorld(t, kept).create(latch)
	if err := w.do(w.observe(), steps.FormLatch{}); err != nil {
		t.Fatal(err)
	}
	if c := w.observe(); !c.Latch.Formed || c.Latch.Owner != "" {
		t.Errorf("the latch is formed: %t, and belongs to %q; want no owner before its EtcdCluster is known to exist",
			c.Latch.Formed, c.Latch.Owner)
	}
}

// asBefore is a cache that shows none of the operator's writes yet.
type asBefore struct {
	client.Client
	claim *corev1.PersistentVolumeClaim
	latch *corev1.ConfigMap
}

func (c asBefore) Get(ctx context.Context, key client.ObjectKey, into client.Object, o ...client.GetOption) error {
	switch into := into.(type) {
	case *corev1.PersistentVolumeClaim:
		c.claim.DeepCopyInto(into)
	case *corev1.ConfigMap:
		c.latch.DeepCopyInto(into)
	default:
		return c.Client.Get(ctx, key, into, o...)
	}
	return nil
}

// Nothing stops a user from deleting the EtcdCluster, and keeping its data, in the middle of the step.
func TestApplyOwners_ClusterDeletedMeanwhile(t *testing.T) {
	for _, write := range []int{1, 2} {
		t.Run(fmt.Sprintf("just before write %d", write), func(t *testing.T) {
			kept := managed(t)
			kept.Cluster.Spec.Storage.ReclaimPolicy = new(v1alpha1.ReclaimDelete)
			l := records.NewLatch(kept.Cluster, 1, "token-1", 3, statetest.Version)
			pvc, latch := member.Volume(kept.Cluster, records.LatchMembers(kept.Cluster, l)[0]), records.Latch(kept.Cluster, l)
			pvc.OwnerReferences, latch.OwnerReferences = nil, nil
			w := newWorld(t, kept).create(pvc, latch)
			w.operator.Client = asBefore{w.api, pvc.DeepCopy(), latch.DeepCopy()}
			c := w.observe()
			w.api.Before = func(ctx context.Context, behind client.WithWatch, _ string, _ client.Object) error {
				switch write--; write {
				case 0:
					return behind.Delete(ctx, kept.Cluster.DeepCopy())
				case -1:
					return errors.New("somebody else has just changed it")
				}
				return nil
			}
			observeAgain.check(t, w.do(c, steps.ApplyOwners{Owned: true}))
			for _, o := range []client.Object{pvc, latch} {
				if err := w.api.Get(t.Context(), client.ObjectKeyFromObject(o), o); err != nil {
					t.Fatal(err)
				}
				if owners := o.GetOwnerReferences(); len(owners) > 0 {
					t.Errorf("%s is owned by %v, and would be garbage collected", o.GetName(), owners)
				}
			}
		})
	}
}

// stale is a cache that holds an old version of the PDB.
type stale struct {
	client.Client
	budget *policyv1.PodDisruptionBudget
}

func (c stale) Get(ctx context.Context, key client.ObjectKey, into client.Object, o ...client.GetOption) error {
	if budget, ok := into.(*policyv1.PodDisruptionBudget); ok {
		c.budget.DeepCopyInto(budget)
		return nil
	}
	return c.Client.Get(ctx, key, into, o...)
}

func TestApplyPDB_StaleCacheDoesNotLowerIt(t *testing.T) {
	w := memberWorld(t)
	w.create(network.PDB(w.kept.Cluster, 2))
	var before policyv1.PodDisruptionBudget
	key := client.ObjectKey{Namespace: "shop", Name: metadata.PDBName("demo")}
	if err := w.api.Get(t.Context(), key, &before); err != nil {
		t.Fatal(err)
	}
	if err := w.do(w.observe(), steps.ApplyDisruptionBudget{MinAvailable: 4}); err != nil {
		t.Fatal(err)
	}
	w.operator.Client = stale{w.api, &before}
	observeAgain.check(t, w.do(w.observe(), steps.ApplyDisruptionBudget{MinAvailable: 3}))
	var after policyv1.PodDisruptionBudget
	if err := w.api.Get(t.Context(), key, &after); err != nil || after.Spec.MinAvailable.IntValue() != 4 {
		t.Errorf("minAvailable is %v (%v), want the raised value", after.Spec.MinAvailable, err)
	}
}

func TestApplyServices_TerminatingServiceHidesNoConflict(t *testing.T) {
	w := memberWorld(t)
	going, foreign := network.ClientService(w.kept.Cluster), network.PeerService(w.kept.Cluster)
	going.Finalizers, foreign.OwnerReferences, foreign.Labels = []string{"example.com/hold"}, nil, nil
	w.create(going, foreign)
	if err := w.api.Delete(t.Context(), going); err != nil {
		t.Fatal(err)
	}
	err := w.do(w.observe(), steps.ApplyServices{Clients: true})
	conflict.check(t, err)
	if waits, is := errors.AsType[*RefusedError](err); is {
		t.Errorf("only this is reported: %v", waits)
	}
}

// With Local, members see client addresses behind a load balancer, so a NetworkPolicy can match them.
func TestApplyServices_KeepsUserTrafficPolicy(t *testing.T) {
	w := memberWorld(t)
	svc := network.ClientService(w.kept.Cluster)
	svc.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyLocal
	svc.Spec.Ports[0].Port++ // which is repaired
	w.create(svc)
	for range 2 { // the first round adds the wanted port, and the second removes the other
		if err := w.do(w.observe(), steps.ApplyServices{Clients: true}); err != nil {
			t.Fatal(err)
		}
	}
	got := &corev1.Service{}
	if err := w.api.Get(t.Context(), client.ObjectKeyFromObject(svc), got); err != nil {
		t.Fatal(err)
	}
	policy, port := got.Spec.ExternalTrafficPolicy, got.Spec.Ports[0].Port
	if policy != corev1.ServiceExternalTrafficPolicyLocal || port != metadata.ClientPort {
		t.Errorf("the Service has the policy %q and the port %d", policy, port)
	}
}

func TestAdopt_ClusterDeletedMeanwhile(t *testing.T) {
	w := memberWorld(t)
	pod := &corev1.Pod{}
	if err := w.api.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "demo-0"}, pod); err != nil {
		t.Fatal(err)
	}
	pod.OwnerReferences = nil
	if err := w.api.Update(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	c := w.observe()
	deleted := false
	w.api.Before = func(ctx context.Context, behind client.WithWatch, _ string, _ client.Object) error {
		if deleted {
			return nil
		}
		deleted = true
		return behind.Delete(ctx, w.kept.Cluster.DeepCopy())
	}
	observeAgain.check(t, w.do(c, steps.Adopt{Member: "demo-0", PodUID: pod.UID}))
	if err := w.api.Get(t.Context(), client.ObjectKeyFromObject(pod), pod); err != nil {
		t.Fatal(err)
	}
	if owners := pod.GetOwnerReferences(); len(owners) > 0 || !deleted {
		t.Errorf("the Pod is owned by %v, and would be garbage collected with its data", owners)
	}
}
