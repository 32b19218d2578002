package sim

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// requestActions are user requests through single spec fields and annotations, and etcd's corruption alarms.
func requestActions(w *world) []action {
	return []action{
		{"the user asks for a restart", 3, always, func(*draws) { w.restartAll() }},
		{"the user gives clients time in rollouts", 2, always, func(r *draws) {
			seconds := pick(r, "seconds", []int32{v1alpha1.DefaultMinReadySeconds, 60})
			w.editSpec("minReadySeconds", func(s *v1alpha1.EtcdClusterSpec) { s.MinReadySeconds = &seconds })
		}},
		{"the user edits the repair", 3, always, func(r *draws) {
			w.editRepair(&v1alpha1.RepairSpec{
				Mode:  new(pick(r, "mode", []v1alpha1.RepairMode{v1alpha1.RepairAutomatic, v1alpha1.RepairManual})),
				After: &metav1.Duration{Duration: time.Duration(number(r, "minutes", 0, 10)) * time.Minute},
			})
		}},
		{"a person asks for the replacement of a member", 3, always, func(r *draws) {
			n := number(r, "member", 0, 6)
			if members := w.truth().members; len(members) > 0 {
				w.annotate(v1alpha1.AnnotationReplaceMember, fmt.Sprintf("%x", members[n%len(members)].ID))
			}
		}},
		{"a person prefers a leader", 3, always, func(r *draws) {
			w.annotate(v1alpha1.AnnotationPreferredLeader, fmt.Sprintf("%s-%d", clusterName, number(r, "slot", 0, 4)))
		}},
		{"the user edits the maintenance window", 3, always, func(r *draws) {
			opens := w.now.Add(time.Duration(number(r, "opens", -5, 20)) * time.Minute)
			w.editWindow(opens, time.Duration(number(r, "minutes", 1, 30))*time.Minute)
		}},
		{"data is deleted while the maintenance window is closed", 3, always, func(r *draws) {
			w.fragment(number(r, "minutes", 0, 3))
			minutesPass(w, number(r, "minutes after", 1, 8))
		}},
		{"the user asks for an etcd that crashes", 3, sameVersion, func(r *draws) {
			w.editToCrash(pick(r, "minor", []string{"", "", "3.5", "3.6", "3.7"}))
		}},
		{"the user takes back an etcd that crashes", 3, always, func(*draws) { w.undoCrash() }},
		{"the data of a member is corrupt", 3, always, func(r *draws) {
			named := pick(r, "named", []string{namedByRelease, namedByRelease, another, noMember})
			if pod := anyPod(r, w); pod != nil {
				w.corrupt(pod, named)
			}
		}},
		{"all Pods are deleted, and the data of one is corrupt", 2, durable, func(r *draws) {
			if pod := anyPod(r, w); pod != nil {
				w.corruptInOutage(pod)
			}
		}},
	}
}
