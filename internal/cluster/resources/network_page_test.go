package resources

import (
	"bytes"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

// This covers every kind of Pod. On Kubernetes, a short-lived one can finish before its policies are enforced.
func TestNetworkPage_DefaultDenyNamespace(t *testing.T) {
	c := spectest.Observed(spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.NetworkPolicy = &v1alpha1.NetworkPolicySpec{} }))
	policies := append(policiesOfTheManual(t), *network.NetworkPolicy(c.Object, ""), *network.ArchiverPolicy(c.Object, ""))
	a, scheduled := spectest.Archive(), spectest.Archive()
	scheduled.Spec.Snapshots = &v1alpha1.ArchiveSnapshots{Schedule: "0 * * * *"}
	pods := map[string]labels.Set{ // the operator, DNS and the storage are outside the namespace
		"operator": {metadata.NameLabel: metadata.OperatorName, metadata.ComponentLabel: metadata.OperatorComponent},
		"member":   member.Pod(c.Object, spectest.Bootstrapped(c.Object, 0, "3.6.17"), state.Start{}).Labels,
		"archiver": jobs.Archiver(c.Object, c.PodSettings, a).Spec.Template.Labels,
		"test":     jobs.ArchiveKeeper(c.Object, c.PodSettings, a, nil).Spec.JobTemplate.Spec.Template.Labels,
		"snapshot": jobs.ArchiveKeeper(c.Object, c.PodSettings, scheduled, nil).Spec.JobTemplate.Spec.Template.Labels,
		"backup":   jobs.BackupJob(c.Object, c.PodSettings, a, &v1alpha1.EtcdBackup{}).Spec.Template.Labels,
		"restore":  jobs.SeedPod(c, spectest.RestoreOf(a)).Labels,
		"list":     jobs.ArchiveList(c.Object, c.PodSettings, "list", v1alpha1.ArchiveLocation{Destination: a.Spec.Destination}).Labels,
	}
	for _, tt := range []struct {
		from, to string
		ports    []int32
		allowed  bool
	}{
		{"member operator", "member", []int32{metadata.ClientPort, metadata.PeerPort}, true},
		{"operator archiver snapshot backup", "member", []int32{metadata.ClientPort, metadata.MetricsPort}, true},
		{"operator", "archiver", []int32{jobs.ArchiverPort}, true},
		{"archiver test snapshot backup restore list", "outside", []int32{53, 443}, true},
		{"member", "outside", []int32{53}, true},
		{"member", "outside", []int32{443}, false},
		{"test restore list", "member", []int32{metadata.ClientPort, metadata.PeerPort}, false},
	} {
		for from := range strings.FieldsSeq(tt.from) {
			for _, port := range tt.ports {
				out, in := passes(policies, pods[from], pods[tt.to], port)
				if got := (out || from == "operator") && (in || tt.to == "outside"); got != tt.allowed {
					t.Errorf("%s to %s on port %d: egress is %t and ingress is %t", from, tt.to, port, out, in)
				}
			}
		}
	}
}

func policiesOfTheManual(t *testing.T) []networkingv1.NetworkPolicy {
	t.Helper()
	page, err := os.ReadFile("../../../docs/operate/network.md")
	if err != nil {
		t.Fatal(err)
	}
	var policies []networkingv1.NetworkPolicy
	for _, found := range regexp.MustCompile("(?s)(kind: NetworkPolicy\n.*?)\n(?:---|```)").FindAllSubmatch(page, -1) {
		var p networkingv1.NetworkPolicy
		if err := yaml.UnmarshalStrict(found[1], &p); err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(found[1], []byte("matchLabels")) {
			t.Errorf("%s has matchLabels, to which Kustomize adds its common labels: use matchExpressions", p.Name)
		}
		policies = append(policies, p)
	}
	return policies
}

// passes reports whether any policy lets the connection out of one Pod, and any lets it into the other.
func passes(policies []networkingv1.NetworkPolicy, from, to labels.Set, port int32) (out, in bool) {
	selects := func(s *metav1.LabelSelector, pod labels.Set) bool {
		selector, err := metav1.LabelSelectorAsSelector(s)
		return err == nil && selector.Matches(pod)
	}
	allows := func(peers []networkingv1.NetworkPolicyPeer, ports []networkingv1.NetworkPolicyPort, pod labels.Set) bool {
		peer := slices.ContainsFunc(peers, func(p networkingv1.NetworkPolicyPeer) bool { return selects(p.PodSelector, pod) })
		open := slices.ContainsFunc(ports, func(p networkingv1.NetworkPolicyPort) bool { return p.Port.IntVal == port })
		return (peer || len(peers) == 0) && (open || len(ports) == 0)
	}
	for _, p := range policies {
		for _, rule := range p.Spec.Egress {
			out = out || selects(&p.Spec.PodSelector, from) && allows(rule.To, rule.Ports, to)
		}
		for _, rule := range p.Spec.Ingress {
			in = in || selects(&p.Spec.PodSelector, to) && allows(rule.From, rule.Ports, from)
		}
	}
	return out, in
}
