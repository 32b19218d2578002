//go:build e2e

package flux

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/apis/kustomize"
	"github.com/fluxcd/pkg/runtime/cel"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
	"github.com/quorate/quorate/test/verdict"
)

// timeout is spec.timeout of the Kustomization.
const timeout = 4 * time.Minute

// kustomization does what Flux's kustomize-controller does for one Kustomization with a namespace of its own.
type kustomization struct {
	*framework.Environment
	t         *testing.T
	namespace string
	force     bool
	manager   *ssa.ResourceManager
}

func newKustomization(t *testing.T) *kustomization {
	t.Helper()
	k := &kustomization{t: t, namespace: "e2e-flux-" + rand.String(6)}
	kube, err := framework.NewKube()
	k.must(err)
	k.Environment, err = kube.Connect(t.Context())
	k.must(err)
	k.must(k.RequireOperator(t.Context()))
	k.must(k.CreateNamespace(t.Context(), k.namespace))
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if t.Failed() {
			diagnosing, stop := context.WithTimeout(ctx, 30*time.Second) // leaves time for the deletion
			defer stop()
			verdict.Diagnose(t, "%s", k.Diagnose(diagnosing, k.namespace))
		}
		k.must(k.DeleteNamespace(ctx, k.namespace))
	})
	k.checkHealthWith(polling.Options{})
	return k
}

func (k *kustomization) must(err error) {
	k.t.Helper()
	if err != nil {
		verdict.Fatal(k.t, err)
	}
}

func (k *kustomization) namespaceObject() *corev1.Namespace {
	return &corev1.Namespace{Name: k.namespace}
}

func (k *kustomization) checkHealthWith(options polling.Options) {
	k.manager = ssa.NewResourceManager(k.Client, polling.NewStatusPoller(k.Client, k.Client.RESTMapper(), options),
		ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"})
}

// useHealthChecksOfTheManual sets spec.healthCheckExprs as the GitOps page shows it.
func (k *kustomization) useHealthChecksOfTheManual() {
	k.t.Helper()
	blocks, err := manual.Blocks("yaml")
	k.must(err)
	var shown struct {
		Spec struct{ HealthCheckExprs []kustomize.CustomHealthCheck }
	}
	for _, block := range blocks {
		if strings.Contains(block.Text, "healthCheckExprs") {
			k.must(yaml.Unmarshal([]byte(block.Text), &shown))
		}
	}
	reader, err := cel.NewStatusReader(shown.Spec.HealthCheckExprs)
	k.must(err)
	var options polling.Options
	options.CustomStatusReaders = append(options.CustomStatusReaders, reader(k.Client.RESTMapper()))
	k.checkHealthWith(options)
}

// objects reads manifests, in which NAMESPACE stands for the namespace.
func (k *kustomization) objects(manifests ...string) []*unstructured.Unstructured {
	k.t.Helper()
	text := strings.ReplaceAll(strings.Join(manifests, "\n---\n"), "NAMESPACE", k.namespace)
	objects, err := utils.ReadObjects(strings.NewReader(text))
	k.must(err)
	for _, object := range objects {
		object.SetNamespace(k.namespace)
	}
	k.manager.SetOwnerLabels(objects, "etcd", "flux-system")
	return objects
}

// apply applies the manifests. Like Flux, it takes over, and so removes, the fields that kubectl and its plugins set.
func (k *kustomization) apply(manifests ...string) (*ssa.ChangeSet, error) {
	options := ssa.DefaultApplyOptions()
	options.Force = k.force
	options.Cleanup.FieldManagers = []ssa.FieldManager{
		{Name: "kubectl", OperationType: metav1.ManagedFieldsOperationUpdate},
	}
	return k.manager.ApplyAllStaged(k.t.Context(), k.objects(manifests...), options)
}

// wait is "wait: true". It polls faster than Flux, so that it would notice any moment of false readiness.
func (k *kustomization) wait(limit time.Duration, manifests ...string) error {
	return k.manager.Wait(k.objects(manifests...), ssa.WaitOptions{
		Interval: 250 * time.Millisecond, Timeout: limit, FailFast: true,
	})
}

// reconcile applies the manifests and waits for them.
func (k *kustomization) reconcile(manifests ...string) *ssa.ChangeSet {
	k.t.Helper()
	changes, err := k.apply(manifests...)
	k.must(err)
	k.must(k.wait(timeout, manifests...))
	return changes
}

// prune is what "prune: true" does with manifests that were removed from Git.
func (k *kustomization) prune(manifests ...string) error {
	_, err := k.manager.DeleteAll(k.t.Context(), k.objects(manifests...), ssa.DeleteOptions{
		PropagationPolicy: metav1.DeletePropagationBackground, Inclusions: k.manager.GetOwnerLabels("etcd", "flux-system"),
	})
	return err
}

func (k *kustomization) kubectl(args ...string) string {
	k.t.Helper()
	out, err := k.Run(k.t.Context(), k.Kubectl(append([]string{"-n", k.namespace}, args...)...)...)
	k.must(err)
	return strings.TrimSpace(out)
}
