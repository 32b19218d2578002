//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/framework"
)

// namespacedSuffix distinguishes the restricted operator from the shared one, in whose namespace it runs.
const namespacedSuffix = "-namespaced"

// namespacedOperator renders what "make deploy NAMESPACES=..." applies, with another name, and without what is there
// already: the CRDs and the operator's namespace.
func (w *world) namespacedOperator(namespaces ...string) []*unstructured.Unstructured {
	w.t.Helper()
	shared := w.operatorDeployment()
	const base = "bin/deploy-namespaced" // two directories below the root, as make requires
	overlay := base + namespacedSuffix
	w.t.Cleanup(func() {
		w.must(errors.Join(os.RemoveAll(filepath.Join(w.Root, base)), os.RemoveAll(filepath.Join(w.Root, overlay))))
	})
	_, err := w.Run(w.ctx, "make", "--no-print-directory", "manifests", "DEPLOY_DIR="+base,
		"NAMESPACES="+strings.Join(namespaces, ","), "IMG="+shared.Spec.Template.Spec.Containers[0].Image)
	w.must(err)
	w.must(os.MkdirAll(filepath.Join(w.Root, overlay), 0o755))
	w.must(os.WriteFile(filepath.Join(w.Root, overlay, "kustomization.yaml"), []byte(
		"resources: [../"+filepath.Base(base)+"]\nnameSuffix: "+namespacedSuffix+"\n"), 0o600))
	rendered, err := w.Run(w.ctx, w.Kubectl("kustomize", overlay)...)
	w.must(err)
	var objects []*unstructured.Unstructured
	for decoder := yaml.NewYAMLOrJSONDecoder(strings.NewReader(rendered), 4096); ; {
		object := &unstructured.Unstructured{}
		err := decoder.Decode(object)
		if errors.Is(err, io.EOF) {
			return objects
		}
		w.must(err)
		if kind := object.GetKind(); kind != "CustomResourceDefinition" && kind != "Namespace" {
			objects = append(objects, object)
		}
	}
}

// replaceOperator replaces the shared operator with another one until the test ends. Each starts without an existing
// Lease, as in a new installation.
func (w *world) replaceOperator(objects []*unstructured.Unstructured) {
	w.t.Helper()
	w.t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
		defer cancel()
		var errs []error
		for _, object := range objects {
			errs = append(errs, client.IgnoreNotFound(w.Client.Delete(ctx, object)))
		}
		errs = append(errs, w.awaitNoOperator(ctx), w.removeLease(ctx), w.StartOperator(ctx))
		if err := errors.Join(errs...); err != nil {
			w.t.Errorf("restart the shared operator: %v", err)
		}
	})
	w.must(w.ScaleOperator(w.ctx, 0))
	w.must(w.removeLease(w.ctx))
	for _, object := range objects {
		w.must(w.Client.Apply(w.ctx, client.ApplyConfigurationFromUnstructured(object), client.FieldOwner("e2e"),
			client.ForceOwnership))
	}
}

func (w *world) awaitNoOperator(ctx context.Context) error {
	return framework.Eventually(ctx, func(ctx context.Context) string {
		if pods, err := w.OperatorPods(ctx); err != nil || len(pods) > 0 {
			return fmt.Sprintf("there are %d operator Pods (%v), want none", len(pods), err)
		}
		return ""
	})
}

func (w *world) removeLease(ctx context.Context) error {
	return client.IgnoreNotFound(w.Client.Delete(ctx, &coordinationv1.Lease{
		Namespace: framework.OperatorNamespace, Name: "quorate.quorate.dev"}))
}
