package reasons

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestActionRequired_AfterGracePeriod(t *testing.T) {
	t.Parallel()
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	missing := func(member string) Problem {
		return StorageClassNotFound.About("fast").Of(member)
	}
	early := Waits(began, []Problem{missing("demo-0"), missing("demo-1")}, nil)
	if got := ActionRequired(early); got.Status != metav1.ConditionFalse || got.Reason != v1alpha1.ReasonNone {
		t.Errorf("at once it is %s (%s)", got.Status, got.Reason)
	}
	// The status remembers when each wait began, and those that require action come first.
	later := Waits(began.Add(applied), []Problem{missing("demo-0"), missing("demo-1"), ImageNotFound.About("x")},
		early)
	const want = "StorageClass fast does not exist (affects 2 members). Create it, or set " +
		"spec.storage.storageClassName to an existing class; 1 more in status.waits"
	got := ActionRequired(later)
	if got.Status != metav1.ConditionTrue || got.Reason != "StorageClassNotFound" || got.Message != want {
		t.Errorf("later it is %s (%s): %s", got.Status, got.Reason, got.Message)
	}
	if got := ActionRequired(Waits(began, nil, later)); got.Status != metav1.ConditionFalse {
		t.Errorf("once it is over it is %s", got.Status)
	}
}

func TestWaits_NewCauseStartsOver(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	before := Waits(now.Add(-time.Hour), []Problem{StorageClassNotFound.About("fast")}, nil)
	waits := Waits(now, []Problem{QuotaExceeded.About("team-a")}, before)
	if waits[0].ActionRequired != nil || !waits[0].Since.Time.Equal(now) {
		t.Errorf("a quota that was just exceeded requires action or is backdated: since %s", waits[0].Since)
	}
}

func TestActionRequired_LongErrorKeepsCauseAndAdvice(t *testing.T) {
	t.Parallel()
	failure := "Get https://store.example/?" + strings.Repeat("list-type=2&", 100) + ": connection refused"
	waits := Waits(time.Now(), []Problem{OfError(errors.New(failure)).Within(0)}, nil)
	if !strings.Contains(waits[0].Message, failure) {
		t.Errorf("status.waits lacks the full error: %s", waits[0].Message)
	}
	got := ActionRequired(waits).Message
	if len(got) > maxSummary+len("...") || !strings.Contains(got, "Get https://store.example/") ||
		!strings.HasSuffix(got, "connection refused. "+Failed.Action.String()) {
		t.Errorf("the condition has %d bytes: %s", len(got), got)
	}
}

func TestShortenCutsBetweenWords(t *testing.T) {
	t.Parallel()
	const text = "cannot decrease memory limits: attempting to set the container's memory limit below current usage"
	if got, want := Shorten(text, 60), "cannot decrease ... memory limit below current usage"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestActionRequired_DueBeforeDeadline(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	reload := ClientsMustReload.About("demo-client-tls")
	reload.Deadline = now.Add(time.Hour)
	if got := ActionRequired(Waits(now, []Problem{reload}, nil)); got.Status != metav1.ConditionTrue ||
		!strings.HasPrefix(got.Message, "act before 2026-01-01T01:00:00Z: ") {
		t.Errorf("it is %s: %s", got.Status, got.Message)
	}
	if got := ActionRequired(Waits(now, []Problem{reload, ImageNotFound.About("x")}, nil)); got.Reason != "ImageNotFound" {
		t.Errorf("the reason is %s", got.Reason)
	}
}

func TestProblem_Advice(t *testing.T) {
	t.Parallel()
	invalid := Wait(v1alpha1.ReasonInvalidSpec, "first. Second")
	for name, test := range map[string]struct {
		problem Problem
		want    Action
	}{
		"the cause's, however the message is worded": {invalid, invalid.Cause.Action},
		"its own":                               {invalid.Then("Next").Do(action("Act")), action("Act")},
		"none if the message continues with it": {invalid.Then("Next"), NoAction},
		"none for a mere wait":                  {Wait(v1alpha1.ReasonScalingUp, "soon").Do(NoAction), NoAction},
	} {
		if got := test.problem.Advice(); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestWaitOn_WrappedAdvice(t *testing.T) {
	t.Parallel()
	err := fmt.Errorf("create: %w", &AdvisedError{Err: errors.New("taken"), Advice: action("Rename it")})
	if p := WaitOn(v1alpha1.ReasonOwnershipConflict, err); p.Message != "create: taken" || p.Next != "Rename it" {
		t.Errorf("got %+v", p)
	}
}

func TestMayBeAbout(t *testing.T) {
	t.Parallel()
	w := Waits(time.Now(), Problems{ImageNotFound.About("etcd:a")}, nil)[0]
	if p := OfWait(w); !p.MayBeAbout("etcd:a") || p.MayBeAbout("etcd:b") || p.Subject != "etcd:a" {
		t.Errorf("the subject is %v", w.Subject)
	}
	if w.Subject = nil; !OfWait(w).MayBeAbout("etcd:b") {
		t.Error("a wait from an earlier release is dropped")
	}
}

// said is the text that a user reads about a problem.
func said(t Problem) string {
	w := t.wait()
	return w.Message + ". " + ptr.Deref(w.Action, "")
}
