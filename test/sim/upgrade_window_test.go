package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

const beforeWindow = "3.6.16"

// windowOpens is the first Saturday of the simulation.
var windowOpens = time.Date(2026, 1, 3, 3, 0, 0, 0, time.UTC)

func upgradesInWindow(s *v1alpha1.EtcdClusterSpec) {
	s.Maintenance = &v1alpha1.MaintenanceSpec{
		Upgrades: new(v1alpha1.UpgradesInWindow),
		Window:   &v1alpha1.MaintenanceWindow{Schedule: "0 3 * * 6", Duration: &metav1.Duration{Duration: 2 * time.Minute}},
	}
}

func upgradesNow(s *v1alpha1.EtcdClusterSpec) {
	s.Maintenance.Upgrades = new(v1alpha1.UpgradesImmediately)
}

func taggedRelease(version string) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Version, s.Image = &version, &v1alpha1.ImageSpec{Tag: new("v" + version)}
	}
}

// memberReleases are the releases in the members' images, without repetitions.
func (w *world) memberReleases() string {
	var list []string
	for _, pod := range w.podsWithoutHelpers() {
		list = append(list, versionOf(pod.Spec.Containers[0].Image))
	}
	slices.Sort(list)
	return strings.Join(slices.Compact(list), " ")
}

// waitingUpgrade is a cluster at rest whose upgrade to the version waits.
func waitingUpgrade(t *testing.T, to string) *advised {
	t.Helper()
	w := atRestWith(t, 3, taggedRelease(beforeWindow), upgradesInWindow)
	w.steps(20)
	w.edit(taggedRelease(to))
	w.steps(5)
	writes := w.writes
	w.steps(10)
	status := w.cluster().Status
	if !meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionReady) || w.writes != writes ||
		meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionProgressing) || len(status.Waits) != 1 ||
		*status.Waits[0].Subject != to || !status.Waits[0].Deadline.Time.Equal(windowOpens) {
		t.Fatalf("the cluster is not at rest with a notice: %s", describeStatus(w.cluster()))
	}
	return w
}

func TestUpgradeWindow(t *testing.T) {
	first := func(w *advised) *corev1.Pod { return w.podsWithoutHelpers()[0] }
	open := func(w *advised) { w.now = windowOpens.Add(30 * time.Second) }
	closeMidway := func(w *advised) {
		open(w)
		w.await("the first new member", func() bool { return w.memberReleases() != beforeWindow })
		w.now = w.now.Add(3 * time.Minute)
	}
	for name, tt := range map[string]struct {
		do       func(*advised)
		upgrades bool
	}{
		"a Pod is deleted": {do: func(w *advised) { deleteNamed(w.world, "Pod", first(w).Name) }},
		"a volume is lost": {do: func(w *advised) { w.suffer(first(w), volumeWiped) }},
		"it grows":         {do: func(w *advised) { scale(w.world, 5) }},
		"all restart":      {do: func(w *advised) { w.restartAll(); w.steps(10); w.restart(0) }},
		"it hibernates":    {do: func(w *advised) { w.hibernate(true); w.steps(40); w.hibernate(false) }},
		"it is restored":   {do: func(w *advised) { w.askRestore(1, withConsent) }},
		"the spec is invalid for a while": {do: func(w *advised) {
			w.edit(func(s *v1alpha1.EtcdClusterSpec) {
				s.Etcd = &v1alpha1.EtcdOptions{HeartbeatInterval: &metav1.Duration{Duration: 100500 * time.Microsecond}}
			})
			w.steps(10)
			deleteNamed(w.world, "Pod", first(w).Name)
			w.steps(20)
			w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = nil })
		}},
		"the window opens":         {do: open, upgrades: true},
		"the window closes midway": {do: func(w *advised) { closeMidway(w); w.restart(0) }, upgrades: true},
		"a revert midway":          {do: func(w *advised) { closeMidway(w); w.edit(taggedRelease(beforeWindow)) }},
		"a revert afterward": {do: func(w *advised) {
			closeMidway(w)
			w.rest()
			w.edit(taggedRelease(beforeWindow))
		}},
	} {
		for _, to := range []string{"3.6.18", "3.7.5"} {
			t.Run(name+" "+to, func(t *testing.T) {
				w, want := waitingUpgrade(t, to), beforeWindow
				if tt.upgrades {
					want = to
				}
				tt.do(w)
				w.steps(40)
				w.rest()
				if got := w.memberReleases(); got != want || w.failed() {
					t.Errorf("the members run %s, want %s: %v\n%s", got, want, w.failures, describeStatus(w.cluster()))
				}
			})
		}
	}
}

// With such a count, the operator has the members save raft snapshots as it does before an upgrade.
func TestUpgradeWindow_HighSnapshotCount(t *testing.T) {
	w := atRestWith(t, 3, release(beforeWindow), upgradesInWindow, func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(100_000))}
	})
	scale(w.world, 5)
	w.rest()
	w.edit(release("3.6.18"))
	w.steps(40)
	if got := w.memberReleases(); got != beforeWindow || w.failed() {
		t.Errorf("the members run %s before the window: %v", got, w.failures)
	}
}

func TestUpgradeWindow_RefusalDoesNotWait(t *testing.T) {
	w := atRestWith(t, 3, release("3.5.35"), upgradesInWindow)
	w.edit(release("3.7.5"))
	w.steps(5)
	ready := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionReady)
	if ready.Reason != v1alpha1.ReasonVersionRefused || w.memberReleases() != "3.5.35" {
		t.Errorf("a skipped minor version is not refused: %s", describeStatus(w.cluster()))
	}
}

func TestAdvice_UpgradeWaiting(t *testing.T) {
	t.Run("as a notice", func(t *testing.T) {
		w := waitingUpgrade(t, "3.6.18")
		w.follow(advice.Follows(t, reasons.UpgradeWaiting.Action), w.editing(upgradesNow))
		if got := w.memberReleases(); got != "3.6.18" {
			t.Errorf("the members run %s", got)
		}
	})
	t.Run("for a release with a bypass", func(t *testing.T) {
		w := withUsers(t, true, release("3.5.35"), upgradesInWindow)
		w.edit(release("3.5.37"))
		w.steps(5)
		if first := w.cluster().Status.Waits[0]; first.Reason != v1alpha1.ReasonPermissionsNotEnforced ||
			*first.Action != reasons.UpgradeWaiting.Action.String() {
			t.Errorf("the advice is not to start the upgrade: %s", describeStatus(w.cluster()))
		}
		w.follow(advice.Follows(t, reasons.UpgradeWaiting.Action), w.editing(upgradesNow))
	})
}

func TestUpgradeWindow_MissingImage(t *testing.T) {
	w := waitingUpgrade(t, "3.6.71")
	w.kube.unpullable["3.6.71"] = true
	w.now = windowOpens
	minutesPass(w.world, 30)
	if w.requiredAction() == "" {
		t.Errorf("the closed window hides the failure: %s", describeStatus(w.cluster()))
	}
	w.edit(taggedRelease("3.6.18"))
	w.rest()
	if got := w.memberReleases(); got != "3.6.18" {
		t.Errorf("the correction waits for the next window: the members run %s", got)
	}
}
