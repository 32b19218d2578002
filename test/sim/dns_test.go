package sim

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
)

// dnsActions recreate Pods and transfer leadership, while DNS returns the former address of a recreated Pod.
func dnsActions(w *world) []action {
	return []action{
		{"the user restarts all members", 10, always, func(*draws) { w.restartAll() }},
		{"the user prefers one of the first members as leader", 5, always, func(r *draws) {
			w.annotate(v1alpha1.AnnotationPreferredLeader, fmt.Sprintf("%s-%d", clusterName, number(r, "slot", 0, 2)))
		}},
		{"a member counts a working peer as disconnected", 5, always, func(r *draws) {
			pod, peer := anyPod(r, w), w.podNamed(fmt.Sprintf("%s-%d", clusterName, number(r, "peer", 0, 2)))
			if pod != nil && peer != nil {
				w.log("%s counts %s as disconnected", pod.Name, peer.Name)
				w.etcd.Misreport(string(pod.UID), string(peer.UID))
			}
		}},
	}
}

func dnsMutants() []mutant {
	return []mutant{{
		name:   "take healthy followers for connected",
		breaks: "a voter is stopped, and the leadership moved, only while the remaining voters reach each other",
		themes: "dns",
		edits:  []mutation{{planDir + "procedures/leader.go", "\t\tcase l.Up():", "\t\tcase l.Up() || MUTANT:"}},
	}, {
		name:   "ask only the leader for a removal",
		breaks: "a removal does not wait for a leader that counts a working peer as disconnected",
		themes: "dns", focus: "working peer|scales",
		edits: []mutation{{"internal/operator/act/removal.go", "if !isTemporaryEtcdRefusal(answer)", "if MUTANT || !isTemporaryEtcdRefusal(answer)"}},
	}}
}
