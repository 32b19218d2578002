package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	plugin "github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/test/advice"
)

// checkNotice checks that the status and the plugin show the notice, and that neither expects an action.
func (w *advised) checkNotice(cause *reasons.Cause, words string) {
	w.t.Helper()
	c := w.cluster()
	listed := slices.ContainsFunc(c.Status.Waits, func(wait v1alpha1.Wait) bool {
		return wait.Reason == cause.Reason && strings.Contains(wait.Message, words)
	})
	action := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionActionRequired)
	calm := action.Status == metav1.ConditionFalse && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
	if !listed || !calm || !strings.Contains(action.Message, cause.Reason) {
		w.t.Errorf("want a Ready cluster with the notice %s about %q:\n%s", cause.Reason, words, describeStatus(c))
	}
	progressing := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionProgressing)
	if progressing.Status != metav1.ConditionFalse || !strings.Contains(progressing.Message, words) {
		w.t.Errorf("Progressing should be False and mention %q, for earlier plugins: %+v", words, progressing)
	}
	shown := plugin.Build(plugin.Known{Time: w.now, Clusters: []v1alpha1.EtcdCluster{*c}}).Clusters[0]
	if text := shown.Text(w.now, 0); !says(text, words) || shown.Advice != plugin.NothingUrgent {
		w.t.Errorf("the plugin should show %q, and nothing urgent:\n%s", words, text)
	}
}

func TestNotice_PlainClientsBehindNetworkPolicy(t *testing.T) {
	w := atRestWith(t, 3, managedTLS, func(s *v1alpha1.EtcdClusterSpec) {
		s.TLS.PlainClients, s.NetworkPolicy = new(true), &v1alpha1.NetworkPolicySpec{}
	})
	w.showsAuthenticationOff = true
	w.wait(time.Minute)
	w.checkNotice(reasons.PlainTextOpen, "members accept http")
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.NetworkPolicy = nil })
	w.steps(5)
	if got := w.conditionReason(v1alpha1.ConditionActionRequired); got != v1alpha1.ReasonPlainTextOpen {
		t.Errorf("without the policy, ActionRequired says %s", got)
	}
}

func TestNotice_IgnoredValuesNextToHints(t *testing.T) {
	w := atRestWith(t, 1, sized("1Gi"), release("3.6.5"))
	modify(w, "demo", func(c *v1alpha1.EtcdCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, "quorate.dev/ignored-values", "not read:\n  autoCompactionMode")
	})
	w.wait(time.Hour)
	w.checkNotice(reasons.ValuesIgnored, "read: autoCompactionMode")
	w.shows("3.6.5") // the hint about its bugs
}

func TestAdvice_FieldConceded(t *testing.T) {
	w := atRestWith(t, 1)
	wrong, running, changes := intstr.FromInt32(2399), true, 0
	isBroken := func() bool {
		return slices.ContainsFunc(view[*corev1.Service](w.store), func(s *corev1.Service) bool {
			return s.Name == "demo-client" && s.Spec.Ports[0].TargetPort == wrong
		})
	}
	w.always(func() {
		if running && !isBroken() {
			changes++
			modify(w, "demo-client", func(s *corev1.Service) { s.Spec.Ports[0].TargetPort = wrong })
		}
	})
	w.follow(advice.Follows(t, reasons.FieldConceded.Action), func(string) {
		w.wait(10 * time.Minute)
		w.checkNotice(reasons.FieldConceded, "targetPort on Service demo-client")
		running = false
	})
	if isBroken() || changes != 5 {
		t.Errorf("the port is broken: %t, after %d changes; want it repaired after 3 reverts and 2 retries", isBroken(), changes)
	}
}
