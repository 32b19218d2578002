package view_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestSince_ComesFromData(t *testing.T) {
	t.Run("a notice has the time of its wait, whatever Progressing says", func(t *testing.T) {
		k := viewtest.In("withdrawal")
		meta.FindStatusCondition(k.Clusters[0].Status.Conditions, v1alpha1.ConditionProgressing).Message = "other words"
		c, wait := view.Build(*k).Clusters[0], k.Clusters[0].Status.Waits[1]
		if c.Message != wait.Message || !c.MessageSince().Equal(wait.Since.Time) || !slices.Contains(c.Notes, "other words") {
			t.Errorf("since %v: %q, with the notes %q", c.MessageSince(), c.Message, c.Notes)
		}
	})
	t.Run("a recommendation has no time, and its state keeps one", func(t *testing.T) {
		if c := view.Build(*viewtest.In("recommendation")).Clusters[0]; c.CauseSince() != nil || c.Since == nil {
			t.Errorf("the message is since %v, and the state since %v", c.CauseSince(), c.Since)
		}
	})
	t.Run("background work has the time of Progressing", func(t *testing.T) {
		k := viewtest.World()
		meta.SetStatusCondition(&k.Clusters[0].Status.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonDefragmenting,
			Message: "demo-1 is being defragmented", LastTransitionTime: metav1.NewTime(k.Time),
		})
		if since := view.Build(*k).Clusters[0].MessageSince(); !since.Equal(k.Time) {
			t.Errorf("since %v, want %v", since, k.Time)
		}
	})
}

func TestUnread_IsNeitherCalmNorAFact(t *testing.T) {
	for name, scene := range viewtest.Scenes {
		if scene.State == view.Unwatched || name == "never-looked-at" || name == "archived" {
			continue // only what cannot be read shows these
		}
		o := view.Build(*viewtest.ClustersOnly(viewtest.In(name)))
		for _, text := range []string{o.Text(0), o.Clusters[0].Text(o.Time, 0)} {
			lower := strings.ToLower(text)
			if !strings.Contains(text, "could not be checked") || strings.Contains(lower, "nothing to do") ||
				strings.Contains(lower, "nothing urgent") || strings.Contains(text, "no backup") {
				t.Errorf("%s:\n%s", name, text)
			}
		}
		for _, m := range o.Clusters[0].Members {
			if uptime, known := m.Uptime(o.Time); known && m.Role != view.RoleLost {
				t.Errorf("%s: %s has the uptime %q", name, m.Name, uptime)
			}
		}
		if o.Health() != scene.Health {
			t.Errorf("%s: the exit code is %d, want %d", name, o.Health(), scene.Health)
		}
	}
}

func TestUnread_PodsWithoutOperatorAreNoOutage(t *testing.T) {
	k := viewtest.In("operator-gone")
	k.Pods, k.Answers, k.Unread = nil, nil, []view.Gap{{What: view.UnreadPods, Why: "the request timed out"}}
	c := view.Build(*k).Clusters[0]
	if c.State != view.Unknown || c.Health() != 2 || c.Quorum.Count() != "?/3" || c.Members[0].Health != v1alpha1.HealthUnknown {
		t.Errorf("exit code %d, %s healthy:\n%s", c.Health(), c.Quorum.Count(), c.Text(k.Time, 0))
	}
}

func TestOverview_MarksEveryRowThatItCounts(t *testing.T) {
	for name := range viewtest.Scenes {
		k := viewtest.In(name)
		k.Namespace, k.Clusters[0].Spec.TLS, k.Clusters[0].Status.TLS = "shop", &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)}, nil
		o := view.Build(*k)
		above, row, _ := strings.Cut(o.Text(0), "MESSAGE\n")
		if !strings.Contains(above, "in namespace shop") || !strings.Contains(row, "open to anyone") {
			t.Errorf("%s: want the scope, and an open row:\n%s", name, o.Text(0))
		}
		if state := o.Clusters[0].State; (state == view.Down || state == view.Restoring) && !strings.HasPrefix(row, "! ") {
			t.Errorf("%s: the outage has no mark: %s", name, row)
		}
	}
}

func TestRejected_LeavesOutOnlyOurBackupPods(t *testing.T) {
	for name, tt := range map[string]struct {
		address  string
		phase    corev1.PodPhase
		host     bool
		reported bool
	}{
		"the archiver":                      {"10.0.0.7", corev1.PodRunning, false, false},
		"another client":                    {"10.0.0.8", corev1.PodRunning, false, true},
		"the address of a finished Pod":     {"10.0.0.7", corev1.PodSucceeded, false, true},
		"an address that a node's Pods use": {"10.0.0.7", corev1.PodRunning, true, true},
	} {
		k := viewtest.In("rejected-client")
		k.BackupPods = []corev1.Pod{{
			Spec:   corev1.PodSpec{HostNetwork: tt.host},
			Status: corev1.PodStatus{Phase: tt.phase, PodIPs: []corev1.PodIP{{IP: tt.address}}},
		}}
		if got := view.Build(*k).Clusters[0].Rejected; (len(got) > 0) != tt.reported {
			t.Errorf("%s: rejected are %v", name, got)
		}
	}
}

func TestUsers_RefusalLeadsWithItsFix(t *testing.T) {
	k := viewtest.In("refused-user")
	if c := view.Build(*k).Clusters[0]; !strings.Contains(c.Concern(time.Time{}), "add {namespaces: [shop]") {
		t.Errorf("the concern is %q, want the user's own message", c.Concern(time.Time{}))
	}
	k.Users[0].Namespace, k.Users[0].Spec.ClusterNamespace = "other", new("shop")
	k.Clusters[0].Status.Users.Refused[0].Name = "other/dns"
	for _, users := range [][]v1alpha1.EtcdUser{k.Users, nil} {
		k.Users = users
		c := view.Build(*k).Clusters[0]
		text := c.RefusedText()
		if c.NeedsAttention() || c.Advice != view.NothingUrgent || strings.Contains(text, "allRights") ||
			!strings.HasSuffix(text, "kubectl get etcdusers.quorate.dev dns -n other -o wide") {
			t.Errorf("an unlisted namespace causes the advice %q, and %q", c.Advice, text)
		}
	}
}

func TestUsers_NoFullAccessDuringARecovery(t *testing.T) {
	for _, available := range []metav1.ConditionStatus{metav1.ConditionFalse, metav1.ConditionTrue} {
		k := viewtest.In("users")
		s := &k.Clusters[0].Status
		s.Authentication, s.Users, k.Users = nil, nil, k.Users[:1]
		meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable).Status = available
		k.Users[0].Status.AllRights, k.Users[0].Status.Permissions = new(true), nil
		if got := view.Build(*k).Clusters[0].Users[0].Permissions(); got != "unknown" {
			t.Errorf("with Available %s, a user with one prefix has the permissions %q", available, got)
		}
	}
}
