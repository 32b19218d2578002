package sim

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// transitionTime matches the only part of a status that comes from the real clock.
var transitionTime = regexp.MustCompile(`"lastTransitionTime":"[^"]*",?`)

// recordStatus appends a status that was just written to w.statuses, if that is set.
func (w *world) recordStatus(obj client.Object) {
	if w.statuses == nil {
		return
	}
	status, err := json.Marshal(reflect.ValueOf(obj).Elem().FieldByName("Status").Interface())
	must(err)
	fmt.Fprintf(w.statuses, "%s %s %s\n", kindOf(obj), obj.GetName(), transitionTime.ReplaceAll(status, nil))
}

// eventRecorder appends events to the world's statuses, if that is set.
type eventRecorder struct{ world *world }

func (r eventRecorder) Eventf(_, _ runtime.Object, kind, reason, action, note string, args ...any) {
	if r.world.statuses != nil {
		fmt.Fprintf(r.world.statuses, "Event %s %s %s %q\n", kind, reason, action, fmt.Sprintf(note, args...))
	}
}
