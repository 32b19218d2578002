package main

import (
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestRemovalBegun(t *testing.T) {
	pdb := func(least int) picture {
		return picture{pdbs: []policyv1.PodDisruptionBudget{
			{Spec: policyv1.PodDisruptionBudgetSpec{MinAvailable: new(intstr.FromInt(least))}},
		}}
	}
	pvc := func(id, key string) picture {
		c := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{
			metadata.AnnotationMemberID: id,
		}}}
		if key != "" {
			c.Annotations[key] = "true"
		}
		return picture{pvcs: []corev1.PersistentVolumeClaim{c}}
	}
	for name, tc := range map[string]struct {
		picture picture
		want    bool
	}{
		"nothing is there":                   {picture{}, false},
		"the PDB at rest":                    {pdb(2), false},
		"a PDB that protects all voters":     {pdb(3), true},
		"a PDB without minAvailable":         {picture{pdbs: []policyv1.PodDisruptionBudget{{}}}, false},
		"a PVC without a removal annotation": {pvc("abc", ""), false},
		"its removal is about to be sent":    {pvc("abc", metadata.AnnotationRetiring), true},
		"it is removed already":              {pvc("abc", metadata.AnnotationRetired), true},
		"another member retires":             {pvc("def", metadata.AnnotationRetiring), false},
	} {
		if got := removalBegun(tc.picture, 0xabc); got != tc.want {
			t.Errorf("%s: begun is %t, want %t", name, got, tc.want)
		}
	}
}

func TestAwayFrom_SparesOperatorNode(t *testing.T) {
	on := func(nodes ...string) []memberState {
		var members []memberState
		for _, n := range nodes {
			members = append(members, memberState{pod: corev1.Pod{Spec: corev1.PodSpec{NodeName: n}}})
		}
		return members
	}
	for _, followers := range [][]memberState{on("a", "b"), on("b", "a"), on("b", "c")} {
		m, err := awayFrom("a", followers)
		if err != nil || m.pod.Spec.NodeName != "b" {
			t.Errorf("of %d followers, chose the one on %q (%v), want b", len(followers), m.pod.Spec.NodeName, err)
		}
	}
	if m, err := awayFrom("a", on("a", "a")); err == nil {
		t.Errorf("all followers are on the operator's node: chose the one on %q, want an error", m.pod.Spec.NodeName)
	}
}

func TestMemberList_RepairStages(t *testing.T) {
	voter := func(id uint64) *etcdserverpb.Member {
		name := map[uint64]string{1: "bench-0", 2: "bench-1", 3: "bench-2", 9: "bench-2"}[id]
		return &etcdserverpb.Member{
			ID: id, PeerURLs: []string{"https://" + name + ".bench-peers:2380"}, ClientURLs: []string{"https://demo:2379"},
		}
	}
	learner := func(urls ...string) *etcdserverpb.Member {
		m := voter(9)
		m.IsLearner, m.ClientURLs = true, urls
		return m
	}
	for name, tc := range map[string]struct {
		list                    []*etcdserverpb.Member
		removed, added, started bool
	}{
		"before":                     {[]*etcdserverpb.Member{voter(1), voter(2), voter(3)}, false, true, true},
		"the lost one is removed":    {[]*etcdserverpb.Member{voter(1), voter(2)}, true, false, false},
		"a learner is added":         {[]*etcdserverpb.Member{voter(1), voter(2), learner()}, true, true, false},
		"the learner has started":    {[]*etcdserverpb.Member{voter(1), voter(2), learner("https://demo:2379")}, true, true, true},
		"the learner was promoted":   {[]*etcdserverpb.Member{voter(1), voter(2), voter(9)}, true, true, true},
		"a voter that never started": {[]*etcdserverpb.Member{voter(1), voter(2), {ID: 9, PeerURLs: voter(9).PeerURLs}}, true, true, false},
	} {
		for what, got := range map[string]struct{ is, want bool }{
			"removed": {lacks(tc.list, 3) == nil, tc.removed},
			"added":   {lists(tc.list, "bench-2", anyMember) == nil, tc.added},
			"started": {lists(tc.list, "bench-2", started) == nil, tc.started},
		} {
			if got.is != got.want {
				t.Errorf("%s: %s is %t, want %t", name, what, got.is, got.want)
			}
		}
	}
}
