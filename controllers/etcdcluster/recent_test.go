package etcdcluster

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestRecent_RecordsStepsWithoutExtraWrites(t *testing.T) {
	r := newRecorded(t, filepath.Join("testdata", "release-2026-11"))
	r.reconcile(3)
	if past := r.cluster().Status.Recent; len(past) > 0 {
		t.Errorf("an idle cluster of a former release has status.recent %v, want none", past)
	}
	obj := r.cluster()
	obj.Annotations = map[string]string{v1alpha1.AnnotationPreferredLeader: r.pods[1].Name}
	if err := r.api.Update(t.Context(), obj); err != nil {
		t.Fatal(err)
	}
	r.reconcile(5)
	told := r.cluster()
	if past := told.Status.Recent; len(past) != 1 || past[0].Reason != v1alpha1.ReasonMovingLeader ||
		!strings.Contains(past[0].Message, r.pods[1].Name) || past[0].Time.IsZero() {
		t.Errorf("status.recent is %v, want the leadership transfer", past)
	}
	r.reconcile(5)
	if again := r.cluster(); again.ResourceVersion != told.ResourceVersion {
		t.Errorf("at rest the cluster was written again:\n%s", cmp.Diff(told, again))
	}
}

func TestRecent_DeduplicatesMessages(t *testing.T) {
	at := time.Date(2026, 12, 21, 3, 0, 0, 0, time.UTC)
	var past []v1alpha1.Happening
	for i := range 30 {
		past = prependRecent([]v1alpha1.Happening{newRecentEntry(at.Add(time.Duration(i)*time.Minute), "Step", fmt.Sprint(i))}, past)
	}
	if len(past) != maxRecent || past[0].Message != "29" {
		t.Fatalf("%d entries, the first is %v; want %d, the newest first", len(past), past[0], maxRecent)
	}
	again := newRecentEntry(at.Add(time.Hour), "Step", "25")
	past = prependRecent([]v1alpha1.Happening{again}, past)
	var messages []string
	for _, h := range past[:6] {
		messages = append(messages, h.Message)
	}
	if got, want := strings.Join(messages, " "), "25 29 28 27 26 24"; got != want || !past[0].Time.Equal(again.Time) {
		t.Errorf("the list begins with %s at %s, want %s at %s", got, past[0].Time, want, again.Time)
	}
}
