package reasons

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestAPersonHasToActOnceNothingElseCanEndIt(t *testing.T) {
	t.Parallel()
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	missing := func(member string) Trouble {
		return Trouble{Cause: StorageClassNotFound, About: "fast", Member: member}
	}
	early := Waits(began, []Trouble{missing("demo-0"), missing("demo-1")}, nil)
	if got := ActionRequired(early); got.Status != metav1.ConditionFalse || got.Reason != v1alpha1.ReasonNone {
		t.Errorf("at once it is %s (%s)", got.Status, got.Reason)
	}
	// The status remembers since when, and what needs a person comes first.
	later := Waits(began.Add(applied), []Trouble{missing("demo-0"), missing("demo-1"), {Cause: ImageNotFound, About: "x"}},
		early)
	const want = "StorageClass fast does not exist (2 members wait). Create it, or name another one in " +
		"spec.storage.storageClassName; 1 more in status.waits"
	got := ActionRequired(later)
	if got.Status != metav1.ConditionTrue || got.Reason != "StorageClassNotFound" || got.Message != want {
		t.Errorf("later it is %s (%s): %s", got.Status, got.Reason, got.Message)
	}
	if got := ActionRequired(Waits(began, nil, later)); got.Status != metav1.ConditionFalse {
		t.Errorf("once it is over it is %s", got.Status)
	}
}

func TestANewCauseIsNotTakenForAnOldOne(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	before := Waits(now.Add(-time.Hour), []Trouble{{Cause: StorageClassNotFound, About: "fast"}}, nil)
	waits := Waits(now, []Trouble{{Cause: QuotaExceeded, About: "team-a"}}, before)
	if waits[0].ActionRequired != nil || !waits[0].Since.Time.Equal(now) {
		t.Errorf("a quota that is met for the first time is a person's since %s", waits[0].Since)
	}
}

// said is what a person reads about a trouble.
func said(t Trouble) string {
	w := t.wait()
	return w.Message + ". " + ptr.Deref(w.Action, "")
}
