package sim

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	plugin "github.com/quorate/quorate/internal/plugin/view"
)

// checkStatus checks each status that an operator writes, as a user would read it.
func (w *world) checkStatus(op *operator, before, now *v1alpha1.EtcdCluster) {
	for _, m := range now.Status.Members {
		// The operator can only report what its cache shows.
		pod, _ := op.cache.view[ref{"Pod", namespace, m.Name}].(*corev1.Pod)
		if pod != nil && pod.Annotations[metadata.AnnotationMemberID] == ptr.Deref(m.ID, "") && awaitsImage(pod) {
			w.checkImageIsNamed(pod, now)
			w.checkCauseStays(pod, before, now)
		}
	}
	w.checkAdviceIsWhole(now)
	w.checkNoFalseCalm(now)
}

func waitsOf(c *v1alpha1.EtcdCluster, member string) []v1alpha1.Wait {
	return slices.DeleteFunc(slices.Clone(c.Status.Waits), func(w v1alpha1.Wait) bool {
		return !slices.Contains(w.Members, member)
	})
}

// checkImageIsNamed checks that a failing pull is reported with the image that the Pod asks for, and not as a crash.
func (w *world) checkImageIsNamed(pod *corev1.Pod, c *v1alpha1.EtcdCluster) {
	image := pod.Spec.Containers[0].Image
	for _, wait := range waitsOf(c, pod.Name) {
		if wait.Reason == "CrashLoopBackOff" ||
			strings.HasPrefix(wait.Reason, "Image") && !strings.Contains(wait.Message+" ", image+" ") {
			w.fail("%s cannot pull %s, but the status says %s: %s", pod.Name, image, wait.Reason, wait.Message)
		}
	}
}

// checkCauseStays checks that a missing image, once reported, is reported for as long as the Pod waits for it.
func (w *world) checkCauseStays(pod *corev1.Pod, before, now *v1alpha1.EtcdCluster) {
	reported := func(c *v1alpha1.EtcdCluster) bool {
		return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionActionRequired) &&
			slices.ContainsFunc(waitsOf(c, pod.Name), func(w v1alpha1.Wait) bool {
				return w.Reason == "ImageNotFound" && strings.Contains(w.Message, pod.Spec.Containers[0].Image+" ")
			})
	}
	edited := !ptr.Equal(before.Status.ObservedGeneration, now.Status.ObservedGeneration)
	if !edited && !ptr.Deref(now.Spec.Hibernated, false) && reported(before) && !reported(now) {
		w.fail("%s still waits for its image, but the status no longer says so:\n%s", pod.Name, describeStatus(now))
	}
}

// checkAdviceIsWhole checks that a required action comes with advice, and that no advice is cut.
func (w *world) checkAdviceIsWhole(c *v1alpha1.EtcdCluster) {
	action := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionActionRequired)
	if action == nil || action.Status != metav1.ConditionTrue {
		return
	}
	first := c.Status.Waits[0]
	advice := ptr.Deref(first.Action, "")
	if first.Action == nil {
		_, advice, _ = strings.Cut(first.Message, ". ")
		advice, _, _ = strings.Cut(advice, "docs/") // the condition has a URL there
	}
	if advice == "" || !strings.Contains(action.Message, advice) || strings.Contains(ptr.Deref(first.Action, ""), "...") {
		w.fail("ActionRequired lacks the full advice %q: %s", advice, action.Message)
	}
}

// checkNoFalseCalm checks that neither the conditions nor the plugin reassure the user next to something to do.
func (w *world) checkNoFalseCalm(c *v1alpha1.EtcdCluster) {
	conditions := c.Status.Conditions
	act := meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionActionRequired)
	shown := plugin.Build(plugin.Known{Time: w.now, Clusters: []v1alpha1.EtcdCluster{*c}}).Clusters[0]
	if c.Status.TLS != nil && c.Status.TLS.ClientsMustLoad != nil && (!act || !slices.ContainsFunc(c.Status.Waits,
		func(w v1alpha1.Wait) bool { return w.Deadline != nil && ptr.Deref(w.ActionRequired, false) })) {
		w.fail("clients must reload the CA, but no action with a deadline is required:\n%s", describeStatus(c))
	}
	unwell := shown.State == plugin.Degraded || shown.State == plugin.Down || shown.IfItLasts != ""
	text := shown.Text(w.now, 0)
	if calm := says(text, "nothing to do") || says(text, plugin.NothingUrgent); (act || unwell) && calm {
		w.fail("the plugin says that there is nothing to do:\n%s", text)
	}
	degraded := meta.FindStatusCondition(conditions, v1alpha1.ConditionDegraded)
	for _, m := range c.Status.Members {
		due := slices.ContainsFunc(waitsOf(c, m.Name), func(w v1alpha1.Wait) bool { return w.ActionRequired != nil })
		if due && m.Role == v1alpha1.RoleVoter && m.Health != v1alpha1.HealthHealthy &&
			degraded.Reason == v1alpha1.ReasonAllMembersHealthy {
			w.fail("%s needs an administrator, but the cluster is not Degraded:\n%s", m.Name, describeStatus(c))
		}
	}
}

func describeStatus(c *v1alpha1.EtcdCluster) string {
	var parts []string
	for _, cond := range c.Status.Conditions {
		parts = append(parts, fmt.Sprintf("%s=%s %s: %s", cond.Type, cond.Status, cond.Reason, cond.Message))
	}
	for _, w := range c.Status.Waits {
		parts = append(parts, fmt.Sprintf("waits for %s: %s. %s", w.Reason, w.Message, ptr.Deref(w.Action, "")))
	}
	return strings.Join(parts, "\n")
}
