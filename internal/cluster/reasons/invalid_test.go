package reasons

import (
	"errors"
	"fmt"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func TestOfError_InvalidValueNamesItsField(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ kind, field, want string }{
		{"Service", "spec.ports[0].nodePort", "spec.clientService.nodePort"},
		{"Service", "spec.LoadBalancerSourceRanges[0]", "spec.clientService.loadBalancerSourceRanges"},
		{"Service", "metadata.labels", "that label in spec.clientService or spec.inheritedMetadata"},
		{"NetworkPolicy", "spec.ingress[1].from[0].ipBlock.cidr", "that ipBlock in spec.networkPolicy"},
		{"Pod", "spec.tolerations[0].operator", "that value in spec.podTemplate.spec.tolerations"},
		{"ConfigMap", "metadata.annotations", "that annotation in spec.inheritedMetadata"},
		{"Pod", "spec.volumes[2].name", "the setting that spec.volumes[2].name of the Pod comes from"},
	} {
		invalid := apierrors.NewInvalid(schema.GroupKind{Kind: tt.kind}, "demo",
			field.ErrorList{field.Invalid(field.NewPath(tt.field), "x", "is wrong")})
		p := OfError(errors.Join(fmt.Errorf("create it: %w", invalid)))
		// Callers tell an unclassified failure by its cause, which also has the grace period.
		if p.Cause != Failed || p.Advice() != CorrectValue.With(tt.want) {
			t.Errorf("%s %s: got %s and %q, want ActionFailed and %s", tt.kind, tt.field, p.Reason, p.Advice(), tt.want)
		}
	}
}
