package network

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func withAliases(names ...string) *v1alpha1.EtcdCluster {
	return spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.ClientService = &v1alpha1.ClientServiceSpec{Aliases: names} })
}

func TestAlias_InServerCertificate(t *testing.T) {
	names := certs.CertificateRequest(withAliases("old"), state.ServerCertificate, nil, 0).DNSNames
	for _, want := range []string{"old", "old.shop", "old.shop.svc", "old.shop.svc.cluster.local"} {
		if !slices.Contains(names, want) {
			t.Errorf("%s is not among %q", want, names)
		}
	}
}

func TestAlias_OwnServiceNamesRefused(t *testing.T) {
	c := withAliases("demo", "demo-client", "demo-peers", "demo-7")
	if got, faults := certs.Aliases(c), member.ValidateBeside(c); !slices.Equal(got, []string{"demo"}) || len(faults) != 3 {
		t.Errorf("the aliases are %q, and the faults %q", got, faults)
	}
}

// A foreign alias must select the members and their client port.
func TestParseAlias_ForeignService(t *testing.T) {
	c := withAliases("old")
	observed := spectest.Observed(c)
	ports := func(target intstr.IntOrString) []corev1.ServicePort {
		return []corev1.ServicePort{{Port: metadata.PeerPort}, {Port: metadata.ClientPort, TargetPort: target}}
	}
	selector, client := AliasTarget("demo")
	for name, row := range map[string]struct {
		spec corev1.ServiceSpec
		want string
	}{
		"switched":              {corev1.ServiceSpec{Selector: selector, Ports: ports(client)}, ""},
		"to the port by number": {corev1.ServiceSpec{Selector: selector, Ports: ports(intstr.FromInt32(metadata.ClientPort))}, ""},
		"an old key is left": {
			corev1.ServiceSpec{Selector: metadata.Merge(selector, map[string]string{"app": "etcd"}), Ports: ports(client)},
			`"path":"/spec/selector"`,
		},
		"another port name": {
			corev1.ServiceSpec{Selector: selector, Ports: ports(intstr.FromString("etcd"))},
			`"path":"/spec/ports/1/targetPort","value":"client"`,
		},
		"headless without ports": {corev1.ServiceSpec{ClusterIP: "None", Selector: selector}, ""},
		"headless with the peer port": {
			corev1.ServiceSpec{ClusterIP: "None", Selector: selector, Ports: ports(client)[:1]}, "",
		},
		"headless, not switched": {corev1.ServiceSpec{ClusterIP: "None"}, "patch service old"},
		"no selector":            {corev1.ServiceSpec{Ports: ports(client)}, "patch service old"},
		"our DNS name":           {corev1.ServiceSpec{Type: "ExternalName", ExternalName: "demo-client.shop.svc.cluster.local"}, ""},
		"external name":          {corev1.ServiceSpec{Type: "ExternalName", ExternalName: "etcd.example.com"}, "delete service old"},
	} {
		// The cluster's label alone does not make it the operator's.
		meta := metav1.ObjectMeta{Namespace: "shop", Name: "old", Labels: map[string]string{metadata.LabelCluster: "demo"}}
		a := ParseAlias(observed, &corev1.Service{ObjectMeta: meta, Spec: row.spec})
		if !a.Foreign || !strings.Contains(a.Switch, row.want) || row.want == "" && a.Switch != "" {
			t.Errorf("%s: got %+v, want a foreign alias with the command %q", name, a, row.want)
		}
	}
	orphan := AliasService(c, "old", false)
	orphan.OwnerReferences = nil
	if ParseAlias(observed, AliasService(c, "old", false)).Foreign || ParseAlias(observed, orphan).Foreign {
		t.Error("the operator's own Service counts as foreign")
	}
}
