package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// watchStatus records the reasons of Ready, without repeats, and whether the cluster is ever Degraded.
func (w *advised) watchStatus() (seen *[]string, degraded *bool) {
	seen, degraded = &[]string{}, new(false)
	w.always(func() {
		if reason := w.conditionReason(v1alpha1.ConditionReady); reason != v1alpha1.ReasonAsSpecified {
			*seen = slices.Compact(append(*seen, reason))
		}
		*degraded = *degraded || w.isDegraded()
	})
	return seen, degraded
}

func (w *advised) isDegraded() bool {
	return meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionDegraded)
}

func TestOperations_HaveOneReason(t *testing.T) {
	restart := func(w *advised) { w.restartAll() }
	scaleTo := func(n int32) func(*advised) { return func(w *advised) { scale(w.world, n) } }
	for name, row := range map[string]struct {
		replicas int32
		spec     []specEdit
		begin    func(*advised)
		want     string
		degraded bool
	}{
		"a scale-up":                     {replicas: 3, begin: scaleTo(5), want: "ScalingUp"},
		"a scale-down":                   {replicas: 5, begin: scaleTo(3), want: "ScalingDown"},
		"a rollout":                      {replicas: 3, begin: restart, want: "RollingOut"},
		"a rollout of ephemeral members": {replicas: 3, spec: []specEdit{inMemory}, begin: restart, want: "RollingOut"},
		"an upgrade": {
			replicas: 3, spec: []specEdit{release("3.6.16")}, begin: func(w *advised) { w.edit(release("3.7.3")) },
			want: "Upgrading",
		},
		"a patch upgrade": {
			replicas: 3, spec: []specEdit{release("3.6.16")}, begin: func(w *advised) { w.edit(release("3.6.18")) },
			want: "RollingOut",
		},
		"a downgrade": {
			replicas: 3, spec: []specEdit{release("3.7.3")}, begin: func(w *advised) { w.edit(release("3.6.16")) },
			want: "Downgrading",
		},
		"a relocation": {replicas: 3, want: "MovingMember", begin: func(w *advised) {
			w.annotate(v1alpha1.AnnotationReplaceMember, w.memberID("demo-1"))
		}},
		"a rollout goes before scaling": {replicas: 3, want: "RollingOut", begin: func(w *advised) {
			w.restartAll()
			scale(w.world, 5)
		}},
		"an eviction": {replicas: 3, begin: func(w *advised) { w.deletePods("demo-1") }, want: "StartingMember"},
		"a repair": {replicas: 3, want: "ReplacingMember", degraded: true, begin: func(w *advised) {
			pod := w.pod("demo-2")
			w.store.drop(refOf(pod))
			w.store.drop(ref{"PersistentVolumeClaim", namespace, pvcOf(pod)})
			w.tick()
		}},
		"a repair that begins while the member runs": {replicas: 3, want: "ReplacingMember", begin: func(w *advised) {
			w.suffer(w.pod("demo-2"), pvcDeleted)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, row.replicas, row.spec...)
			seen, degraded := w.watchStatus()
			row.begin(w)
			w.await("the operation begins", func() bool { return len(*seen) > 0 })
			w.rest()
			if got := strings.Join(*seen, " "); got != row.want || *degraded != row.degraded {
				t.Errorf("Ready said %s, want %s. Degraded: %t", got, row.want, *degraded)
			}
		})
	}
}

func TestDegraded_RefusedVoter(t *testing.T) {
	expectAfterTwoMinutes := func(w *advised) {
		w.t.Helper()
		if w.wait(100 * time.Second); w.isDegraded() {
			w.t.Errorf("Degraded too early:\n%s", describeStatus(w.cluster()))
		}
		if w.wait(40 * time.Second); !w.isDegraded() {
			w.t.Errorf("not Degraded:\n%s", describeStatus(w.cluster()))
		}
	}
	for _, how := range admissionRefusals() {
		t.Run(how, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.refusePods(how, "")
			w.deletePods("demo-1")
			w.steps(5)
			expectAfterTwoMinutes(w)
			w.refusePods("", "")
			w.rest()
		})
	}
	t.Run("a first member's PVC", func(t *testing.T) {
		w := emptyWorld(t, 3)
		w.obstacles.admission = func(obj client.Object) error {
			if _, isPVC := obj.(*corev1.PersistentVolumeClaim); isPVC && strings.HasPrefix(obj.GetName(), "demo-2") {
				return refusePod(overQuota, &corev1.Pod{})
			}
			return nil
		}
		w.apply(3)
		w.steps(5)
		expectAfterTwoMinutes(w)
	})
}

func TestOutage_LooksLikeOne(t *testing.T) {
	w := atRestWith(t, 3)
	w.refusePods(overQuota, "")
	w.deletePods("demo-1", "demo-2")
	w.wait(3 * time.Minute)
	for condition, want := range map[string]string{
		v1alpha1.ConditionReady: "QuorumLost", v1alpha1.ConditionProgressing: "ActionFailed",
		v1alpha1.ConditionActionRequired: "QuotaExceeded",
	} {
		got := meta.FindStatusCondition(w.cluster().Status.Conditions, condition)
		if got.Reason != want || !strings.Contains(strings.ToLower(got.Message), "quota") {
			t.Errorf("%s is %s, want %s with the cause: %s", condition, got.Reason, want, got.Message)
		}
	}
}

func TestOutage_NamesDeadNodes(t *testing.T) {
	w := atRestWith(t, 3)
	dead := []string{w.pod("demo-0").Spec.NodeName, w.pod("demo-1").Spec.NodeName}
	for _, node := range dead {
		w.kube.powerOff(node)
	}
	w.wait(2 * time.Minute)
	message := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionAvailable).Message
	for _, node := range dead {
		if !strings.Contains(message, node) {
			t.Errorf("Available does not name %s: %s", node, message)
		}
	}
}

// expectReady lets the operator work, and requires every status to say Ready.
func (w *advised) expectReady(why string) {
	w.t.Helper()
	for range 5 {
		if w.step(0); !w.isReady() {
			w.t.Fatalf("not Ready %s:\n%s", why, describeStatus(w.cluster()))
		}
	}
}

func TestReady_WaitsForAccess(t *testing.T) {
	narrow := func(w *advised) {
		w.allow("web", v1alpha1.UserAccess{Namespaces: []string{"web"}, Prefixes: []v1alpha1.KeyPrefix{"/a/"}})
	}
	t.Run("until it is withdrawn", func(t *testing.T) {
		w := withUser(t)
		narrow(w)
		for range 3 {
			w.operators[0].cache.sync()
			w.reconcileCluster(0)
		}
		if got := w.conditionReason(v1alpha1.ConditionReady); got != v1alpha1.ReasonAuthChanging {
			t.Errorf("Ready says %s before etcd's users have changed", got)
		}
		w.rest()
	})
	t.Run("but not for EtcdUsers, restarts and pauses", func(t *testing.T) {
		w := withUser(t)
		w.applyUser("web", []v1alpha1.Permission{{Prefix: "/a/", Access: v1alpha1.AccessRead}})
		w.expectReady("after an edit of an EtcdUser")
		w.restart(0)
		w.expectReady("after a restart of the operator")
		w.pause(true)
		w.expectReady("during a pause")
		w.applyUser("web", nil)
		w.restart(0)
		w.expectReady("after a restart during a pause")
	})
	t.Run("a pause while the operator is down", func(t *testing.T) {
		w := withUser(t)
		w.pause(true)
		w.restart(0)
		w.rest()
	})
	t.Run("a pause that holds the withdrawal back", func(t *testing.T) {
		w := withUser(t)
		w.pause(true)
		narrow(w)
		for range 2 {
			if w.steps(5); w.isReady() {
				t.Error("Ready, although the user still has access")
			}
			w.restart(0)
		}
	})
}
