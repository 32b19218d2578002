package sim

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// readTimeout is when the operator's real client gives up.
const readTimeout = 5 * time.Second

// timedCall is a request whose time the observer takes. Requests are concurrent, so they cannot share a clock.
type timedCall struct{ limit, took time.Duration }

type timedCallKey struct{}

// Time returns the delay that the model of slow members gives the call.
func (prober) Time(ctx context.Context, limit time.Duration, call func(context.Context) error) (time.Duration, error) {
	timed := &timedCall{limit: cmp.Or(limit, readTimeout), took: fastTime}
	err := call(context.WithValue(context.WithoutCancel(ctx), timedCallKey{}, timed))
	return timed.took, err
}

// late is read for a request that slow members delay. It fails if the caller does not wait that long.
func late[T any](ctx context.Context, c exclusiveClient, linearizable bool, call func() (T, error)) (T, error) {
	return read(c, func() (T, error) {
		answer, err := call()
		timed, is := ctx.Value(timedCallKey{}).(*timedCall)
		if w := c.e.world; is && w.slow != nil && err == nil {
			timed.took = min(timed.limit, fastTime+w.delay(c.target.PodUID, linearizable))
			if w.slow.longestWait = max(w.slow.longestWait, timed.took); timed.took == timed.limit {
				return *new(T), context.DeadlineExceeded
			}
		}
		return answer, err
	})
}

// delay is how late the member answers. A linearizable read also waits for its disk, the leader and a quorum.
func (w *world) delay(uid string, linearizable bool) time.Duration {
	var own, leader time.Duration
	var voters []time.Duration
	for _, p := range w.runningPods() {
		state, _ := w.etcd.State(string(p.pod.UID))
		delay := w.slow.links[p.c.node]
		if w.cpuUsed(p.pod) < w.slow.millicores {
			delay += slowTime
		}
		if linearizable && w.writesNow(p.pod) {
			delay += 2 * w.fsyncTime(p.pod)
		}
		if string(p.pod.UID) == uid {
			own = delay
		}
		if state.Leader == state.MemberID {
			leader = delay
		}
		if !state.Learner && state.Leader != 0 && p.pod.DeletionTimestamp == nil && !w.cut[p.pod.UID] {
			voters = append(voters, delay)
		}
	}
	if slices.Sort(voters); !linearizable || len(voters) == 0 {
		return own
	}
	return max(own, leader, voters[min(int(*w.cluster().Spec.Replicas)/2, len(voters)-1)])
}

// writesNow reports whether the member has received entries since the last tick. An idle disk delays nothing.
func (w *world) writesNow(pod *corev1.Pod) bool {
	c := w.slow.counters[string(pod.UID)]
	return c == nil || c.entries != w.puts+w.slow.entries
}

func (w *world) fsyncTime(pod *corev1.Pod) time.Duration {
	pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcOf(pod))
	if exists && w.slow.class != "" && *pvc.Spec.StorageClassName == w.slow.class {
		return slowTime
	}
	return cmp.Or(w.slow.disks[w.idIn(pod)], fastTime)
}

func (w *world) cpuUsed(pod *corev1.Pod) int64 {
	if limit := pod.Spec.Containers[0].Resources.Limits.Cpu(); !limit.IsZero() {
		return min(w.slow.millicores, limit.MilliValue())
	}
	return w.slow.millicores
}
