package diagnosis_test

import (
	"context"
	"testing"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/diagnosis"
)

// eventReader answers every list with these events.
type eventReader struct {
	client.Reader
	events []eventsv1.Event
}

func (r eventReader) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	if events, is := list.(*eventsv1.EventList); is {
		events.Items = r.events
	}
	return nil
}

func TestLastWarning(t *testing.T) {
	second := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	// The scheduler's events have microseconds, and those of the kubelet and the controllers only seconds.
	scheduling := func(note string, after time.Duration) eventsv1.Event {
		return eventsv1.Event{Reason: "FailedScheduling", Note: note, EventTime: metav1.NewMicroTime(second.Add(after))}
	}
	full, tainted := scheduling("full", time.Millisecond), scheduling("tainted", 2*time.Millisecond)
	attach := eventsv1.Event{Reason: "FailedAttachVolume", Note: "Multi-Attach error", DeprecatedLastTimestamp: metav1.NewTime(second)}
	mount := eventsv1.Event{Reason: "FailedMount", Note: "timed out", DeprecatedLastTimestamp: metav1.NewTime(second.Add(time.Minute))}
	audit := eventsv1.Event{Reason: "PolicyViolation", Note: "no label", EventTime: metav1.NewMicroTime(second)}
	for name, row := range map[string]struct {
		events  []eventsv1.Event
		hasNode bool
		want    string
	}{
		"no warning":                    {nil, true, ""},
		"a Pod without a node":          {[]eventsv1.Event{audit, full, tainted}, false, "FailedScheduling: tainted"},
		"scheduled in the same second":  {[]eventsv1.Event{full, attach, tainted}, true, "FailedAttachVolume: Multi-Attach error"},
		"the latest of the other kinds": {[]eventsv1.Event{attach, mount, full}, true, "FailedMount: timed out"},
	} {
		got := diagnosis.New(eventReader{events: row.events}).LastWarning(t.Context(), "shop", "uid", row.hasNode)
		if got != row.want {
			t.Errorf("%s: got %q, want %q", name, got, row.want)
		}
	}
}
