package sim

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// drawPool sets up few nodes, so that required separation often lacks one.
func drawPool(r *draws, w *world) {
	must(w.store.create(&storagev1.StorageClass{
		Name: defaultClass, Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}}))
	w.kube.install(hardware{
		zones:      pick(r, "zones", []string{"abc", "abc", "abca", "abcA", "aaa", "aab", "aa", "a"}),
		zonalDisks: pick(r, "disks", []string{"zonal", "zonal", "local"}) == "zonal",
	})
}

func separationActions(w *world) []action {
	k := w.kube
	node := func(r *draws) string { return pick(r, "node", k.nodes) }
	zone := func(r *draws) string { return pick(r, "zone", []string{"a", "b", "c"}) }
	return []action{
		{"the user edits the required separation", 5, inZones, func(r *draws) { editSeparation(r, w) }},
		{"the user edits the PriorityClass", 4, inZones, func(r *draws) {
			class := pick(r, "class", []string{"high", "high", "low", "negative", "none"})
			w.editSpec("PriorityClass "+class, inPriorityClass(strings.TrimSuffix(class, "none")))
		}},
		{"the PriorityClass high is created again with a higher value", 0, inZones, func(*draws) {
			w.log("the PriorityClass high has a higher value")
			w.admission.raisedClass = "high"
		}},
		{"the user restarts the members", 2, inZones, func(*draws) { w.restartAll() }},
		{"the autoscaler changes", 4, inZones, func(r *draws) { k.startAutoscaler(drawAutoscaler(r, k)) }},
		{"a node is added", 1, inZones, func(r *draws) { k.addNodeIn(zone(r)) }},
		{"a node is closed to new Pods, or opened", 3, inZones, func(r *draws) {
			name, how := node(r), pick(r, "how", []string{"cordon", "taint", "open"})
			k.cordon(name, how == "cordon")
			k.taint(name, how == "taint")
		}},
		{"a node hangs", 4, inZones | durable, func(r *draws) { k.powerOff(node(r)) }},
		{"a zone fails", 1, inZones | durable, func(r *draws) { k.failZone(zone(r)) }},
		{"all nodes and zones return", 2, inZones, func(*draws) {
			clear(k.pool.soldOut)
			w.reviveNodes()
		}},
		{"a node is deleted, and its zonal disks stay", 1, inZones | durable, func(r *draws) {
			if name := node(r); k.pool.zonalDisks && len(k.nodes) > 1 {
				w.log("%s is deleted", name)
				k.destroyNode(name)
			}
		}},
		{"up to 40 minutes pass", 6, inZones, func(r *draws) {
			defer func() { w.pace = tickLength }()
			w.pace = 30 * time.Second
			for range 2 * number(r, "minutes", 5, 40) {
				w.step(0)
			}
		}},
	}
}

func editSeparation(r *draws, w *world) {
	rules := map[string]specEdit{
		"none": defaultPlacement, "separate nodes": requireNodes, "three zones": requireZones,
		"a spread over nodes": spreadOver(corev1.LabelHostname),
	}
	name := pick(r, "rule", slices.Sorted(maps.Keys(rules)))
	w.editSpec("separation: "+name, func(s *v1alpha1.EtcdClusterSpec) {
		removeSeparation(s)
		rules[name](s)
	})
}

var removeSeparation = inPod(func(p *v1alpha1.PodSpec) { p.Affinity, p.TopologySpreadConstraints = nil, nil })

// drawAutoscaler draws one that deletes nodes only if their disks outlive them.
func drawAutoscaler(r *draws, k *kube) autoscaler {
	list := []autoscaler{fixedSize, atMinimum, aboveMinimum, packing}
	a := pickNamed(r, "autoscaler", list, func(a autoscaler) string { return a.name })
	if !k.pool.zonalDisks {
		a.packs, a.deletesAfter = false, 365*24*time.Hour
	}
	return a
}

func (k *kube) failZone(zone string) {
	k.world.log("zone %s fails", zone)
	k.pool.soldOut[zone] = true
	for _, node := range k.nodesIn(zone) {
		k.powerOff(node)
	}
}

// endShortage gives every pending Pod a node from now on.
func (w *world) endShortage() {
	if k := w.kube; k.pool.zones != "" {
		clear(k.pool.soldOut)
		for _, node := range k.nodes {
			k.taint(node, false)
		}
		k.startAutoscaler(autoscaler{name: "fast", growth: 99, arrival: 10 * time.Second})
	}
}

// helpSeparation removes a rule that no new node can satisfy, if the status advises that.
func (w *world) helpSeparation(status string) bool {
	before := w.store.version
	if says(status, "remove it until the members are spread") || says(status, "or remove the rule") {
		w.editSpec("no required separation", removeSeparation)
	}
	return w.store.version != before
}

// checkNoPlaceholder: a cluster at rest asks for no node.
func checkNoPlaceholder(w *world) {
	if slices.ContainsFunc(view[*corev1.Pod](w.store), isPlaceholder) {
		w.fail("the cluster is at rest, but a placeholder is left")
	}
}
