package sim

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/advice"
)

// longestDelay is the time within which a rollout starts, if nothing else holds it back.
const longestDelay = 10 * time.Minute

// watching has a cluster with authentication by default, and the EtcdUsers web/app, on a prefix, and shop/app.
func watching(t *testing.T, replicas int32, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, replicas, append([]specEdit{managedTLS, release("3.7.3")}, edits...)...)
	w.admitTenants()
	w.requests("/a/")
	w.applyUser("shop", nil)
	w.steps(10)
	w.rest()
	return w
}

// restartsNothing lets that much time pass, in which the cluster must stay Ready with the same processes.
func (w *advised) restartsNothing(d time.Duration) {
	w.t.Helper()
	before := w.containerIDs()
	for range d / (20 * time.Second) {
		if w.wait(20 * time.Second); w.containerIDs() != before || !w.isReady() {
			w.t.Fatalf("a member was restarted, or the cluster is not Ready:\n%s", describeStatus(w.cluster()))
		}
	}
}

// withdraws deletes the EtcdUser of a namespace, whose watches must then be open and reported.
func (w *advised) withdraws(ns string) {
	w.t.Helper()
	w.deleteUser(ns)
	w.steps(6)
	if status := describeStatus(w.cluster()); len(w.leakingMembers()) == 0 || !w.isReady() || !strings.Contains(status, ns+"/app") {
		w.t.Fatalf("want open watches, a notice and Ready, got %v and:\n%s", w.leakingMembers(), status)
	}
}

func (w *advised) endsWatchesWithin(d time.Duration) {
	w.t.Helper()
	before, end := w.containerIDs(), w.now.Add(d)
	w.await("a restart", func() bool { return w.containerIDs() != before })
	if w.now.After(end.Add(2 * time.Minute)) { // await takes steps of up to a minute
		w.t.Errorf("the rollout starts %s late", w.now.Sub(end))
	}
	w.await("the end of the watches", func() bool { return len(w.leakingMembers()) == 0 })
	if w.rest(); w.hasWait(reasons.WatchesOutlastAccess) {
		w.t.Errorf("the notice stays:\n%s", describeStatus(w.cluster()))
	}
}

func TestWatches_EndOnceADay(t *testing.T) {
	w := watching(t, 3)
	w.withdraws("web")
	w.restartsNothing(time.Minute)
	w.endsWatchesWithin(longestDelay)
	w.withdraws("shop")
	w.restart(0)
	w.sleepUntil(w.now.Add(23 * time.Hour))
	w.steps(4)
	w.restartsNothing(longestDelay)
	w.endsWatchesWithin(time.Hour)
	w.sleepUntil(w.now.Add(25 * time.Hour))
	w.restartsNothing(longestDelay)
}

func TestWatches_EndDespite(t *testing.T) {
	for name, event := range map[string]func(*advised){
		"a restart of the operator": func(w *advised) { w.restart(0) },
		"a deleted record":          func(w *advised) { deleteNamed(w.world, "Secret", jobs.RootUserName(clusterName)) },
		"a member that has restarted": func(w *advised) {
			w.deletePods("demo-1")
			w.steps(20)
			w.rest()
			uid := w.pod("demo-1").UID
			w.t.Cleanup(func() {
				if w.pod("demo-1").UID != uid {
					w.t.Error("demo-1 was restarted again")
				}
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := watching(t, 3)
			w.withdraws("web")
			event(w)
			w.endsWatchesWithin(longestDelay)
		})
	}
}

func TestWatches_WaitFor(t *testing.T) {
	t.Run("the window", func(t *testing.T) {
		w := watching(t, 3)
		opens := w.now.Add(20 * time.Minute).Truncate(time.Minute)
		w.editWindow(opens, time.Hour)
		w.withdraws("web")
		if status := describeStatus(w.cluster()); !strings.Contains(status, opens.UTC().Format(time.RFC3339)) {
			t.Errorf("the notice does not name the window:\n%s", status)
		}
		w.restartsNothing(18 * time.Minute)
		w.endsWatchesWithin(2 * time.Minute)
	})
	t.Run("healthy members", func(t *testing.T) {
		w := watching(t, 3, repairAfter(60, defaultPlacement))
		w.withdraws("web")
		node, others := w.pod("demo-2").Spec.NodeName, [2]*corev1.Pod{w.pod("demo-0"), w.pod("demo-1")}
		w.partition(node, true)
		if w.wait(longestDelay + time.Minute); w.pod("demo-0").UID != others[0].UID || w.pod("demo-1").UID != others[1].UID {
			t.Fatal("a member was restarted while another was cut off")
		}
		w.partition(node, false)
		w.endsWatchesWithin(time.Minute)
	})
}

func TestWatches_NothingRestartsFor(t *testing.T) {
	rotate := func(w *advised) {
		u, _ := get[*v1alpha1.EtcdUser](w.store, "web", "app")
		u.Spec.Password = &v1alpha1.UserPassword{Rotation: new(w.newToken())}
		must(w.store.update(u, false))
		w.steps(6)
	}
	for name, event := range map[string]func(*advised){
		"access that is back":       func(w *advised) { w.withdraws("web"); w.requests("/") },
		"a password rotation":       func(w *advised) { rotate(w); rotate(w) },
		"a restart of the operator": func(w *advised) { w.restart(0) },
		"withdrawn write access": func(w *advised) {
			w.applyUser("web", []v1alpha1.Permission{{Prefix: "/a/", Access: v1alpha1.AccessRead}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := watching(t, 3)
			event(w)
			w.steps(6)
			if w.restartsNothing(longestDelay + time.Minute); w.hasWait(reasons.WatchesOutlastAccess) {
				t.Errorf("there is a notice:\n%s", describeStatus(w.cluster()))
			}
		})
	}
}

func TestAdvice_WatchesOutlastAccess(t *testing.T) {
	follow := func(w *advised) {
		w.withdraws("web")
		w.restartsNothing(longestDelay + time.Minute)
		w.follow(advice.Follows(w.t, reasons.RestartToEndWatches), func(string) { w.restartAll() })
		if leaking := w.leakingMembers(); len(leaking) > 0 {
			w.t.Errorf("%v still serve the watch", leaking)
		}
	}
	t.Run("on a single member", func(t *testing.T) { follow(watching(t, 1)) })
	t.Run("on ephemeral members", func(t *testing.T) { follow(watching(t, 3, inMemory)) })
}
