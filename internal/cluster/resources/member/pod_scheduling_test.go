package member

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestAffinity_PinningNarrowsEveryTerm(t *testing.T) {
	onNode := corev1.NodeSelectorRequirement{
		Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"n1"},
	}
	pinnedTerm := func(t corev1.NodeSelectorTerm) corev1.NodeSelectorTerm {
		t.MatchFields = append(t.MatchFields, onNode)
		return t
	}
	notN9 := corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{
		{Key: "metadata.name", Operator: corev1.NodeSelectorOpNotIn, Values: []string{"n9"}},
	}}
	for name, tc := range map[string]struct{ user, want []corev1.NodeSelectorTerm }{
		"nothing required": {nil, []corev1.NodeSelectorTerm{pinnedTerm(corev1.NodeSelectorTerm{})}},
		"one term": {
			[]corev1.NodeSelectorTerm{onDisk("ssd")}, []corev1.NodeSelectorTerm{pinnedTerm(onDisk("ssd"))},
		},
		"a term over the name":   {[]corev1.NodeSelectorTerm{notN9}, []corev1.NodeSelectorTerm{pinnedTerm(notN9)}},
		"an empty term stays so": {[]corev1.NodeSelectorTerm{{}}, []corev1.NodeSelectorTerm{{}}},
		"two alternatives": {
			[]corev1.NodeSelectorTerm{onDisk("ssd"), onDisk("nvme")},
			[]corev1.NodeSelectorTerm{pinnedTerm(onDisk("ssd")), pinnedTerm(onDisk("nvme"))},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var user *corev1.Affinity
			if tc.user != nil {
				user = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
					RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: tc.user},
				}}
			}
			before := user.DeepCopy()
			required := affinity(memberSelector("demo"), user, state.Start{Node: "n1"}).NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
			if diff := cmp.Diff(tc.want, required.NodeSelectorTerms); diff != "" {
				t.Errorf("terms differ (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(before, user); diff != "" {
				t.Errorf("the user's affinity was changed (-before +after):\n%s", diff)
			}
		})
	}
}

func TestAffinity_UnpinnedKeepsUsersNodeAffinity(t *testing.T) {
	user := &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{
			{Weight: 1, Preference: onDisk("ssd")},
		},
	}}
	if diff := cmp.Diff(user.NodeAffinity, affinity(memberSelector("demo"), user, state.Start{}).NodeAffinity); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if got := affinity(memberSelector("demo"), nil, state.Start{}).NodeAffinity; got != nil {
		t.Errorf("node affinity out of nothing: %v", got)
	}
}

func TestAffinity_DefaultAntiAffinity(t *testing.T) {
	members := map[string]string{metadata.LabelCluster: "demo", metadata.ComponentLabel: metadata.ComponentMember}
	terms := affinity(memberSelector("demo"), nil, state.Start{}).PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	var keys []string
	for _, term := range terms {
		keys = append(keys, term.PodAffinityTerm.TopologyKey)
		if diff := cmp.Diff(members, term.PodAffinityTerm.LabelSelector.MatchLabels); diff != "" {
			t.Errorf("selector differs (-want +got):\n%s", diff)
		}
	}
	if diff := cmp.Diff([]string{"kubernetes.io/hostname", "topology.kubernetes.io/zone"}, keys); diff != "" {
		t.Errorf("topology keys differ (-want +got):\n%s", diff)
	}
	if len(affinity(memberSelector("demo"), nil, state.Start{}).PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) > 0 {
		t.Error("the anti-affinity is hard: a cluster would not start on fewer nodes than members")
	}
	own := &corev1.PodAntiAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: "rack"}},
	}
	got := affinity(memberSelector("demo"), &corev1.Affinity{PodAntiAffinity: own}, state.Start{}).PodAntiAffinity
	if len(got.PreferredDuringSchedulingIgnoredDuringExecution) > 0 {
		t.Errorf("the user's own anti-affinity was filled: %v", got)
	}
}

func TestAffinity_AvoidsMembersThatStay(t *testing.T) {
	c := &v1alpha1.EtcdCluster{Name: "demo", Spec: v1alpha1.EtcdClusterSpec{Replicas: new(int32(2))}}
	pod := func(name string) labels.Set {
		return labels.Set(metadata.Merge(metadata.Selector("demo"), map[string]string{metadata.LabelMember: name}))
	}
	for slot, want := range map[int][]string{0: {"demo-0", "demo-1"}, 2: {"demo-0", "demo-1", "demo-2"}} {
		selector, err := metav1.LabelSelectorAsSelector(staying(c, slot))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, other := range []string{"demo-0", "demo-1", "demo-2"} {
			if selector.Matches(pod(other)) {
				got = append(got, other)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("the member in slot %d keeps away from (-want +got):\n%s", slot, diff)
		}
	}
}

func TestSpreadConstraintsWithoutSelectorCountTheMembers(t *testing.T) {
	given := &metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}}
	got := spreadConstraints("demo", []corev1.TopologySpreadConstraint{
		{TopologyKey: "zone"}, {TopologyKey: "rack", LabelSelector: given},
	})
	want := []corev1.TopologySpreadConstraint{
		{TopologyKey: "zone", LabelSelector: &metav1.LabelSelector{MatchLabels: metadata.Selector("demo")}},
		{TopologyKey: "rack", LabelSelector: given},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestPinnedNode_IgnoresUsersTerms(t *testing.T) {
	for _, op := range []corev1.NodeSelectorOperator{corev1.NodeSelectorOpIn, corev1.NodeSelectorOpNotIn} {
		terms := []corev1.NodeSelectorTerm{
			{MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: op, Values: []string{"n9"}}}},
		}
		c := spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: terms},
		}}}))
		for _, pin := range []string{"", "n1"} {
			if got := pinnedNode(Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{Node: pin})); got != pin {
				t.Errorf("the user requires a node %s n9, and the Pod is said to be pinned to %q, want %q", op, got, pin)
			}
		}
		c.Spec.PodTemplate = nil
		if got := pinnedNode(Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{Node: "n1"})); got != "n1" {
			t.Errorf("the user requires nothing, and the Pod is said to be pinned to %q", got)
		}
	}
}

func TestPreferredNode_IgnoresUsersTerms(t *testing.T) {
	users := spectest.PodSpec(v1alpha1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: preferNode(nil, "n9")}})
	for _, c := range []*v1alpha1.EtcdCluster{spectest.Cluster(), spectest.Cluster(users)} {
		for _, node := range []string{"", "n1"} {
			pod := Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{PreferredNode: node})
			if got := preferredNode(pod); got != node || len(RequiredTerms(pod.Spec.Affinity)) > 0 {
				t.Errorf("the Pod prefers %q, want %q and no requirement: %v", got, node, pod.Spec.Affinity.NodeAffinity)
			}
		}
	}
}
