package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (w *advised) follower() string {
	if w.leader() == "demo-1" {
		return "demo-2"
	}
	return "demo-1"
}

func (w *advised) wantRestarts(restarts int, avoided ...string) {
	w.t.Helper()
	if w.slow.restarts != restarts || !slices.Equal(w.avoided(), avoided) {
		w.t.Fatalf("%d restarts, and %v are avoided; want %d and %v\n%s", w.slow.restarts, w.avoided(), restarts, avoided,
			describeStatus(w.cluster()))
	}
}

func TestSlow_SixHoursOfBlips(t *testing.T) {
	for blip, restarts := range map[time.Duration]int{30 * time.Second: 0, time.Minute: 1} {
		t.Run(blip.String(), func(t *testing.T) {
			w := measured(t, 3)
			slow, hours := w.follower(), 1
			if *gateFlag {
				hours = 6
			}
			for i := range 6 * hours {
				w.slowDisk(slow)
				w.clientsWrite(blip)
				clear(w.slow.disks)
				w.wait(10*time.Minute - blip)
				if asks := w.asked() == v1alpha1.ReasonMemberSlow; asks != (i >= 2) {
					t.Fatalf("after blip %d: %s", i+1, describeStatus(w.cluster()))
				}
			}
			t.Logf("%d restarts in %d hours", w.slow.restarts, hours)
			if hours > 1 {
				restarts *= 2 // the clients that returned after the first blip are moved once the budget allows it
			}
			w.wantRestarts(restarts, slow)
		})
	}
}

func TestSlow_DistanceIsNoFault(t *testing.T) {
	w := measured(t, 3)
	placement := w.placement()
	w.slow.links[w.pod(w.follower()).Spec.NodeName] = 3 * 70 * time.Millisecond
	w.restart(0)
	if w.clientsWrite(10 * time.Minute); w.placement() != placement || w.reportsSlow() {
		t.Errorf("%s became %s\n%s", placement, w.placement(), describeStatus(w.cluster()))
	}
}

func TestSlow_MemberWithoutClientsIsNotRestarted(t *testing.T) {
	w := measured(t, 3)
	slow := w.follower()
	w.slow.unused = true
	w.slowDisk(slow)
	w.clientsWrite(3 * time.Minute)
	w.wantRestarts(0, slow)
}

func TestSlow_WithoutMetrics(t *testing.T) {
	w := measured(t, 3)
	slow := w.leader()
	w.slow.blocked = true
	w.slowDisk(slow)
	w.clientsWrite(2 * time.Minute)
	if w.wantRestarts(1, slow); !strings.Contains(describeStatus(w.cluster()), "2381") {
		t.Errorf("the status does not say why it knows no cause: %s", describeStatus(w.cluster()))
	}
}

func TestSlow_SharedWithoutMetricsCostsOneTransfer(t *testing.T) {
	w := measured(t, 3)
	w.slow.blocked, w.slow.class = true, defaultClass
	w.clientsWrite(2 * time.Minute)
	w.wait(70 * time.Minute)
	if w.wantRestarts(0); len(w.slow.transfers) != 1 || len(w.cluster().Status.Waits) != 1 {
		t.Errorf("%d transfers\n%s", len(w.slow.transfers), describeStatus(w.cluster()))
	}
}

func TestSlow_AbsenceReadmitsNoOne(t *testing.T) {
	for name, change := range map[string]func(w *advised, other string){
		"a deleted Pod": func(w *advised, other string) { deleteNamed(w.world, "Pod", other) },
		"an eviction":   func(w *advised, other string) { w.kube.evict(w.pod(other)) },
		"a rollout": func(w *advised, _ string) {
			w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("now") })
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := measured(t, 3)
			slow, other := w.follower(), w.pod(w.leader())
			w.slow.disks[w.idIn(w.pod(slow))] = 2 * time.Second
			w.clientsWrite(3 * time.Minute)
			change(w, other.Name)
			for range 60 {
				_, exists := get[*corev1.Pod](w.store, namespace, other.Name)
				w.slow.longestWait = 0
				put(w.world)
				if w.step(0); !exists && w.slow.longestWait > time.Second/2 {
					t.Fatalf("the operator waited %s for a read while a Pod was missing", w.slow.longestWait)
				}
				if !w.steered(slow) {
					t.Fatalf("%s was readmitted", slow)
				}
			}
			if w.wantRestarts(1, slow); w.pod(other.Name).UID == other.UID || !podReady(w.pod(other.Name)) {
				t.Errorf("%s was not recreated\n%s", other.Name, describeStatus(w.cluster()))
			}
		})
	}
}

func TestSlow_RelapseWithinTheBudgetAsksForAction(t *testing.T) {
	w := measured(t, 3)
	slow := w.follower()
	w.slowDisk(slow)
	w.clientsWrite(time.Minute)
	clear(w.slow.disks)
	w.wait(7 * time.Minute)
	w.wantRestarts(1)
	w.restart(0)
	w.slowDisk(slow)
	w.clientsWrite(time.Minute)
	if w.wantRestarts(1, slow); w.asked() != v1alpha1.ReasonMemberSlow {
		t.Errorf("its clients fail, and no one is asked: %s", describeStatus(w.cluster()))
	}
}

func TestSlow_RolloutAfterAllFollowersWereSlow(t *testing.T) {
	w := measured(t, 3)
	leader := w.pod(w.leader())
	for _, pod := range w.voterPods() {
		if pod.Name != leader.Name {
			w.slowDisk(pod.Name)
			w.clientsWrite(30 * time.Second)
			clear(w.slow.disks)
			w.clientsWrite(45 * time.Second)
		}
	}
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("now") })
	w.clientsWrite(2 * time.Minute)
	if w.pod(leader.Name).UID == leader.UID || w.leader() != leader.Name {
		t.Errorf("%s must restart and then lead again\n%s", leader.Name, describeStatus(w.cluster()))
	}
}
