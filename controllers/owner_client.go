package controllers

import (
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// ownerRefFallbackClient lets the first clusters after an installation start without delay. With the admission plugin
// OwnerReferencesPermissionEnforcement, the API server may not know a new CRD's kind for up to 30 s (k8s.io/apiserver
// pkg/server/options/admission.go resets the plugin's REST mapper), and rejects owner references with
// blockOwnerDeletion. Without that flag the plugin has nothing to look up. The only cost is that `kubectl delete
// --cascade=foreground` does not wait for these objects.
type ownerRefFallbackClient struct{ client.Client }

// Create implements client.Client.
func (c ownerRefFallbackClient) Create(ctx context.Context, obj client.Object, opts ...client.CreateOption) error {
	return retryWithoutBlockOwnerDeletion(obj, func() error { return c.Client.Create(ctx, obj, opts...) })
}

// Patch implements client.Client.
func (c ownerRefFallbackClient) Patch(
	ctx context.Context, obj client.Object, patch client.Patch, opts ...client.PatchOption,
) error {
	return retryWithoutBlockOwnerDeletion(obj, func() error { return c.Client.Patch(ctx, obj, patch, opts...) })
}

// retryWithoutBlockOwnerDeletion retries the write without blockOwnerDeletion if the API server does not know the
// owner's kind yet.
func retryWithoutBlockOwnerDeletion(obj any, write func() error) error {
	err := write()
	owned, is := obj.(interface {
		GetOwnerReferences() []metav1.OwnerReference
		SetOwnerReferences([]metav1.OwnerReference)
	})
	if !is || !apierrors.IsForbidden(err) ||
		!strings.Contains(err.Error(), "cannot find RESTMapping for APIVersion "+v1alpha1.GroupVersion.String()) {
		return err
	}
	owners := slices.Clone(owned.GetOwnerReferences())
	for i := range owners {
		owners[i].BlockOwnerDeletion = nil
	}
	owned.SetOwnerReferences(owners)
	return write()
}
