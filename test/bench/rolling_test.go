package main

import (
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/test/recorder"
)

// running3 are members 1 to 3, of which one leads.
func running3(leader uint64) []memberState {
	var members []memberState
	for id := uint64(1); id <= 3; id++ {
		status := &clientv3.StatusResponse{Leader: leader, Header: &etcdserverpb.ResponseHeader{MemberId: id}}
		members = append(members, memberState{status: status})
	}
	return members
}

func TestNextToChange_FollowersBeforeLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		leader           uint64
		done             []uint64
		next, transferee uint64
	}{
		"a follower is the first":                         {leader: 1, next: 2},
		"then the other one":                              {leader: 1, done: []uint64{2}, next: 3, transferee: 2},
		"the leader is the last, and a changed one leads": {leader: 1, done: []uint64{2, 3}, next: 1, transferee: 3},
		"leadership was transferred meanwhile":            {leader: 2, done: []uint64{2}, next: 1, transferee: 2},
		"no member is left":                               {leader: 2, done: []uint64{1, 2, 3}, transferee: 2},
		"without a leader all are followers":              {leader: 0, done: []uint64{1}, next: 2, transferee: 1},
	} {
		t.Run(name, func(t *testing.T) {
			done := map[uint64]bool{}
			for _, id := range tc.done {
				done[id] = true
			}
			next, transferee := nextToChange(running3(tc.leader), done)
			for what, m := range map[string]struct {
				got  memberState
				want uint64
			}{"next": {next, tc.next}, "transferee": {transferee, tc.transferee}} {
				got := uint64(0)
				if m.got.status != nil {
					got = m.got.id()
				}
				if got != m.want {
					t.Errorf("%s is member %d, want %d (0: none)", what, got, m.want)
				}
			}
		})
	}
}

func memberPod(container string, ready bool) corev1.Pod {
	return corev1.Pod{
		Name:   "bench-0",
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{ContainerID: container, Ready: ready}}},
	}
}

func TestBack_NeedsNewContainer(t *testing.T) {
	ending := memberPod("new", true)
	ending.DeletionTimestamp = new(metav1.Now())
	other := memberPod("new", true)
	other.Name = "bench-1"
	choose := back(memberState{pod: memberPod("old", true)}, "3.7.4").pods
	for name, tc := range map[string]struct {
		pod  corev1.Pod
		back bool
	}{
		"another container that is ready":         {memberPod("new", true), true},
		"another container that is not ready yet": {memberPod("new", false), false},
		"the container from before, still ready":  {memberPod("old", true), false},
		"a Pod without a container":               {corev1.Pod{Name: "bench-0"}, false},
		"a Pod that is being deleted":             {ending, false},
		"another member":                          {other, false},
	} {
		ask, missing := choose([]corev1.Pod{tc.pod})
		if got := len(ask) == 1; got != tc.back || got == (missing != "") {
			t.Errorf("%s: %d Pods chosen (%q), want back = %t", name, len(ask), missing, tc.back)
		}
	}
}

func TestRecord_LongestGap(t *testing.T) {
	start := time.Unix(1_700_000_000, 0)
	at := func(milliseconds int) time.Time { return start.Add(time.Duration(milliseconds) * time.Millisecond) }
	for name, tc := range map[string]struct {
		acknowledged []int
		ended        int
		want         time.Duration
	}{
		"in the middle":                       {[]int{20, 40, 540, 560}, 570, 500 * time.Millisecond},
		"before the first one":                {[]int{300, 320}, 330, 300 * time.Millisecond},
		"since the last one, when it stopped": {[]int{20, 40}, 940, 900 * time.Millisecond},
		"nothing was ever acknowledged":       {nil, 700, 700 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			// The warm-up's long pause and its failed attempt do not count.
			requests := []recorder.Request{{End: at(-5000), Err: errNotYet}, {Key: "warm-up", End: start}}
			for i := range 5 {
				requests = append(requests, recorder.Request{End: at(i + 1), Err: errNotYet, GivenUp: i < 2})
			}
			for i, ms := range tc.acknowledged {
				requests = append(requests, recorder.Request{Key: strings.Repeat("k", i+1), End: at(ms)})
			}
			figures := newService(requests, start, at(tc.ended)).measured(upgradeDone, 0)
			for figure, want := range map[string]float64{
				longestGap: tc.want.Seconds(), writesDone: float64(len(tc.acknowledged)), writesFailed: 2, writesRepeated: 5,
			} {
				if got := figures[upgradeDone+figure]; got != want {
					t.Errorf("%s is %g, want %g", figure, got, want)
				}
			}
		})
	}
}
