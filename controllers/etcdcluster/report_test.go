package etcdcluster

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// eventKeys counts events by type, action and reason. The recorder merges an object's events that share these.
type eventKeys map[string]int

func (k eventKeys) Eventf(_, _ runtime.Object, kind, reason, action, _ string, _ ...any) {
	k[kind+" "+action+" "+reason]++
}

func TestEvents_OfOneReconcileHaveDistinctKeys(t *testing.T) {
	keys := eventKeys{}
	r := &Reconciler{Events: keys}
	c := statetest.Formed(3).TLS().Build()
	for condition, is := range map[string]metav1.ConditionStatus{
		v1alpha1.ConditionAvailable: "False", v1alpha1.ConditionDegraded: "False", v1alpha1.ConditionActionRequired: "True",
	} {
		was := &metav1.Condition{Type: condition, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonBootstrapping}
		r.emitConditionEvent(t.Context(), c.Object, was, metav1.Condition{
			Type: condition, Status: is, Reason: v1alpha1.ReasonActionFailed,
		})
	}
	var list []steps.Step
	for _, name := range state.CertificateNames() {
		list = append(list, steps.PublishCertificate{Name: name, Renew: true})
	}
	for _, side := range []state.Side{state.PeerSide, state.ClientSide} {
		list = append(list, steps.SetAuthority{Side: side, Change: steps.BeginRotation})
	}
	for _, s := range list {
		keys.Eventf(c.Object, nil, "Normal", eventReasonOf(s), eventActionOf(s), "")
	}
	if want := 3 + len(list); len(keys) != want {
		t.Errorf("%d different events, want %d:\n%v", len(keys), want, keys)
	}
}

// The status shows what the operator waits for. Events show what it just did.
func TestStatus_WriteIsDeferredAfterAStep(t *testing.T) {
	obj := statetest.Fresh().Build().Object.DeepCopy()
	obj.Namespace, obj.Name = "shop", "demo"
	o := newOperator(t, obj)
	told := func() bool {
		o.reconcile(1)
		var now v1alpha1.EtcdCluster
		if err := o.api.Get(t.Context(), client.ObjectKeyFromObject(obj), &now); err != nil {
			t.Fatal(err)
		}
		return len(now.Status.Conditions) > 0
	}
	if told() || len(o.api.Writes) == 0 {
		t.Errorf("want a first step without a status write, got the writes %v", o.api.Writes)
	}
	o.reconciler.Observer.Now = func() time.Time { return statetest.Now.Add(statusLag) }
	if !told() {
		t.Errorf("the status was not written, a second after the first step: %v", o.api.Writes)
	}
}
