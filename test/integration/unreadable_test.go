package integration

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const (
	oddSpec = `{replicas: 1, podTemplate: {spec: {resources: {requests: {cpu: "1e0.5"}}}}}`
	// generatedQuantity and ownQuantity are the CRD's pattern for an exponent before and after `make generate` fixes
	// it.
	generatedQuantity = `([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+)))`
	ownQuantity       = `([eE](\+|-)?[0-9]{1,2})`
	// isQuantity is the rule that checks the same, and isAnything stands in for it.
	isQuantity, isAnything = `isQuantity(string(self))`, `(type(self) != bool)`
)

// An earlier release accepted specs that Go cannot decode. Such a cluster must not block the others.
func TestOperator_UndecodableClusterBlocksNoOther(t *testing.T) {
	namespace := newNamespace(t)
	refuse := admitOddQuantities(t)
	operator := buildOperator(t, namespace)

	odd := createCluster(t, namespace, "odd", oddSpec)
	known := createCluster(t, namespace, "known", `{replicas: 1}`)
	stop := operator.start(t)
	served(t, known)
	leftAlone(t, odd)

	edit(t, known, oddSpec)
	leftAlone(t, known)
	before := belongings(t, known)
	served(t, createCluster(t, namespace, "second", `{replicas: 1}`))

	stop()
	operator.start(t)
	served(t, createCluster(t, namespace, "third", `{replicas: 1}`))
	if diff := cmp.Diff(before, belongings(t, known)); diff != "" {
		t.Errorf("a cluster was touched although its spec cannot be read (-before +after):\n%s", diff)
	}

	refuse()
	edit(t, odd, strings.Replace(oddSpec, "replicas: 1", "replicas: 3", 1)) // the stored object stays editable
	edit(t, odd, strings.Replace(oddSpec, "1e0.5", "100m", 1))
	served(t, odd)
	eventually(t, "the corrected cluster is reconciled again", func(ctx context.Context) bool {
		return !strings.Contains(condition(ctx, odd, "Ready"), "InvalidSpec")
	})
}

// admitOddQuantities restores the quantity pattern from before `make generate` fixed it, until the test ends or refuse
// is called.
func admitOddQuantities(t *testing.T) (refuse func()) {
	t.Helper()
	probe := etcdCluster(t, newNamespace(t), "odd", oddSpec)
	replacePattern(t.Context(), t, ownQuantity, generatedQuantity)
	replacePattern(t.Context(), t, isQuantity, isAnything)
	restore := sync.OnceFunc(func() {
		replacePattern(context.Background(), t, isAnything, isQuantity)
		replacePattern(context.Background(), t, generatedQuantity, ownQuantity)
	})
	t.Cleanup(restore)
	eventually(t, "the CRD admits odd quantities", func(ctx context.Context) bool {
		return server.Client.Create(ctx, probe.DeepCopy(), client.DryRunAll) == nil
	})
	return func() {
		restore()
		eventually(t, "the CRD refuses odd quantities", func(ctx context.Context) bool {
			return apierrors.IsInvalid(server.Client.Create(ctx, probe.DeepCopy(), client.DryRunAll))
		})
	}
}

// replacePattern changes a part of the patterns in the CRD.
func replacePattern(ctx context.Context, t *testing.T, from, to string) {
	t.Helper()
	quoted := func(s string) string { return strings.Trim(strconv.Quote(s), `"`) }
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		crd := &unstructured.Unstructured{}
		crd.SetAPIVersion("apiextensions.k8s.io/v1")
		crd.SetKind("CustomResourceDefinition")
		if err := server.Client.Get(ctx, client.ObjectKey{Name: "etcdclusters.quorate.dev"}, crd); err != nil {
			return err
		}
		text, err := crd.MarshalJSON()
		if err != nil {
			return err
		}
		if !strings.Contains(string(text), quoted(from)) {
			return fmt.Errorf("the CRD has no pattern with %s", from)
		}
		if err := crd.UnmarshalJSON([]byte(strings.ReplaceAll(string(text), quoted(from), quoted(to)))); err != nil {
			return err
		}
		return server.Client.Update(ctx, crd)
	})
	if err != nil {
		t.Fatalf("change the patterns of the CRD: %v", err)
	}
}

// operator is the real binary, so a restart loses its in-memory state.
type operator struct{ program, namespace string }

func buildOperator(t *testing.T, namespace string) operator {
	t.Helper()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	o := operator{program: filepath.Join(t.TempDir(), "quorate"), namespace: namespace}
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", o.program, ".")
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the operator: %v\n%s", err, out)
	}
	return o
}

// start runs the operator until stop is called or the test ends. Its log is printed if the test fails.
func (o operator) start(t *testing.T) (stop func()) {
	t.Helper()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, server.environment.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	cmd := exec.Command(o.program, "--namespaces="+o.namespace, "--metrics-bind-address=0", "--health-probe-bind-address=0")
	cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig)
	cmd.Stdout, cmd.Stderr = &log, &log
	if err := cmd.Start(); err != nil {
		t.Fatalf("start the operator: %v", err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("the operator's log:\n%s", log.String())
		}
	})
	t.Cleanup(stop)
	return stop
}

// served waits until the operator has made the first member's Pod. No kubelet is there to run it.
func served(t *testing.T, cluster *unstructured.Unstructured) {
	t.Helper()
	eventually(t, "the Pod of "+cluster.GetName(), func(ctx context.Context) bool {
		pod := client.ObjectKey{Namespace: cluster.GetNamespace(), Name: cluster.GetName() + "-0"}
		return server.Client.Get(ctx, pod, &corev1.Pod{}) == nil
	})
}

// leftAlone waits until the cluster's status reports the undecodable spec.
func leftAlone(t *testing.T, cluster *unstructured.Unstructured) {
	t.Helper()
	const want = `False InvalidSpec: the spec cannot be read: spec.podTemplate.spec.resources.requests.cpu is "1e0.5"`
	eventually(t, "the status of "+cluster.GetName()+" says "+want, func(ctx context.Context) bool {
		return strings.HasPrefix(condition(ctx, cluster, "Ready"), want)
	})
}

// condition is a condition of the cluster as text.
func condition(ctx context.Context, cluster *unstructured.Unstructured, kind string) string {
	now := cluster.DeepCopy()
	if err := server.Client.Get(ctx, client.ObjectKeyFromObject(cluster), now); err != nil {
		return err.Error()
	}
	conditions, _, _ := unstructured.NestedSlice(now.Object, "status", "conditions")
	for _, c := range conditions {
		if c, _ := c.(map[string]any); c["type"] == kind {
			return fmt.Sprintf("%s %s: %s", c["status"], c["reason"], c["message"])
		}
	}
	return ""
}

func edit(t *testing.T, cluster *unstructured.Unstructured, spec string) {
	t.Helper()
	eventually(t, "the edit of "+cluster.GetName(), func(ctx context.Context) bool {
		now := cluster.DeepCopy()
		if err := server.Client.Get(ctx, client.ObjectKeyFromObject(cluster), now); err != nil {
			return false
		}
		now.Object["spec"] = parseSpec(t, spec)
		return server.Client.Update(ctx, now) == nil
	})
}

// belongings are the objects of a cluster, each with its resource version.
func belongings(t *testing.T, cluster *unstructured.Unstructured) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, list := range []client.ObjectList{
		&corev1.PodList{}, &corev1.PersistentVolumeClaimList{}, &corev1.ConfigMapList{}, &corev1.SecretList{},
		&corev1.ServiceList{}, &policyv1.PodDisruptionBudgetList{},
	} {
		err := server.Client.List(t.Context(), list, client.InNamespace(cluster.GetNamespace()),
			client.MatchingLabels{metadata.LabelCluster: cluster.GetName()})
		if err != nil {
			t.Fatalf("list what belongs to %s: %v", cluster.GetName(), err)
		}
		err = meta.EachListItem(list, func(o runtime.Object) error {
			obj, _ := o.(client.Object)
			found[fmt.Sprintf("%T %s", obj, obj.GetName())] = obj.GetResourceVersion()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if len(found) < 5 {
		t.Fatalf("only %v belongs to %s", found, cluster.GetName())
	}
	return found
}
