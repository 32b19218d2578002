//go:build integration

package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// What the next Pod of a case is.
const (
	// onZonalDisk and onLocalDisk restart a voter with its volume.
	onZonalDisk = "restart on a zonal disk"
	onLocalDisk = "restart on a local disk"
	// onNewDisk replaces a voter that has been removed.
	onNewDisk = "replacement"
	// inSurgeSlot joins while all ephemeral voters still run.
	inSurgeSlot = "ephemeral successor"
)

// The conditions of a node other than a taint, which is written as key:effect.
const (
	nodeDown     = "down"
	nodeCordoned = "cordoned"
	nodeRemoved  = "karpenter.sh/disrupted:NoSchedule"
)

// schedulingCase is a cluster of three voters, an edit, and the nodes and applications that its next Pod meets.
type schedulingCase struct {
	// zones has a letter for each node on which the cluster forms.
	zones         string
	before, after podTemplate
	next          string
	// nodes begin with those of zones.
	nodes        []drawnNode
	laterDefault bool
	// placeholderPreempts gives the placeholder the members' class.
	placeholderPreempts bool
}

// podTemplate is the part of spec.podTemplate.spec that scheduling depends on. The strings other than class are YAML.
type podTemplate struct {
	separation, tolerations, nodes string
	class                          string
	// cpuPercent is the request, as a share of a node.
	cpuPercent int64
}

type drawnNode struct {
	zone, pool, condition string
	// applications are the PriorityClasses of the Pods that share the CPU that the voters have left.
	applications []string
}

func (p podTemplate) apply(s *v1alpha1.EtcdClusterSpec) {
	fields := slices.DeleteFunc([]string{p.separation, p.tolerations, p.nodes}, func(f string) bool { return f == "" })
	s.PodTemplate = nil
	must(yaml.UnmarshalStrict([]byte("spec: {"+strings.Join(fields, ", ")+"}"), &s.PodTemplate))
	inPriorityClass(p.class)(s)
	takingPercent(p.cpuPercent)(s)
}

func (p podTemplate) hasAntiAffinity() bool { return strings.Contains(p.separation, "podAntiAffinity") }

const (
	overZones   = "topologyKey: topology.kubernetes.io/zone"
	overNodes   = "topologyKey: kubernetes.io/hostname"
	mustSpread  = ", maxSkew: 1, whenUnsatisfiable: DoNotSchedule"
	ofCluster   = ", labelSelector: {matchLabels: {quorate.dev/cluster: demo}}"
	ofEveryEtcd = ", labelSelector: {matchLabels: {app.kubernetes.io/name: etcd}}"

	tolerateOtherPool  = "tolerations: [{key: " + foreignTaint + ", operator: Exists}]"
	tolerateEverything = "tolerations: [{operator: Exists}]"
)

func spreadYAML(constraints ...string) string {
	return "topologySpreadConstraints: [{" + strings.Join(constraints, "}, {") + "}]"
}

func antiAffinityYAML(term string) string {
	return "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{" + term + "}]}}"
}

// separations are what an edit may ask for. The API server refuses the last three.
func separations() []string {
	return []string{
		"",
		spreadYAML(overZones + mustSpread),
		spreadYAML(overZones + mustSpread + ", minDomains: 3"),
		spreadYAML(overNodes + mustSpread),
		spreadYAML(overNodes + mustSpread + ", minDomains: 3"),
		spreadYAML(overZones+", maxSkew: 2, whenUnsatisfiable: DoNotSchedule", overNodes+mustSpread),
		spreadYAML(overZones + ", maxSkew: 1, whenUnsatisfiable: ScheduleAnyway"),
		spreadYAML(overZones + mustSpread + ", nodeTaintsPolicy: Honor"),
		spreadYAML(overNodes + mustSpread + ", nodeTaintsPolicy: Honor"),
		spreadYAML(overZones + mustSpread + ", nodeAffinityPolicy: Ignore"),
		spreadYAML(overZones + mustSpread + ofEveryEtcd + ", matchLabelKeys: [app.kubernetes.io/instance]"),
		spreadYAML(overNodes + mustSpread + ofCluster + ", matchLabelKeys: [pod-template-hash]"),
		antiAffinityYAML(overNodes + ofEveryEtcd),
		antiAffinityYAML(overZones + ofCluster),
		antiAffinityYAML(overZones + ofEveryEtcd + ", matchLabelKeys: [app.kubernetes.io/instance]"),
		antiAffinityYAML(overNodes + ofEveryEtcd + ", matchLabelKeys: [quorate.dev/cluster]"),
		antiAffinityYAML(overNodes + ofCluster + ", matchLabelKeys: [quorate.dev/cluster]"),
		antiAffinityYAML(overNodes + ", matchLabelKeys: [quorate.dev/cluster]"),
		spreadYAML(overZones + mustSpread + ", matchLabelKeys: [quorate.dev/cluster]"),
	}
}

// rareCases are those that few seeds reach. In each, the class changes while one more detail decides the answer.
func rareCases() map[string]schedulingCase {
	in := func(zone, pool string) drawnNode { return drawnNode{zone: zone, pool: pool} }
	three := []drawnNode{in("a", "first"), in("b", "first"), in("c", "first")}
	apart := antiAffinityYAML(overNodes + ofCluster)
	withSpare := func(before, after podTemplate, spare drawnNode) schedulingCase {
		before.cpuPercent, after.cpuPercent, after.class = 10, 10, "high"
		return schedulingCase{zones: "abc", next: inSurgeSlot, before: before, after: after, nodes: append(slices.Clone(three), spare)}
	}
	return map[string]schedulingCase{
		"the edit removes the toleration of the spare node": withSpare(
			podTemplate{separation: apart, tolerations: tolerateOtherPool}, podTemplate{separation: apart},
			drawnNode{zone: "a", condition: foreignTaint + ":NoSchedule"}),
		"the edit removes the anti-affinity that the voters still have": withSpare(
			podTemplate{separation: apart}, podTemplate{}, in("a", "first")),
		"the anti-affinity counts voters outside the new node selector": withSpare(
			podTemplate{}, podTemplate{separation: antiAffinityYAML(overZones + ofCluster), nodes: "nodeSelector: {pool: second}"},
			in("a", "second")),
		"two low victims are preferred to one voter": {
			zones: "abc", next: inSurgeSlot, before: podTemplate{cpuPercent: 60}, after: podTemplate{class: "high", cpuPercent: 60},
			nodes: append(slices.Clone(three), drawnNode{zone: "a", applications: []string{"negative", "negative"}}),
		},
		"a node without a zone is no domain for hostnames either": withSpare(
			podTemplate{}, podTemplate{separation: spreadYAML(overZones+mustSpread, overNodes+mustSpread)}, in("", "first")),
	}
}

func oneOf[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// drawSchedulingCase takes the separations in turn, and draws everything else.
func drawSchedulingCase(seed int) schedulingCase {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	c := schedulingCase{
		zones: oneOf(r, "a", "ab", "aab", "abc", "abc"), next: oneOf(r, onZonalDisk, onLocalDisk, onNewDisk, onNewDisk, inSurgeSlot, inSurgeSlot),
		laterDefault: r.IntN(6) == 0, placeholderPreempts: r.IntN(2) == 0,
	}
	c.before = drawFirstTemplate(r, c.zones)
	c.after = podTemplate{
		separation:  separations()[seed%len(separations())],
		tolerations: oneOf(r, "", "", c.before.tolerations, tolerateOtherPool, "tolerations: [{key: node.kubernetes.io/disk-pressure, operator: Exists}]", tolerateEverything),
		nodes:       oneOf(r, "", "", "", "nodeSelector: {pool: first}"),
		class:       oneOf(r, "", "negative", "low", "high", "high", "high", "high", "high", "high", c.before.class, c.before.class, "deleted"),
		cpuPercent:  oneOf(r, c.before.cpuPercent, c.before.cpuPercent, 50, 80),
	}
	if c.after.tolerations == tolerateEverything && strings.Contains(c.after.separation, "Honor") {
		c.after.tolerations = "" // there would be no taint to honor
	}
	hasApplications := r.IntN(3) == 0
	for i := range len(c.zones) + r.IntN(4) {
		c.nodes = append(c.nodes, drawNode(r, c.zones[min(i, len(c.zones)):], hasApplications))
	}
	return c
}

// drawFirstTemplate draws a template with which three members fit on the nodes.
func drawFirstTemplate(r *rand.Rand, zones string) podTemplate {
	p := podTemplate{
		tolerations: oneOf(r, "", "", tolerateOtherPool), class: oneOf(r, "", "", "", "negative", "low", "high"),
		cpuPercent: oneOf[int64](r, 10, 30),
	}
	if len(zones) == 3 {
		p.separation = oneOf(r, "", "", spreadYAML(overNodes+mustSpread+", minDomains: 3"), antiAffinityYAML(overNodes+ofCluster))
		p.cpuPercent = oneOf[int64](r, 10, 30, 60)
	}
	return p
}

// drawNode draws a node in the first of the zones, or a spare node if there is none.
func drawNode(r *rand.Rand, zones string, hasApplications bool) drawnNode {
	n := drawnNode{zone: oneOf(r, "a", "b", "c", "c", "d", ""), pool: oneOf(r, "first", "first", "first", "second")}
	troubled := r.IntN(2) == 0
	if zones != "" {
		n.zone, troubled = zones[:1], r.IntN(5) == 0
	}
	if troubled {
		n.condition = oneOf(r, nodeDown, nodeDown, nodeCordoned, nodeRemoved,
			foreignTaint+":NoSchedule", foreignTaint+":NoSchedule", foreignTaint+":NoExecute", foreignTaint+":PreferNoSchedule",
			corev1.TaintNodeDiskPressure+":NoSchedule", corev1.TaintNodeMemoryPressure+":NoSchedule",
			corev1.TaintNodePIDPressure+":NoSchedule", corev1.TaintNodeNetworkUnavailable+":NoSchedule")
	}
	if hasApplications {
		for range oneOf(r, 0, 1, 1, 2, 3) {
			n.applications = append(n.applications, oneOf(r, "", "", "negative", "low", "high"))
		}
	}
	return n
}

func (c schedulingCase) String() string {
	return fmt.Sprintf("%s; a later default: %t\nbefore: %+v\nafter:  %+v\nnodes:  %+v", c.next, c.laterDefault, c.before, c.after, c.nodes)
}
