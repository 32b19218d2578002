package etcdcluster

import (
	"context"
	"errors"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/internal/cluster/state/statetest"
)

func TestProtection_NotEnforcedIsReported(t *testing.T) {
	policy := &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: "renamed"}}
	binding := func(action admissionv1.ValidationAction) client.Object {
		return &admissionv1.ValidatingAdmissionPolicyBinding{
			ObjectMeta: metav1.ObjectMeta{Name: "renamed", Labels: map[string]string{"quorate.dev/policy": "deletion-protection"}},
			Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
				PolicyName: policy.Name, ValidationActions: []admissionv1.ValidationAction{action},
			},
		}
	}
	with := func(objects ...client.Object) client.Reader {
		return fake.NewClientBuilder().WithObjects(objects...).Build()
	}
	unreadable := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return errors.New("timeout")
		},
	}).Build()
	c := statetest.Formed(3).Build()
	var p deletionPolicyCheck
	if got := p.problems(t.Context(), with(), c); len(got) > 0 {
		t.Errorf("a cluster that does not ask for protection gets %v", got)
	}
	c.Object.Spec.DeletionProtection = new(true)
	for _, step := range []struct {
		name     string
		live     client.Reader
		reported bool
	}{
		{"nothing is installed", with(), true},
		{"an error changes nothing", unreadable, true},
		{"both are installed", with(policy, binding(admissionv1.Deny)), false},
		{"another error changes nothing", unreadable, false},
		{"no policy", with(binding(admissionv1.Deny)), true},
		{"a binding that only warns", with(policy, binding(admissionv1.Warn)), true},
	} {
		c.Now = c.Now.Add(protectionPoll)
		if got := p.problems(t.Context(), step.live, c); len(got) > 0 != step.reported {
			t.Errorf("%s: got %v, want reported to be %t", step.name, got, step.reported)
		}
	}
}
