//go:build e2e

package e2e

import (
	"context"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
)

func TestStatus_VersionTypoReportedUntilReverted(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	good := ptr.Deref(c.ready().Status.Version, "")
	typo := releases.Minor(good) + ".971"
	c.edit(version(typo))
	// The reason is ImageNotFound where the nodes can reach the registry, and ImageNotPulled where they cannot.
	obj := c.await("waiting for the pull to fail", func(obj *v1alpha1.EtcdCluster) string {
		if w := obj.Status.Waits; len(w) == 0 || !strings.HasPrefix(w[0].Reason, "Image") ||
			strings.Contains(w[0].Message, "has not been pulled yet") {
			return framework.ShortStatus(obj)
		}
		return ""
	})
	c.keepsSaying(obj.Status.Waits[0].Reason, ":v"+typo+" ", "revert")
	c.edit(version(good))
	c.ready()
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
}

// keepsSaying checks that ActionRequired keeps reporting one cause while the kubelet goes through several back-offs.
func (c *cluster) keepsSaying(reason string, words ...string) {
	c.t.Helper()
	const backOffs = time.Minute
	first := *meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionActionRequired)
	c.t.Logf("ActionRequired: %s", first.Message)
	end := time.Now().Add(backOffs)
	c.await("watching ActionRequired", func(obj *v1alpha1.EtcdCluster) string {
		is := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionActionRequired)
		degraded := meta.IsStatusConditionTrue(obj.Status.Conditions, v1alpha1.ConditionDegraded)
		if len(obj.Status.Waits) == 0 || obj.Status.Waits[0].Reason != reason ||
			!is.LastTransitionTime.Equal(&first.LastTransitionTime) || is.Status == metav1.ConditionTrue && !degraded {
			c.t.Fatalf("the status changed although the cause is still there: %s", framework.ShortStatus(obj))
		}
		for _, word := range words {
			if !strings.Contains(is.Message, word) {
				c.t.Fatalf("ActionRequired lacks %q: %s", word, is.Message)
			}
		}
		if time.Now().Before(end) {
			return "the time is not over"
		}
		return ""
	})
}

func TestStatus_LostClientCARequiresActionBeforeDeadline(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	old := c.credentials()
	c.deleteSecret(certs.CAName(c.key.Name, state.ClientSide))
	if e := c.event(v1alpha1.ReasonCertificateProblem); e.Type != corev1.EventTypeWarning {
		t.Errorf("the lost Secret causes a %s event: %s", e.Type, e.Note)
	}
	load := ""
	for range 2 { // once to trust the new CA, and once for the new certificate
		load = c.mustLoad(load)
		wait := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "ClientsMustReload").Status.Waits[0]
		if wait.Deadline == nil || time.Until(wait.Deadline.Time) < time.Hour {
			t.Fatalf("the deadline is %v", wait.Deadline)
		}
		// Its exit code is 1, because there is something to do.
		out, _ := exec.CommandContext(c.ctx, c.plugin(), "--kubeconfig", c.Kubeconfig(), "-n", c.namespace, "status",
			c.key.Name).CombinedOutput()
		t.Logf("%s", out)
		if text := string(out); !strings.Contains(text, "ACT BEFORE ") || strings.Contains(text, "nothing to do") {
			t.Error("the plugin does not ask for action before the deadline")
		}
		_, command, _ := strings.Cut(*wait.Action, "kubectl ")
		c.kubectl(strings.Fields(command)...)
	}
	delete(old.cas, state.PeerSide)
	c.rotated(old)
	obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
	for _, h := range obj.Status.Recent {
		if strings.HasPrefix(h.Message, "Degraded is True") {
			t.Errorf("the rotation caused a false alarm: %s", h.Message)
		}
	}
}

func TestStatus_MemberRemovedByHandCausesWarning(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids, victim := c.ids(), c.follower()
	// A member rejects a removal until it has counted its peers as connected for five seconds, which one may never do.
	others, attempt := slices.DeleteFunc(slices.Sorted(maps.Keys(ids)), func(m string) bool { return m == victim }), 0
	c.eventually("removing "+victim, settle, func(ctx context.Context) string {
		attempt++
		etcd, err := c.members.Client(ctx, others[attempt%len(others)])
		if err == nil {
			_, err = etcd.MemberRemove(ctx, ids[victim])
		}
		if err != nil {
			return err.Error()
		}
		return ""
	})
	if e := c.event("MemberRemoved"); e.Type != corev1.EventTypeWarning || !strings.Contains(e.Note, victim) {
		t.Errorf("the event is %s: %s", e.Type, e.Note)
	}
	// The event comes before the status, so Ready may still be from before the removal.
	c.onlyReplaced(ids, victim)
}
