package sim

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/etcd"
)

// Whom etcd's alarm names when the data of a member differs from the others'.
const (
	theRight = "whom its release names"
	another  = "another member"
	nobody   = "nobody"
)

// corrupt has the data of the member in the Pod differ, if the others can afford it, and etcd raise its alarm.
func (w *world) corrupt(pod *corev1.Pod, named string) {
	state, _ := w.etcd.State(string(pod.UID))
	t := w.truth()
	if m, listed := t.find(state.MemberID); w.formed == 0 || !listed || !m.Voter || !w.affordable(pod) {
		return
	}
	for _, other := range view[*corev1.Pod](w.store) {
		if claimOf(other) == "" && !w.affordable(pod, other) {
			return // an eviction before anybody has seen the alarm would take too much of ephemeral data
		}
	}
	w.etcd.Corrupt(string(pod.UID))
	id := uint64(0)
	switch named {
	case theRight:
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

// corruptAlarms are those that stand.
func (w *world) corruptAlarms() []etcd.Alarm {
	return slices.DeleteFunc(slices.Clone(w.etcd.Alarms(w.formed)), func(a etcd.Alarm) bool {
		return a.Type != etcd.AlarmCorrupt
	})
}

// calledCorrupt reports whether an alarm names the member, or names nobody while the member's data differs.
func (w *world) calledCorrupt(id uint64) bool {
	return slices.ContainsFunc(w.corruptAlarms(), func(a etcd.Alarm) bool {
		return a.MemberID == id || a.MemberID == 0 && w.etcd.Corrupted(w.formed, id)
	})
}

// checkRightData: the voters whose data is right stay a majority, whomever an alarm names. Where none stands, nobody
// could know.
func (w *world) checkRightData(leaving uint64) {
	if len(w.corruptAlarms()) == 0 {
		return
	}
	right := func(members []voter) (voters, right int) {
		for _, m := range members {
			if m.Voter {
				voters++
				if !w.etcd.Corrupted(w.formed, m.ID) {
					right++
				}
			}
		}
		return voters, right
	}
	t := w.truth()
	before, held := right(t.members)
	if after, holds := right(t.without(leaving)); 2*held > before && 2*holds <= after {
		w.fail("member %x is removed, after which the data of only %d of %d voters is right", leaving, holds, after)
	}
}

// settleCorruption stands for a person who has found out whose data is right, as the status asks. It tells whether
// anything was done.
func (w *world) settleCorruption(status string) bool {
	switch {
	case strings.Contains(status, "Find out whose data is right"):
		return w.deleteWrongData()
	case w.removeLost(status):
		return true
	case len(w.corruptAlarms()) > 0 && strings.Contains(status, "run etcdctl alarm disarm"):
		if !w.deleteWrongData() {
			w.log("a person clears the alarm")
			w.disarm()
		}
		return true
	case len(w.corruptAlarms()) > 0:
		return false
	}
	for _, m := range w.truth().members {
		id := resources.FormatID(m.ID)
		if w.etcd.Corrupted(w.formed, m.ID) && w.cluster().Annotations[v1alpha1.AnnotationReplaceMember] != id {
			w.annotate(v1alpha1.AnnotationReplaceMember, id)
			return true
		}
	}
	return false
}

// removeLost removes the first member that the status names as lost, which the operator does not do as long as nobody
// knows whose data is right.
func (w *world) removeLost(status string) bool {
	_, names, told := strings.Cut(status, "First remove the members whose data is lost (etcdctl member remove): ")
	for _, m := range w.cluster().Status.Members {
		id, err := resources.ParseID(ptr.Deref(m.ID, ""))
		if !told || err != nil || !strings.HasPrefix(names, m.Name) {
			continue
		}
		for _, pod := range view[*corev1.Pod](w.store) {
			target := etcd.Target{Cluster: aPerson, PodUID: string(pod.UID), Address: w.kube.address(pod)}
			c, err := w.etcd.Dialer().Client(target)
			if err == nil && c.Remove(context.Background(), id) == nil {
				w.log("a person removes %s, whose data is lost", m.Name)
				return true
			}
		}
	}
	return false
}

// deleteWrongData deletes the data that keeps members with the right one from starting.
func (w *world) deleteWrongData() bool {
	for _, pod := range all[*corev1.Pod](w.store) {
		state, known := w.etcd.State(string(pod.UID))
		if !known || pod.DeletionTimestamp != nil || !w.etcd.Corrupted(state.ClusterID, state.MemberID) {
			continue
		}
		w.log("a person deletes the data of %s, which is wrong", pod.Name)
		if claim := claimOf(pod); claim != "" {
			must(w.store.remove(ref{"PersistentVolumeClaim", pod.Namespace, claim}, nil, false))
		}
		must(w.store.remove(refOf(pod), nil, false))
		return true
	}
	return false
}
