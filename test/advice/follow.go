// Package advice proves that what a status asks for works. A test declares an action with Follows, causes the problem,
// shows the status to Asked, does what the action says, and shows the recovered status to Resolved. The package's own
// test fails if an action in package reasons has no such test.
package advice

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Proof records how far a test has followed an action.
type Proof struct {
	t        testing.TB
	action   reasons.Action
	words    *regexp.Regexp
	asked    string
	resolved bool
}

// Follows declares that the test follows the action, which must be written as reasons.Name or reasons.Name.Action. The
// test fails unless it sees a status that asks for the action, and later a status that has recovered.
func Follows(t testing.TB, action reasons.Action) *Proof {
	t.Helper()
	p := &Proof{t: t, action: action, words: compile(action)}
	t.Cleanup(func() {
		switch {
		case t.Failed():
		case strings.Contains(p.asked, "%!") || strings.Contains(p.asked, "%s"):
			t.Errorf("the arguments do not fit the action: %s", p.asked)
		case p.asked == "":
			t.Errorf("the test claims to follow %q, but no status asked for that", action)
		case !p.resolved:
			t.Errorf("the test claims to follow %q, but saw no recovery", action)
		}
	})
	return p
}

// variable matches what a status fills in: the arguments of an action, and the URL of a page of the manual.
var variable = regexp.MustCompile(`%(\[\d\])?[a-z]|docs/[\w/#.-]*\w`)

// anyTarget completes commands as a status does, with placeholders for the names.
var anyTarget = reasons.Target{Namespace: "%s", Cluster: "%s", BackupPods: "%s"}

// compile returns a pattern for the action as a status shows it.
func compile(action reasons.Action) *regexp.Regexp {
	parts := variable.Split(anyTarget.Complete(action.String()), -1)
	for i := range parts {
		parts[i] = regexp.QuoteMeta(parts[i])
	}
	return regexp.MustCompile("(?i)" + strings.Join(parts, ".*"))
}

// IsAsked reports whether the status of the object, which is of one of the four kinds, asks for the action. An action
// in status.waits counts once its grace period is over. A recommendation that only a condition shows counts at once.
func (p *Proof) IsAsked(obj runtime.Object) bool {
	text, due := p.find(statusOf(obj))
	if due {
		p.asked = text
	}
	return due
}

// Asked ends the test unless IsAsked. It returns the advice, so that the test can use the names and values in it.
func (p *Proof) Asked(obj runtime.Object) string {
	p.t.Helper()
	if !p.IsAsked(obj) {
		p.t.Fatalf("the status does not ask for %q:\n%s", p.action, statusOf(obj))
	}
	return p.asked
}

// IsResolved reports whether the action was asked for, and the object is now Ready, requires no action, and no longer
// mentions this one. If the action is to recreate an object, pass the new one.
func (p *Proof) IsResolved(obj runtime.Object) bool {
	s := statusOf(obj)
	text, _ := p.find(s)
	recovered := p.asked != "" && text == "" && meta.IsStatusConditionTrue(s.conditions, v1alpha1.ConditionReady) &&
		!meta.IsStatusConditionTrue(s.conditions, v1alpha1.ConditionActionRequired)
	p.resolved = p.resolved || recovered
	return recovered
}

// Resolved ends the test unless IsResolved.
func (p *Proof) Resolved(obj runtime.Object) {
	p.t.Helper()
	if !p.IsResolved(obj) {
		p.t.Fatalf("following %q (asked as %q) did not lead to recovery:\n%s", p.action, p.asked, statusOf(obj))
	}
}

// find returns the text that mentions the action, and whether it is due.
func (p *Proof) find(s status) (text string, due bool) {
	for _, w := range s.waits {
		texts := []string{ptr.Deref(w.Action, ""), w.Message}
		if i := slices.IndexFunc(texts, p.words.MatchString); i >= 0 {
			// The wait for a member that the operator will replace by itself is never due, and nor is a notice.
			return texts[i], reasons.Due(w) || reasons.IsNotice(w) || w.Reason == v1alpha1.ReasonMemberUnhealthy
		}
	}
	for _, c := range s.conditions {
		if p.words.MatchString(c.Message) {
			return c.Message, true
		}
	}
	return "", false
}

// status is what all four kinds have in common.
type status struct {
	conditions []metav1.Condition
	waits      []v1alpha1.Wait
}

func statusOf(obj runtime.Object) status {
	switch o := obj.(type) {
	case *v1alpha1.EtcdCluster:
		return status{o.Status.Conditions, o.Status.Waits}
	case *v1alpha1.EtcdArchive:
		return status{o.Status.Conditions, o.Status.Waits}
	case *v1alpha1.EtcdBackup:
		return status{o.Status.Conditions, o.Status.Waits}
	case *v1alpha1.EtcdUser:
		return status{o.Status.Conditions, o.Status.Waits}
	default:
		panic(fmt.Sprintf("%T has no status with actions", obj))
	}
}

func (s status) String() string {
	var lines []string
	for _, c := range s.conditions {
		lines = append(lines, fmt.Sprintf("%s=%s %s: %s", c.Type, c.Status, c.Reason, c.Message))
	}
	for _, w := range s.waits {
		lines = append(lines, fmt.Sprintf("wait %s (due: %t): %s. %s", w.Reason, ptr.Deref(w.ActionRequired, false),
			w.Message, ptr.Deref(w.Action, "")))
	}
	return strings.Join(lines, "\n")
}
