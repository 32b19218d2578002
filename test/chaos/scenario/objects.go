package scenario

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
)

// named gives an object the name and the namespace that all objects of a scenario have.
func (s *scenario) named(obj client.Object) client.Object {
	obj.SetNamespace(s.Namespace)
	obj.SetName(cluster.Name)
	return obj
}

// create makes an object with a spec in JSON.
func (s *scenario) create(ctx context.Context, obj client.Object, spec string) error {
	decoder := json.NewDecoder(strings.NewReader(`{"spec": ` + spec + `}`))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(obj); err != nil {
		return err
	}
	return client.IgnoreAlreadyExists(s.Client.Create(ctx, s.named(obj)))
}

// edit merges JSON into the spec of the EtcdCluster.
func edit(spec string) action {
	return func(s *scenario, ctx context.Context) error { return s.patch(ctx, `{"spec": `+spec+`}`) }
}

func (s *scenario) patch(ctx context.Context, patch string) error {
	return s.Client.Patch(ctx, s.named(&v1alpha1.EtcdCluster{}), client.RawPatch(types.MergePatchType, []byte(patch)),
		client.FieldValidation(metav1.FieldValidationStrict))
}

func requireTrue(conditions []metav1.Condition, condition string) error {
	if !meta.IsStatusConditionTrue(conditions, condition) {
		return fmt.Errorf("%s is not True: %v", condition, meta.FindStatusCondition(conditions, condition))
	}
	return nil
}
