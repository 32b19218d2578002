package integration

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/manual"
)

// ofOthers are third-party kinds, and kinds that are not API objects.
var ofOthers = []string{"Certificate", "Issuer", "Kustomization", "ClusterConfiguration", "Application", "AppProject", "DataStore"}

func TestDocs_ManifestsAreAccepted(t *testing.T) {
	t.Parallel()
	blocks, err := manual.Blocks("yaml")
	if err != nil {
		t.Fatal(err)
	}
	strict, namespace, tried := client.WithFieldValidation(server.Client, "Strict"), newNamespace(t), 0
	for _, block := range blocks {
		for _, object := range objectsOf(t, block) {
			if slices.Contains(ofOthers, object.GetKind()) {
				continue
			}
			tried++
			object.SetNamespace(namespace)
			if err := strict.Create(t.Context(), object, client.DryRunAll); err != nil {
				t.Errorf("%s: %v\n%s", block.Page, err, block.Text)
			}
		}
	}
	if tried < 10 {
		t.Errorf("only %d manifests were found", tried)
	}
}

// objectsOf returns a block's manifests. Anything without a kind is skipped.
func objectsOf(t *testing.T, block manual.Block) []*unstructured.Unstructured {
	t.Helper()
	var objects []*unstructured.Unstructured
	decoder := yaml.NewYAMLOrJSONDecoder(bytes.NewReader([]byte(block.Text)), 4096)
	for {
		content := map[string]any{}
		err := decoder.Decode(&content)
		if errors.Is(err, io.EOF) {
			return objects
		}
		if err != nil {
			t.Errorf("%s: %v\n%s", block.Page, err, block.Text)
			return nil
		}
		object := &unstructured.Unstructured{Object: content}
		if object.GetKind() != "" {
			objects = append(objects, object)
		}
	}
}

func TestDocs_KubectlCommandsParse(t *testing.T) {
	t.Parallel()
	kubectl := kubectlProgram(t)
	calls, err := callsOfTheManual()
	if err != nil {
		t.Fatal(err)
	}
	tried, run := map[string]bool{}, 0
	// Those with most flags come first: each flag of a command is tried once, and kubectl takes long to start.
	calls = slices.Clone(calls)
	slices.SortStableFunc(calls, func(a, b []string) int { return len(flagsOf(b)) - len(flagsOf(a)) })
	for _, call := range calls {
		unseen := false
		for _, flag := range append(flagsOf(call), "") {
			unseen = unseen || !tried[call[0]+" "+flag]
			tried[call[0]+" "+flag] = true
		}
		if !unseen {
			continue
		}
		run++
		end := slices.Index(call, "--")
		if end < 0 {
			end = len(call)
		}
		// With --help kubectl parses what it is given, and does nothing.
		args := slices.Insert(slices.Clone(call), end, "--help")
		if output, err := exec.CommandContext(t.Context(), kubectl, args...).CombinedOutput(); err != nil {
			t.Errorf("kubectl %s: %s", strings.Join(call, " "), output)
		}
	}
	if t.Logf("%d of %d calls were tried", run, len(calls)); run < 10 {
		t.Error("too few kubectl calls were tried")
	}
}

func kubectlProgram(t *testing.T) string {
	t.Helper()
	root, err := checkoutRoot()
	if err != nil {
		t.Fatal(err)
	}
	kubectl, err := binary{set: "kubernetes", program: "kubectl", tool: "kubernetes", module: "k8s.io/kubernetes"}.find(root)
	if err != nil {
		t.Fatal(err)
	}
	return kubectl
}

// callsOfTheManual returns the arguments of every kubectl call in the docs, except plugin calls.
var callsOfTheManual = sync.OnceValues(func() ([][]string, error) {
	blocks, err := manual.Commands()
	if err != nil {
		return nil, err
	}
	var all [][]string
	for _, block := range blocks {
		calls, err := block.Kubectl(context.Background())
		if err != nil {
			return nil, err
		}
		all = append(all, calls...)
	}
	return slices.DeleteFunc(all, func(call []string) bool { return call[0] == "quorate" }), nil
})

// flagsOf are the names of kubectl's own flags in a call.
func flagsOf(call []string) []string {
	var flags []string
	for _, arg := range call {
		if arg == "--" {
			break
		}
		if strings.HasPrefix(arg, "-") {
			name, _, _ := strings.Cut(arg, "=")
			flags = append(flags, name)
		}
	}
	return flags
}
