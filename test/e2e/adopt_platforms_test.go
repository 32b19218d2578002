//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/test/framework/source"
)

// restrictedEndpoints admits an EndpointSlice with an address of the cluster only if its author has a permission, as
// OpenShift does. It has the namespace, and the subresource of that permission.
const restrictedEndpoints = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    objectSelector: {matchLabels: {endpointslice.kubernetes.io/managed-by: quorate.dev}}
    resourceRules:
      - {apiGroups: [discovery.k8s.io], apiVersions: [v1], resources: [endpointslices], operations: [CREATE, UPDATE]}
  validations:
    - message: the address is not allowed
      reason: Forbidden
      expression: >-
        object.endpoints == null || object.endpoints.all(e, e.addresses.all(a, a.startsWith('192.0.2.'))) ||
        authorizer.group('discovery.k8s.io').resource('endpointslices').subresource('%[2]s')
        .namespace('%[1]s').check('create').allowed()
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}
`

func TestAdopt_AdmissionOfEndpointSlices(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	require := func(subresource string) { w.applyText(fmt.Sprintf(restrictedEndpoints, w.namespace, subresource)) }
	w.atLast("remove the admission policy", func(ctx context.Context) error {
		_, err := w.Run(ctx, w.Kubectl("delete", "validatingadmissionpolicy,validatingadmissionpolicybinding", w.namespace)...)
		return err
	})
	require("never-granted")
	old := w.bitnami(sourceImage, 1, safeTTL)
	c := old.imported(plugin)
	c.edit(takeOver(old.before.ID()))
	if why := lacking(c.asksFor(v1alpha1.ReasonTakeOverRefused), []string{"dry run", "the address is not allowed"}); why != "" {
		t.Error(why)
	}
	old.isNotFenced()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.TakeOver = nil })

	require("restricted")
	old.tried(c)
	old.adopt(plugin, c)
	old.takenOverBy(c)

	require("never-granted")
	slice := "endpointslice/demo." + source.Name
	w.eventually("waiting until the policy applies", settle, func(context.Context) string {
		w.kubectl("delete", slice, "--ignore-not-found")
		time.Sleep(time.Second)
		return w.kubectl("get", slice, "--ignore-not-found", "-o", "name")
	})
	w.eventually("waiting until the status says that clients are cut off", 15*time.Second, func(context.Context) string {
		return lacking(asJSON(c.get().Status.Conditions), []string{v1alpha1.ReasonClientsCutOff})
	})
	c.asksFor(v1alpha1.ReasonClientsCutOff)
	require("restricted")
	c.ready()
	old.stateAt(old.source.Endpoint)
}

// It changes the DNS server that all tests share.
func TestAdopt_DNSIgnoresEndpointSlices(t *testing.T) {
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 1, safeTTL)
	w.hideSlicesFromDNS()
	c := old.imported(plugin)
	if why := lacking(c.asksFor(v1alpha1.ReasonTakeOverRefused), []string{"kube-dns", source.Name + "-headless"}); why != "" {
		t.Error(why)
	}
	old.isNotFenced()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{source.Name}}
	})
	old.tried(c)
	old.adopt(plugin, c)
	old.takenOverBy(c)
}

// hideSlicesFromDNS makes CoreDNS ignore the operator's EndpointSlices until the test ends, as kube-dns does.
func (w *world) hideSlicesFromDNS() {
	w.t.Helper()
	replace := func(ctx context.Context, from, to string) error {
		config := &corev1.ConfigMap{}
		config.Namespace, config.Name = "kube-system", "coredns"
		err := w.Edit(ctx, config, func() { config.Data["Corefile"] = strings.Replace(config.Data["Corefile"], from, to, 1) })
		if err != nil {
			return err
		}
		for _, verb := range []string{"restart", "status"} {
			if _, err := w.Run(ctx, w.Kubectl("--namespace=kube-system", "rollout", verb, "daemonset/coredns")...); err != nil {
				return err
			}
		}
		return nil
	}
	const usual = "pods insecure"
	const filtered = usual + "\nlabels endpointslice.kubernetes.io/managed-by notin (" + network.SliceManager + ")"
	w.atLast("restore CoreDNS", func(ctx context.Context) error { return replace(ctx, filtered, usual) })
	w.must(replace(w.ctx, usual, filtered))
}

// The manifest is applied on the server's side throughout, as Helm 4 and Flux do.
func TestAdopt_SameManifestAfterDisaster(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 1, safeTTL)
	c := &cluster{world: w, key: client.ObjectKey{Namespace: w.namespace, Name: "demo"}}
	c.members = w.Members(c.key)
	t.Cleanup(c.members.Close)
	manifest := w.runPlugin("import", source.Name, "--name=demo")
	w.applyText(manifest)
	old.adopt(plugin, c)
	old.takenOverBy(c)
	w.kubectl("delete", "statefulset/"+source.Name, "service/"+source.Name, "service/"+source.Name+"-headless")

	w.archive("demo", w.archiveVolume(), nil)
	manifest = adoptBlock.ReplaceAllString(manifest, "  restore: {from: {archiveName: demo}, ifEmpty: Start}\n")
	if w.applyText(manifest); c.get().Spec.Adopt != nil {
		t.Fatalf("spec.adopt is still %s", asJSON(c.get().Spec.Adopt))
	}
	c.ready()
	kept := c.fill()
	w.archived("demo")

	w.kubectl("delete", "etcdclusters.quorate.dev/demo", "--cascade=foreground")
	w.kubectl("delete", "pvc,configmap", "-l", "quorate.dev/cluster=demo")
	w.applyText(manifest)
	want := strings.TrimLeft(*c.ready().Status.ClusterID, "0")
	c.holds(kept)
	for _, endpoint := range []string{old.source.Endpoint, old.source.Member(0)} {
		if got := old.stateAt(endpoint).ID(); got != want {
			w.broken("%s leads to cluster %s, want %s", endpoint, got, want)
		}
	}
}

var adoptBlock = regexp.MustCompile(`(?m)^  adopt:\n(    .*\n)+`)
