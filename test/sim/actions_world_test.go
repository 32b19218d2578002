package sim

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// nodeActions are node maintenance, which every cluster must survive.
func nodeActions(w *world) []action {
	node := func(r *draws) string { return pick(r, "node", w.kube.nodes) }
	return []action{
		{"a node is drained", 3, always, func(r *draws) { w.kube.drain(node(r)) }},
		{"all nodes are drained at once", 3, always, func(*draws) {
			for _, n := range w.kube.nodes[1:] {
				w.kube.drain(n)
			}
		}},
		{"a node is cordoned, or its maintenance ends", 3, always, func(r *draws) {
			if n := node(r); flip(r, "cordoned") {
				w.kube.cordon(n, true)
			} else {
				w.kube.uncordon(n)
			}
		}},
		{"an image cannot be pulled, or can again", 3, always, func(r *draws) {
			v := pick(r, "version", versions())
			w.kube.unpullable[v] = !w.kube.unpullable[v]
			w.log("etcd %s cannot be pulled: %t", v, w.kube.unpullable[v])
		}},
		{"etcd runs out of space, or a person makes room", 3, always, func(r *draws) {
			if pod := anyPod(r, w); pod != nil && flip(r, "out of space") {
				w.alarm(pod)
			} else {
				w.log("the user disarms all alarms")
				w.disarm()
			}
		}},
		{"operators cannot reach a member, or can again", 3, always, func(r *draws) {
			if pod := anyPod(r, w); pod != nil {
				w.hide(pod, flip(r, "hidden"))
			}
		}},
		{"the user pauses or resumes", 3, always, func(r *draws) { w.pause(flip(r, "paused")) }},
	}
}

// volumeActions destroy more than an ephemeral cluster could survive.
func volumeActions(w *world) []action {
	node := func(r *draws) string { return pick(r, "node", w.kube.nodes) }
	return append(durableSequences(w), []action{
		{"the user hibernates or wakes the cluster", 2, durable, func(r *draws) {
			w.hibernate(flip(r, "asleep"))
		}},
		{"a node loses power", 2, durable, func(r *draws) { w.kube.powerOff(node(r)) }},
		{"a node boots", 2, durable, func(r *draws) { w.kube.powerOn(node(r)) }},
		{"a node is cut off, or is connected again", 2, durable, func(r *draws) {
			w.partition(node(r), flip(r, "cut off"))
		}},
		{"somebody vouches that a node is off, or withdraws that", 2, durable, func(r *draws) {
			w.kube.taintOutOfService(node(r), flip(r, "off"))
		}},
		{"a node is taken away", 2, durable, func(r *draws) { w.removeNode(node(r)) }},
		{"the latch is deleted", 2, durable, func(*draws) {
			if latch, exists := get[*corev1.ConfigMap](w.store, namespace, metadata.LatchName(clusterName)); exists && w.formed != 0 {
				w.deletedLatch = latch
				deleteNamed(w, "ConfigMap", latch.Name)
			}
		}},
		{"a backup tool copies all volumes", 2, durable, func(*draws) { w.snapshot() }},
		{"a backup tool puts an older copy in place of a volume", 6, durable, func(r *draws) {
			if pod := anyPod(r, w); pod != nil {
				w.suffer(pod, volumeForeign)
			}
		}},
		{"a member loses its data", 20, durable, func(r *draws) {
			what := pick(r, "how", mishaps())
			if pod := anyPod(r, w); pod != nil {
				w.suffer(pod, what)
			}
		}},
	}...)
}

// anyPod picks a member's Pod. Mishaps do not apply to the Pods that inspect volumes.
func anyPod(r *draws, w *world) *corev1.Pod {
	pods := slices.DeleteFunc(all[*corev1.Pod](w.store), func(p *corev1.Pod) bool {
		return p.Labels[metadata.ComponentLabel] == metadata.ComponentInspection || isHolder(p) || isPlaceholder(p)
	})
	if len(pods) == 0 {
		return nil
	}
	return pickPod(r, pods)
}

// editActions are edits of the spec other than its size.
func editActions(w *world) []action {
	return []action{
		{"the user edits the version", 3, sameVersion, func(r *draws) {
			w.editVersion(pick(r, "version", versions()))
		}},
		{"the user upgrades by a minor, and waits for it", 3, sameVersion, func(*draws) { upgrade(w) }},
		{"the user edits the template", 3, always, func(r *draws) {
			e := pickNamed(r, "edit", templateEdits(), func(e edit) string { return e.name })
			w.editSpec(e.name, e.do)
		}},
		{"the user edits the storage class", 3, always, func(r *draws) {
			w.editStorageClass(pick(r, "class", []string{"", "slow", "fast"}))
		}},
		{"the user edits the reclaim policy", 3, noRestores | notTakingOver, func(*draws) { w.swapReclaimPolicy() }},
	}
}

// upgrade requests the minor version after the last requested one, and lets the operator work for a while.
func upgrade(w *world) {
	c := w.cluster()
	if c == nil {
		return
	}
	at := slices.Index(versions(), ptr.Deref(c.Spec.Version, versions()[1]))
	if at+1 < len(versions()) {
		w.editVersion(versions()[at+1])
	}
	for range 30 {
		w.step(0)
	}
}
