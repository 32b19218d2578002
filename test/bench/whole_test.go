package main

import (
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestWhole_CheckPods(t *testing.T) {
	pod := func(uid types.UID, container string) corev1.Pod {
		p := memberPod(container, false)
		p.UID, p.Status.PodIP = uid, "10.0.0.1"
		return p
	}
	old, fresh, ending := pod("1", "x"), pod("2", "y"), pod("3", "z")
	ending.DeletionTimestamp = new(metav1.Now())
	deleted, restarted := whole{voters: 1, deleted: []memberState{{pod: old}}}, whole{voters: 1, restarted: []memberState{{pod: old}}}
	for name, tc := range map[string]struct {
		whole whole
		pods  []corev1.Pod
		want  bool
	}{
		"the deletion is not seen yet":    {deleted, []corev1.Pod{old}, false},
		"the Pod is gone":                 {deleted, nil, false},
		"its successor, ready or not":     {deleted, []corev1.Pod{fresh}, true},
		"a surplus Pod is still stopping": {whole{voters: 1}, []corev1.Pod{old, ending}, false},
		"a Pod is stopping":               {whole{voters: 1}, []corev1.Pod{ending}, false},
		"the container from before":       {restarted, []corev1.Pod{old}, false},
		"a new container in the same Pod": {restarted, []corev1.Pod{pod("1", "y")}, true},
	} {
		if err := tc.whole.checkPods(tc.pods); (err == nil) != tc.want {
			t.Errorf("%s: %v, want whole: %t", name, err, tc.want)
		}
	}
}

func TestWhole_CheckList(t *testing.T) {
	urls := []string{"https://demo:2379"}
	w := whole{voters: 2, removed: running3(1)[2:]}
	for name, tc := range map[string]struct {
		others []*etcdserverpb.Member
		want   bool
	}{
		"a new voter":            {[]*etcdserverpb.Member{{ID: 9, ClientURLs: urls}}, true},
		"the lost member":        {[]*etcdserverpb.Member{{ID: 3, ClientURLs: urls}}, false},
		"a learner":              {[]*etcdserverpb.Member{{ID: 9, ClientURLs: urls, IsLearner: true}}, false},
		"a voter that never ran": {[]*etcdserverpb.Member{{ID: 9}}, false},
		"a learner in addition":  {[]*etcdserverpb.Member{{ID: 9, ClientURLs: urls}, {ID: 8, IsLearner: true}}, false},
	} {
		if err := w.checkList(append(tc.others, &etcdserverpb.Member{ID: 1, ClientURLs: urls})); (err == nil) != tc.want {
			t.Errorf("%s: %v, want whole: %t", name, err, tc.want)
		}
	}
}

func TestPlan_RoundsRepeatOnlyRepeatableOperations(t *testing.T) {
	o, err := parseFlags([]string{"-only=upgrade,leader,scale", "-rounds=2"})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, op := range o.plan(sizeLarge) {
		got = append(got, op.name)
	}
	want := []string{scaleUp, scaleDown, scaleUp, scaleDown, leaderDeleted, leaderDeleted, upgradeDone}
	if !slices.Equal(got, want) {
		t.Errorf("the plan is %q, want %q", got, want)
	}
}
