package takeover

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// reordered is an API server at which another write has moved the command's entry to the front.
type reordered struct {
	client.WithWatch
	removed bool
}

func (*reordered) Get(_ context.Context, _ client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	obj.SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: adoptManager}, {Manager: "quorate"}})
	return nil
}

func (r *reordered) Patch(_ context.Context, obj client.Object, patch client.Patch, _ ...client.PatchOption) error {
	data, err := patch.Data(obj)
	if err != nil {
		return fmt.Errorf("read the patch: %w", err)
	}
	if r.removed = strings.Contains(string(data), "managedFields/0"); !r.removed {
		return apierrors.NewInvalid(schema.GroupKind{}, obj.GetName(), nil)
	}
	return nil
}

func TestAdopt_DisownsAfterAnotherWrite(t *testing.T) {
	t.Parallel()
	server, stale := &reordered{}, &corev1.Service{}
	stale.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "quorate"}, {Manager: adoptManager}}
	a := &adopter{Plugin: &cli.Plugin{Source: &gather.Reader{Client: server}}}
	if err := a.disown(t.Context(), stale); err != nil || !server.removed {
		t.Errorf("the entry is removed: %t, with the error %v", server.removed, err)
	}
}
