package sim

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd"
)

const (
	fastTime = 2 * time.Millisecond
	slowTime = 200 * time.Millisecond
)

// slowness models the members' metrics. Slow members still keep up: only their figures show it.
type slowness struct {
	// disks are the IDs of members whose volumes are slow, and class is a StorageClass whose volumes all are.
	disks map[uint64]bool
	class string
	// links are the nodes with a slow network.
	links map[string]bool
	// millicores is how much CPU each member would use.
	millicores int64
	// overloaded members report their status, but finish no read in time.
	overloaded bool

	// counters are by Pod UID.
	counters map[string]*counters
	// entries counts the lists of alarms, which are entries in the log of etcd, but not of its model.
	entries uint64
	// waited is how long operators have waited for reads since the last tick.
	waited atomic.Int64

	// transfers are those since the last change of the faults or the Pods.
	transfers [][2]uint64
	// needed counts the ticks for which an avoided member has been needed.
	needed int
}

type counters struct {
	etcd.Load

	applied uint64
	// routed reports whether clients could connect to the Pod at some time.
	routed bool
}

func newSlowness() *slowness {
	return &slowness{disks: map[uint64]bool{}, links: map[string]bool{}, counters: map[string]*counters{}}
}

// observerNow is the observer's clock, on which slow reads take time.
func (w *world) observerNow() time.Time {
	if w.slow == nil {
		return w.now
	}
	return w.now.Add(time.Duration(w.slow.waited.Load()))
}

// delayRead makes a read slow if a link or the CPU is. A slow disk delays none, which is the hardest case to detect.
func (s *slowness) delayRead() {
	if s != nil && (len(s.links) > 0 || s.millicores > 0) {
		s.waited.Add(int64(slowTime / 2))
	}
}

func (s *slowness) addEntry() {
	if s != nil {
		s.entries++
	}
}

// readLoad is etcd.ReadLoad of the member at the address.
func (w *world) readLoad(_ context.Context, address string, member uint64) (etcd.Load, error) {
	if w.slow == nil {
		return etcd.Load{}, nil
	}
	uid, err := w.metricsAt(address, member)
	if err != nil || w.slow.counters[uid] == nil {
		return etcd.Load{}, err
	}
	load := w.slow.counters[uid].Load
	load.At, load.RoundTrips = w.now, maps.Clone(load.RoundTrips)
	return load, nil
}

// tickSlowness advances the counters, and checks the invariants of slow members.
func (w *world) tickSlowness() {
	if w.slow == nil {
		return
	}
	w.slow.waited.Store(0)
	pods := w.runningPods()
	for _, p := range pods {
		uid := string(p.pod.UID)
		if w.slow.counters[uid] == nil {
			w.slow.counters[uid] = &counters{
				Load: etcd.Load{Process: float64(w.now.Unix()), RoundTrips: map[uint64]etcd.Timings{}},
			}
			w.slow.transfers = nil
		}
		c := w.slow.counters[uid]
		c.routed = c.routed || w.selects(p.pod.Name, p.pod)
		w.countFsyncs(p.pod, c)
		used := w.slow.millicores
		if limit := p.pod.Spec.Containers[0].Resources.Limits.Cpu(); !limit.IsZero() {
			used = min(used, limit.MilliValue())
		}
		c.CPU += w.pace * time.Duration(used) / 1000
		for _, peer := range pods {
			if id := w.idIn(peer.pod); peer.pod.UID != p.pod.UID {
				c.RoundTrips[id] = oneMore(c.RoundTrips[id], w.slow.links[p.c.node] || w.slow.links[peer.c.node])
			}
		}
	}
	w.checkAvoided()
}

// countFsyncs adds an fsync if the member has received entries. So an idle cluster shows nothing.
func (w *world) countFsyncs(pod *corev1.Pod, c *counters) {
	client, err := w.etcd.Dialer().Client(
		etcd.Target{Cluster: "truth", PodUID: string(pod.UID), Address: w.kube.address(pod)})
	if err != nil {
		return
	}
	status, err := client.Status(context.Background())
	if err != nil || status.Applied+w.slow.entries == c.applied {
		return
	}
	slow := w.slow.disks[status.MemberID]
	if pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcOf(pod)); exists && w.slow.class != "" {
		slow = slow || *pvc.Spec.StorageClassName == w.slow.class
	}
	c.applied, c.Fsyncs = status.Applied+w.slow.entries, oneMore(c.Fsyncs, slow)
}

func oneMore(t etcd.Timings, slow bool) etcd.Timings {
	took := fastTime
	if slow {
		took = slowTime
	}
	return etcd.Timings{Count: t.Count + 1, Seconds: t.Seconds + took.Seconds()}
}

func (w *world) idIn(pod *corev1.Pod) uint64 {
	state, _ := w.etcd.State(string(pod.UID))
	return state.MemberID
}

// selects reports whether the Service selects the Pod.
func (w *world) selects(service string, pod *corev1.Pod) bool {
	svc, exists := get[*corev1.Service](w.store, namespace, service)
	if !exists {
		return false
	}
	for key, value := range svc.Spec.Selector {
		if pod.Labels[key] != value {
			return false
		}
	}
	return true
}

// avoided names the voters that their own Services leave out.
func (w *world) avoided() []string {
	var names []string
	for _, pod := range w.voterPods() {
		if _, exists := get[*corev1.Service](w.store, namespace, pod.Name); exists && !w.selects(pod.Name, pod) {
			names = append(names, pod.Name)
		}
	}
	return names
}

// hasStrandedClients reports whether the Pod is avoided, and may have clients from before that.
func (w *world) hasStrandedClients(pod *corev1.Pod) bool {
	if w.slow == nil || w.slow.counters[string(pod.UID)] == nil {
		return false
	}
	return w.slow.counters[string(pod.UID)].routed && !w.selects(pod.Name, pod)
}

func (w *world) voterPods() []*corev1.Pod {
	return slices.DeleteFunc(all[*corev1.Pod](w.store), func(pod *corev1.Pod) bool {
		return pod.Labels[metadata.LabelRole] != metadata.RoleVoter
	})
}

// checkAvoided: at most a minority is avoided, and no member is avoided for long while it is needed.
func (w *world) checkAvoided() {
	const patience = 3
	voters, avoided := int(*w.cluster().Spec.Replicas), w.avoided()
	if 2*len(avoided) >= voters && len(avoided) > 0 {
		w.fail("%v are avoided, which is no minority of %d", avoided, voters)
	}
	ready, serving := 0, 0
	for _, pod := range w.voterPods() {
		isReady := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }
		if slices.ContainsFunc(pod.Status.Conditions, isReady) && pod.DeletionTimestamp == nil {
			ready++
			if w.selects(metadata.ClientServiceName(clusterName), pod) {
				serving++
			}
		}
	}
	if w.slow.needed++; 2*serving > voters || serving == ready {
		w.slow.needed = 0
	}
	if w.slow.needed > patience {
		w.fail("the client Service leads to %d of %d voters, although %d are ready", serving, voters, ready)
	}
}

// checkNoFlapping: while nothing changes, no transfer of the leadership is repeated.
func (w *world) checkNoFlapping(pod string, to uint64) {
	if w.slow == nil {
		return
	}
	state, _ := w.etcd.State(pod)
	transfer := [2]uint64{state.MemberID, to}
	if slices.Contains(w.slow.transfers, transfer) {
		w.fail("the leadership flaps: it moves from %x to %x again", state.MemberID, to)
	}
	w.slow.transfers = append(w.slow.transfers, transfer)
}
