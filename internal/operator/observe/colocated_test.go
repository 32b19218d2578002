package observe

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/test/kubetest"
)

func TestFindColocated(t *testing.T) {
	anti := func(cluster string) string {
		return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: zone, labelSelector: {matchLabels: {quorate.dev/cluster: " + cluster + "}}}]}}"
	}
	spread := func(more string) string {
		return "topologySpreadConstraints: [{topologyKey: zone, maxSkew: 1, " + more + "}]"
	}
	const hard = "whenUnsatisfiable: DoNotSchedule"
	apartByHost := strings.Replace(anti("demo"), "zone", corev1.LabelHostname, 1)
	// Each letter is a node in a zone of its own.
	for name, tc := range map[string]struct {
		spec, members, nodes string
		movable, proven      bool
		tainted, small       string
		want                 []int
		newNodeHelps         bool
	}{
		"already apart":                               {spec: anti("demo"), members: "abc", nodes: "abc"},
		"two volumes in one zone":                     {spec: anti("demo"), members: "aab", nodes: "abc", want: []int{1}},
		"volumes that can follow":                     {spec: anti("demo"), members: "aaa", nodes: "abc", movable: true},
		"room for only one to move":                   {spec: anti("demo"), members: "aaa", nodes: "ab", movable: true, want: []int{1}},
		"the third node is too small":                 {spec: anti("demo"), members: "aaa", nodes: "abc", movable: true, small: "c", want: []int{1}},
		"the only node of a zone is tainted":          {spec: anti("demo"), members: "aaa", nodes: "a", tainted: "a", want: []int{0, 1, 2}},
		"a member could not return to its node":       {spec: anti("demo"), members: "abc", nodes: "abc", tainted: "b", want: []int{1}},
		"a rule about other Pods":                     {spec: anti("other"), members: "aaa", nodes: "abc"},
		"no edit":                                     {spec: anti("demo"), members: "aaa", nodes: "abc", proven: true},
		"all are relocated anyway":                    {spec: anti("demo") + "\nnodeSelector: {zone: b}", members: "aaa", nodes: "abc"},
		"a skew that is allowed":                      {spec: spread(hard), members: "aab", nodes: "ab"},
		"an empty zone":                               {spec: spread(hard), members: "aab", nodes: "abc", want: []int{1}},
		"fewer zones than minDomains":                 {spec: spread(hard + ", minDomains: 3"), members: "aab", nodes: "ab", want: []int{1}},
		"a tainted node counts":                       {spec: spread(hard), members: "aab", nodes: "abc", tainted: "c", want: []int{1}},
		"unless taints are honored":                   {spec: spread(hard + ", nodeTaintsPolicy: Honor"), members: "aab", nodes: "abc", tainted: "c"},
		"separate nodes, and volumes that can follow": {spec: apartByHost, members: "aab", nodes: "ab", movable: true, want: []int{1}, newNodeHelps: true},
		"separate nodes, and local volumes":           {spec: apartByHost, members: "aab", nodes: "ab", want: []int{1}},
		"spreading is only preferred":                 {spec: spread("whenUnsatisfiable: ScheduleAnyway"), members: "aaa", nodes: "abc"},
	} {
		t.Run(name, func(t *testing.T) {
			b := statetest.Formed(3)
			c := b.Build()
			c.Latch.Template, c.Object.Spec.PodTemplate = member.SpecTemplate(c), &v1alpha1.PodTemplate{}
			if err := yaml.UnmarshalStrict([]byte(tc.spec), &c.Object.Spec.PodTemplate.Spec); err != nil {
				t.Fatal(err)
			}
			if tc.proven {
				c.Latch.Template = member.SpecTemplate(c)
			}
			var objects []client.Object
			for _, n := range tc.nodes {
				node := nodeIn(string(n), string(n), corev1.ConditionTrue)
				node.Labels[corev1.LabelHostname] = node.Name
				if node.Name != tc.small {
					node.Status.Allocatable = member.Requests(c.Object)
				}
				if node.Name == tc.tainted {
					node.Spec.Taints = []corev1.Taint{{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule}}
				}
				objects = append(objects, node)
			}
			for slot, n := range tc.members {
				pv := disk(b, slot, string(n))
				if tc.movable {
					pv.Spec.NodeAffinity = nil
				}
				objects = append(objects, pv)
				c.Members[slot].Pod.Node, c.Members[slot].Volume.Node = string(n), string(n)
			}
			api := kubetest.New(t, objects...)
			o := &Observer{Live: api}
			if err := errors.Join(o.readNodes(t.Context(), api, c), o.readSchedulingOptions(t.Context(), api, c)); err != nil {
				t.Fatal(err)
			}
			for _, m := range c.Members {
				move := ptr.Deref(m.Volume.PV.Move, state.PredictedNodeChange{})
				if move.Blocked != slices.Contains(tc.want, m.Slot) {
					t.Errorf("%s: colocated is %t, want that only for the slots %v", m.Name, move.Blocked, tc.want)
				}
				if move.NewNodeHelps != (move.Blocked && tc.newNodeHelps) {
					t.Errorf("%s: a new node helps is %t", m.Name, move.NewNodeHelps)
				}
			}
		})
	}
}
