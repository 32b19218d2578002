package sim

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd"
)

// Which member etcd's alarm names when a member's data differs from the others'.
const (
	namedByRelease = "whom its release names"
	another        = "another member"
	noMember       = "nobody"
)

// corrupt corrupts the data of the member in the Pod, if the cluster can afford it, and has etcd raise its alarm.
func (w *world) corrupt(pod *corev1.Pod, named string) {
	if !w.mayCorrupt(pod) {
		return
	}
	state, _ := w.etcd.State(string(pod.UID))
	t := w.truth()
	w.etcd.Corrupt(string(pod.UID))
	id := uint64(0)
	switch named {
	case namedByRelease:
		w.etcd.FindCorrupt(string(pod.UID))
		w.log("the data of %s is corrupt, and etcd raises %v", pod.Name, w.corruptAlarms())
		w.seen.faults["CORRUPT names "+named]++
		return
	case another:
		at := slices.IndexFunc(t.members, func(m voter) bool { return m.ID == state.MemberID })
		id = t.members[(at+1)%len(t.members)].ID
	}
	w.log("the data of %s is corrupt, and etcd names %s: %x", pod.Name, named, id)
	w.seen.faults["CORRUPT names "+named]++
	alarms := slices.Clone(w.etcd.Alarms(w.formed))
	w.etcd.SetAlarms(w.formed, append(alarms, etcd.Alarm{MemberID: id, Type: etcd.AlarmCorrupt})...)
}

func (w *world) mayCorrupt(pod *corev1.Pod) bool {
	state, _ := w.etcd.State(string(pod.UID))
	if m, listed := w.truth().find(state.MemberID); w.formed == 0 || !listed || !m.Voter || !w.affordable(pod) {
		return false
	}
	// An eviction before the alarm is seen must not destroy too much ephemeral data.
	return !slices.ContainsFunc(view[*corev1.Pod](w.store), func(other *corev1.Pod) bool {
		return pvcOf(other) == "" && !w.affordable(pod, other)
	})
}

// corruptInOutage deletes all Pods, and corrupts the data of one without an alarm.
func (w *world) corruptInOutage(pod *corev1.Pod) {
	if !w.mayCorrupt(pod) || pvcOf(pod) == "" {
		return
	}
	w.log("all Pods are deleted, and the data of %s is corrupt", pod.Name)
	w.etcd.Corrupt(string(pod.UID))
	for _, p := range all[*corev1.Pod](w.store) {
		if !isHelper(p) {
			must(w.store.remove(refOf(p), nil, false))
		}
	}
}

// checkRaised: the operator raises the corruption alarm only if data is corrupt, and names only a corrupt member.
func (w *world) checkRaised(named uint64) {
	if !slices.ContainsFunc(w.truth().members, func(m voter) bool {
		return w.etcd.Corrupted(w.formed, m.ID) && (named == 0 || named == m.ID)
	}) {
		w.fail("the operator raises CORRUPT for member %x, whose data is correct", named)
	}
}

// corruptAlarms returns the active CORRUPT alarms.
func (w *world) corruptAlarms() []etcd.Alarm {
	return slices.DeleteFunc(slices.Clone(w.etcd.Alarms(w.formed)), func(a etcd.Alarm) bool {
		return a.Type != etcd.AlarmCorrupt
	})
}

// calledCorrupt reports whether an alarm names the member, or names no member while this one's data differs.
func (w *world) calledCorrupt(id uint64) bool {
	return slices.ContainsFunc(w.corruptAlarms(), func(a etcd.Alarm) bool {
		return a.MemberID == id || a.MemberID == 0 && w.etcd.Corrupted(w.formed, id)
	})
}

// checkCorrectData: the voters with correct data remain a majority, whichever member an alarm names. Without an alarm,
// the operator cannot know.
func (w *world) checkCorrectData(leaving uint64) {
	if len(w.corruptAlarms()) == 0 {
		return
	}
	correct := func(members []voter) (voters, correct int) {
		for _, m := range members {
			if m.Voter {
				voters++
				if !w.etcd.Corrupted(w.formed, m.ID) {
					correct++
				}
			}
		}
		return voters, correct
	}
	t := w.truth()
	before, held := correct(t.members)
	if after, holds := correct(t.without(leaving)); 2*held > before && 2*holds <= after {
		w.fail("member %x is removed, after which only %d of %d voters have correct data", leaving, holds, after)
	}
}

// settleCorruption acts as a user who has found out which members have correct data, as the status asks. It reports
// whether it did anything.
func (w *world) settleCorruption(status string) bool {
	switch {
	case strings.Contains(status, "Find out whose data is right"):
		return w.deleteWrongData()
	case w.removeLost(status):
		return true
	case len(w.corruptAlarms()) > 0 && strings.Contains(status, "run etcdctl alarm disarm"):
		if !w.deleteWrongData() {
			w.log("the user clears the alarm")
			w.disarm()
		}
		return true
	case len(w.corruptAlarms()) > 0:
		return false
	}
	for _, m := range w.truth().members {
		id := metadata.FormatID(m.ID)
		if w.etcd.Corrupted(w.formed, m.ID) && w.cluster().Annotations[v1alpha1.AnnotationReplaceMember] != id {
			w.annotate(v1alpha1.AnnotationReplaceMember, id)
			return true
		}
	}
	return false
}

// removeLost removes the first member that the status lists as lost. The operator does not do that while it is unknown
// whose data is correct.
func (w *world) removeLost(status string) bool {
	_, names, found := strings.Cut(status, "First remove the members whose data is lost (etcdctl member remove): ")
	for _, m := range w.cluster().Status.Members {
		id, err := metadata.ParseID(ptr.Deref(m.ID, ""))
		if !found || err != nil || !strings.HasPrefix(names, m.Name) {
			continue
		}
		for _, pod := range view[*corev1.Pod](w.store) {
			target := etcd.Target{Cluster: manualCaller, PodUID: string(pod.UID), Address: w.kube.address(pod)}
			c, err := w.etcd.Dialer().Client(target)
			if err == nil && c.Remove(context.Background(), id) == nil {
				w.log("the user removes %s, whose data is lost", m.Name)
				return true
			}
		}
	}
	return false
}

// deleteWrongData deletes the corrupt data that keeps the members with correct data from starting.
func (w *world) deleteWrongData() bool {
	for _, pod := range all[*corev1.Pod](w.store) {
		state, known := w.etcd.State(string(pod.UID))
		if !known || pod.DeletionTimestamp != nil || !w.etcd.Corrupted(state.ClusterID, state.MemberID) {
			continue
		}
		w.log("the user deletes the corrupt data of %s", pod.Name)
		if pvc := pvcOf(pod); pvc != "" {
			must(w.store.remove(ref{"PersistentVolumeClaim", pod.Namespace, pvc}, nil, false))
		}
		must(w.store.remove(refOf(pod), nil, false))
		return true
	}
	return false
}
