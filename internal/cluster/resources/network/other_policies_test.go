package network

import (
	"fmt"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

// parsePolicies reads lines of the form "NAMESPACE SPEC", and names the policies by their number.
func parsePolicies(t *testing.T, kind networkingv1.PolicyType, lines []string) (all []networkingv1.NetworkPolicy) {
	t.Helper()
	for i, line := range lines {
		namespace, spec, _ := strings.Cut(line, " ")
		var p networkingv1.NetworkPolicy
		p.Namespace, p.Name, p.Spec.PolicyTypes = namespace, fmt.Sprint(i), []networkingv1.PolicyType{kind}
		if err := yaml.UnmarshalStrict([]byte("{"+spec+"}"), &p.Spec); err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

func TestEgressToSourceOnly(t *testing.T) {
	const (
		web     = "podSelector: {matchLabels: {app: web}}, "
		etcd    = "podSelector: {matchLabels: {app: etcd}}"
		old     = "egress: [{to: [{" + etcd + "}]}]"
		members = "egress: [{to: [{podSelector: {matchLabels: {quorate.dev/cluster: demo}}}]}]"
	)
	c := spectest.Cluster()
	c.Namespace = "shop"
	source := []Target{{labels.Set{"app": "etcd", "release": "shop"}, 4001, "grpc"}}
	for name, row := range map[string]struct {
		policies []string
		want     string
	}{
		"it selects the old Pods":           {[]string{"shop " + web + old}, "shop/0"},
		"from another namespace":            {[]string{"web egress: [{to: [{namespaceSelector: {matchLabels: {team: a}}, " + etcd + "}]}]"}, "web/0"},
		"another namespace's own etcd":      {[]string{"web " + old}, ""},
		"a third namespace's etcd":          {[]string{"web egress: [{to: [{namespaceSelector: {matchLabels: {team: b}}, " + etcd + "}]}]"}, ""},
		"the whole namespace":               {[]string{"web egress: [{to: [{namespaceSelector: {}}]}]"}, ""},
		"only the old port":                 {[]string{"shop egress: [{ports: [{port: 4001}]}]"}, "shop/0"},
		"only the old port's name":          {[]string{"shop egress: [{ports: [{port: grpc}]}]"}, "shop/0"},
		"a range with both ports":           {[]string{"shop egress: [{ports: [{port: 2000, endPort: 5000}]}]"}, ""},
		"only its metrics":                  {[]string{"shop egress: [{to: [{" + etcd + "}], ports: [{port: 2381}]}]"}, ""},
		"egress is not among its types":     {[]string{"shop policyTypes: [Ingress], " + old}, ""},
		"the source's own policy":           {[]string{"shop " + etcd + ", " + old}, ""},
		"one for the whole release":         {[]string{"shop podSelector: {matchLabels: {release: shop}}, " + old}, "shop/0"},
		"another allows the same Pods":      {[]string{"shop " + web + old, "shop podSelector: {matchExpressions: [{key: app, operator: In, values: [web, api]}]}, " + members}, ""},
		"another allows only some":          {[]string{"shop " + old, "shop " + web + members}, "shop/0"},
		"another is in the wrong namespace": {[]string{"shop " + old, "web egress: [{}]"}, "shop/0"},
	} {
		got := EgressToSourceOnly(c, labels.Set{"team": "a"}, source, parsePolicies(t, networkingv1.PolicyTypeEgress, row.policies))
		if strings.Join(got, " ") != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestIngressWithoutClients(t *testing.T) {
	c := spectest.Cluster()
	c.Namespace = "shop"
	for name, row := range map[string]struct {
		policies []string
		want     string
	}{
		"default deny":           {[]string{"shop "}, "0"},
		"in another namespace":   {[]string{"web "}, ""},
		"for other Pods":         {[]string{"shop podSelector: {matchLabels: {app: web}}"}, ""},
		"another opens the port": {[]string{"shop ", "shop ingress: [{ports: [{port: 2379}]}]"}, ""},
	} {
		if got := IngressWithoutClients(c, parsePolicies(t, networkingv1.PolicyTypeIngress, row.policies)); strings.Join(got, " ") != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}

func TestLeavesMembersOpen(t *testing.T) {
	const old = "podSelector: {matchLabels: {app: old}}"
	source := []Target{{Labels: labels.Set{"app": "old"}, Port: 2379}}
	for name, row := range map[string]struct {
		policy    string
		own, want bool
	}{
		"a policy for the source":  {"shop " + old + ", ingress: [{from: [{podSelector: {}}]}]", false, true},
		"and one in the spec":      {"shop " + old, true, false},
		"one that admits anyone":   {"shop " + old + ", ingress: [{ports: [{port: 2379}]}]", false, false},
		"one for the members too":  {"shop ", false, false},
		"one in another namespace": {"web " + old, false, false},
	} {
		c := spectest.Cluster()
		c.Namespace = "shop"
		if row.own {
			c.Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{}
		}
		if LeavesMembersOpen(c, source, parsePolicies(t, networkingv1.PolicyTypeIngress, []string{row.policy})) != row.want {
			t.Errorf("%s: want %t", name, row.want)
		}
	}
}
