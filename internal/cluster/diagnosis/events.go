package diagnosis

import (
	"context"
	"slices"
	"time"

	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// LastWarning returns the latest warning event of a Pod. An event only adds detail to a message, so an error gives
// an empty result.
//
// Once the Pod has a node, FailedScheduling yields to any other warning. The times do not show that order, because only
// the scheduler's have fractions of a second.
func (r Reader) LastWarning(ctx context.Context, namespace string, pod types.UID, hasNode bool) string {
	events := r.warnings(ctx, namespace, pod)
	if len(events) == 0 {
		return ""
	}
	isScheduling := func(e eventsv1.Event) bool { return e.Reason == "FailedScheduling" }
	if others := slices.DeleteFunc(slices.Clone(events), isScheduling); hasNode && len(others) > 0 {
		events = others
	}
	last := slices.MaxFunc(events, func(a, b eventsv1.Event) int { return lastSeen(a).Compare(lastSeen(b)) })
	return last.Reason + ": " + last.Note
}

// WhyEvicted returns the reason in the kubelet's event about the eviction of a Pod; empty if none is found.
func (r Reader) WhyEvicted(ctx context.Context, namespace string, pod types.UID) string {
	for _, e := range r.warnings(ctx, namespace, pod) {
		if why := reasons.ParseEviction(e.Reason, e.Note); why != "" {
			return why
		}
	}
	return ""
}

func (r Reader) warnings(ctx context.Context, namespace string, object types.UID) []eventsv1.Event {
	var list eventsv1.EventList
	warnings := client.MatchingFields{"regarding.uid": string(object), "type": "Warning"}
	if err := r.Live.List(ctx, &list, client.InNamespace(namespace), warnings); err != nil {
		return nil
	}
	return list.Items
}

// lastSeen is when the event last occurred. The kubelet still writes the deprecated field.
func lastSeen(e eventsv1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.DeprecatedLastTimestamp.IsZero():
		return e.DeprecatedLastTimestamp.Time
	default:
		return e.EventTime.Time
	}
}
