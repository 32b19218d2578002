package member

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestPod_DefaultSpreadNextToTheUsersRules(t *testing.T) {
	const (
		nodes, zones    = "topologyKey: kubernetes.io/hostname", "topologyKey: topology.kubernetes.io/zone"
		members, others = ", labelSelector: {matchLabels: {quorate.dev/cluster: demo}}", ", labelSelector: {matchLabels: {app: etcd}}"
		voters          = ", labelSelector: {matchLabels: {quorate.dev/role: voter}}"
		hard, soft      = ", whenUnsatisfiable: DoNotSchedule", ", whenUnsatisfiable: ScheduleAnyway"
		first, anti     = "topologySpreadConstraints[0]", "affinity.podAntiAffinity"
	)
	spread := func(rule string) string { return "topologySpreadConstraints: [{maxSkew: 1, " + rule + "}]" }
	requires := func(term string) string {
		return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + term + "}]}}"
	}
	prefers := func(term string) string {
		return "affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {" + term + "}}]}}"
	}
	for name, row := range map[string]struct {
		spec, optOut, selectsNone string
		ownPreference             bool
	}{
		"no rule":                                  {spec: "{}"},
		"required zones":                           {spec: spread(zones + hard)},
		"preferred zones":                          {spec: spread(zones + soft)},
		"required zones for other Pods":            {spec: spread(zones + hard + others), selectsNone: first},
		"required nodes":                           {spec: spread(nodes + hard), optOut: first},
		"required nodes for other Pods":            {spec: spread(nodes + hard + others), optOut: first, selectsNone: first},
		"ScheduleAnyway":                           {spec: spread(nodes + soft), optOut: first},
		"ScheduleAnyway for voters":                {spec: spread(nodes + soft + voters), optOut: first},
		"ScheduleAnyway for other Pods":            {spec: spread(nodes + soft + others), selectsNone: first},
		"a required anti-affinity":                 {spec: requires(zones + members), optOut: anti, ownPreference: true},
		"a required anti-affinity to other Pods":   {spec: requires(nodes + others), selectsNone: anti},
		"a required anti-affinity to a namespace":  {spec: requires(nodes + members + ", namespaces: [other]")},
		"a preferred anti-affinity":                {spec: prefers(nodes + members), ownPreference: true},
		"a preferred anti-affinity for other Pods": {spec: prefers(nodes + others), selectsNone: anti},
	} {
		t.Run(name, func(t *testing.T) {
			var spec v1alpha1.PodSpec
			if err := yaml.UnmarshalStrict([]byte(row.spec), &spec); err != nil {
				t.Fatal(err)
			}
			c := spectest.Cluster(spectest.PodSpec(spec))
			short := func(path string) string { return strings.TrimPrefix(path, "spec.podTemplate.spec.") }
			if optOut, none := short(SpreadOptOut(c)), short(RuleWithoutMembers(c)); optOut != row.optOut || none != row.selectsNone {
				t.Errorf("%q opts out, and %q selects no member; want %q and %q", optOut, none, row.optOut, row.selectsNone)
			}
			pod := Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{})
			if hasDefaultSpread(pod) != (row.optOut == "") || slices.ContainsFunc(Separation(c), isDefaultSpread) {
				t.Errorf("the Pod has %v, and the predictions use %v", pod.Spec.TopologySpreadConstraints, Separation(c))
			}
			isDefault := func(term corev1.WeightedPodAffinityTerm) bool { return term.Weight == 100 }
			if terms := pod.Spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution; slices.ContainsFunc(terms, isDefault) == row.ownPreference {
				t.Errorf("the Pod prefers %v", terms)
			}
		})
	}
}

func TestPod_ApartLabelFormat(t *testing.T) {
	for replicas, skew := range map[int32]int32{1: 0, 3: 1, 5: 2} {
		for _, moves := range []bool{false, true} {
			c := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = &replicas })
			pod := Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{InitialCluster: "demo-0=http://demo-0", MovesApart: moves})
			p, err := ParsePod(c.Name, pod)
			labeled := pod.Labels["quorate.dev/apart"] == "true"
			if err != nil || p.DefaultSpread != (skew > 0) || labeled != (moves && skew > 0) || p.Counted != labeled {
				t.Errorf("%d members, moving: %t: the Pod has the labels %v, and is read as %+v (%v)", replicas, moves, pod.Labels, p, err)
			}
			if s := pod.Spec.TopologySpreadConstraints; skew > 0 && (s[0].MaxSkew != skew || *s[0].MinDomains != replicas) {
				t.Errorf("%d members get %v", replicas, s)
			}
		}
	}
}
