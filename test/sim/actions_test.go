package sim

import (
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/etcdmodel"
)

// commonActions are part of every schedule.
func commonActions(w *world) []action {
	return append(sequenceActions(w), []action{
		{"time passes and an operator reconciles", 2, always, func(r *draws) {
			w.step(0)
		}},
		{operatorWorks, 8, always, func(r *draws) { w.workFor(drawPeriod(r, w, 2, 12)) }},
		{"an operator reconciles on a stale cache", 3, always, func(r *draws) { reconcileStale(r, w) }},
		{"time passes", 2, always, func(r *draws) {
			for range number(r, "ticks", 1, 8) {
				w.tick()
			}
		}},
		{"a client writes", 2, always, func(*draws) { put(w) }},
		{"the user scales", 3, always, func(r *draws) { scale(w, size(r)) }},
		{"a fault is due", 3, always, func(r *draws) { w.faults = append(w.faults, drawFault(r, w, "", 12)) }},
		{"a Service or the budget is deleted", 1, always, func(r *draws) {
			deleteFirst(w, pick(r, "kind", []string{"Service", "PodDisruptionBudget"}))
		}},
		{"a Pod is deleted", 2, always, func(r *draws) { losePod(r, w, "delete") }},
		{"a Pod is force-deleted", 1, always, func(r *draws) { losePod(r, w, "force") }},
		{"etcd is killed", 2, always, func(r *draws) { losePod(r, w, "kill") }},
		{"the operator restarts", 2, always, func(*draws) { w.restart(0) }},
		{"minutes pass, and an operator reconciles now and then", 1, always, func(r *draws) {
			minutesPass(w, number(r, "minutes", 1, 8))
		}},
		{"the EtcdCluster is deleted and created again", 1, sameUsers | noRestores | notTakingOver, func(r *draws) {
			how := pick(r, "how", []string{background, orphan})
			if ephemeral := w.ephemeral(); w.deleteCluster(how) {
				if w.formed == 0 { // the data is deleted too
					w.deleteBackups()
				}
				create(w, size(r), ephemeral)
			}
		}},
		{"the other operator reconciles", 1, secondOperator, func(*draws) { w.step(1) }},
		{"the faults end, and the cluster comes to rest", 1, always, func(*draws) { w.converge() }},
	}...)
}

// step lets an operator reconcile with an up-to-date cache, and advances time by a second.
func (w *world) step(operator int) {
	w.operators[operator].cache.sync()
	w.reconcile(operator)
	w.tick()
}

// minutesPass advances time in steps of ten seconds.
func minutesPass(w *world, minutes int) {
	w.pace = 10 * time.Second
	defer func() { w.pace = tickLength }()
	for range 6 * minutes {
		w.step(0)
	}
}

// watched are the kinds that an operator has in its cache.
func watched() []string {
	return []string{
		"Pod", "PersistentVolumeClaim", "ConfigMap", "Secret", "EtcdCluster", "Service", "PodDisruptionBudget",
	}
}

func reconcileStale(r *draws, w *world) {
	i := 0
	if w.hasSecondOperator() {
		i = number(r, "operator", 0, 1)
	}
	for _, kind := range watched() {
		advanceCache(r, w.operators[i].cache, kind, 4)
	}
	w.reconcile(i)
}

// drawFault draws a fault for one of the next calls (up to most) whose names start with at.
func drawFault(r *draws, w *world, at string, most int) fault {
	kinds := map[string]fault{
		"crash before": {crash: true}, "crash after": {crash: true, after: true}, "refusal": {},
		"lost request": {what: etcdmodel.DropRequest}, "lost reply": {what: etcdmodel.LoseReply},
	}
	if w.hasSecondOperator() {
		kinds["other operator"] = fault{other: true}
	}
	kind := pick(r, "fault", slices.Sorted(maps.Keys(kinds)))
	f := kinds[kind]
	if kind == "refusal" {
		f.refusal = pick(r, "answer", refusals())
	}
	f.at = at
	return aim(r, w, f, most)
}

func deleteFirst(w *world, kind string) {
	for _, obj := range sorted(w.store.objects, kind) {
		w.log("someone deletes %s %s", kind, obj.GetName())
		must(w.store.remove(refOf(obj), nil, false))
		return
	}
}

// losePod deletes a Pod. If the member's data would be lost with it, it does so only while the cluster can afford that:
// the operator is not to blame for what the schedule destroys.
func losePod(r *draws, w *world, how string) {
	pods := all[*corev1.Pod](w.store)
	if len(pods) == 0 {
		return
	}
	pod := pickPod(r, pods)
	last := w.ephemeral() && w.formed == 0 || w.formed != 0 && !w.kube.pvcStays(pod) && !w.affordable(pod)
	if how != "kill" && last {
		return
	}
	w.log("someone deletes Pod %s (%s)", pod.Name, how)
	switch how {
	case "kill":
		w.etcd.Stop(string(pod.UID))
	case "force":
		// On a partitioned node, the process keeps running until the kubelet learns of the deletion.
		if !w.partitioned[pod.Spec.NodeName] {
			w.etcd.Stop(string(pod.UID))
		}
		must(w.store.remove(refOf(pod), nil, true))
	default:
		must(w.store.remove(refOf(pod), nil, false))
	}
}
