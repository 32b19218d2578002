package act

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// launchedWorld is about to start its three members for the first time.
func launchedWorld(t *testing.T) *world {
	t.Helper()
	kept := managed(t)
	latch := records.NewLatch(kept.Cluster, 1, "token-1", 3, statetest.Version)
	return newWorld(t, kept).create(network.PeerService(kept.Cluster), records.Latch(kept.Cluster, latch))
}

// A rejected PVC does not block other members, and a member is recorded only once its PVC exists. Otherwise it would
// count as lost, and the bootstrap would restart forever.
func TestStartMembers_PVCRejectedOrSlow(t *testing.T) {
	webhook := apierrors.NewInternalError(errors.New(`failed calling webhook "policy": no answer`))
	for name, tc := range map[string]struct {
		answer error
		after  time.Duration
		over   bool // the reconcile times out meanwhile
		want   []string
	}{
		"a webhook fails at once for one of them":                 {answer: webhook, want: []string{"demo-1", "demo-2"}},
		"a webhook times out, as it would for the next PVC":       {answer: webhook, after: 10 * time.Second},
		"a webhook accepts the PVC after the reconcile timed out": {over: true, want: []string{"demo-0"}},
		"a webhook fails after the reconcile timed out":           {answer: webhook, over: true},
	} {
		t.Run(name, func(t *testing.T) {
			w, clock := launchedWorld(t), now
			w.operator.Expect = NewExpectations(w.api, w.api, func() time.Time { return clock })
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			w.api.Before = func(call context.Context, _ client.WithWatch, verb string, obj client.Object) error {
				if _, pvc := obj.(*corev1.PersistentVolumeClaim); !pvc || !strings.HasPrefix(obj.GetName(), "demo-0") {
					return call.Err()
				}
				if clock = clock.Add(tc.after); tc.over {
					cancel()
				}
				return errors.Join(call.Err(), tc.answer)
			}
			c := w.observe()
			step, starts := plan.Next(c).Step.(steps.StartMembers)
			if !starts || len(step.Members) != 3 {
				t.Fatalf("the plan is %v, want the start of three members", plan.Next(c).Step)
			}
			if err := w.operator.Do(ctx, c, step); err == nil {
				t.Error("no error, although some members were not started")
			}
			w.requireStarted(tc.want)
		})
	}
}

func TestStartMembers_RejectsVolumeFromBeforeRecovery(t *testing.T) {
	w := memberWorld(t)
	c, e := w.observe(), w.operator
	writer := &writer{Client: e.Client, live: e.Live, expect: e.Expect, cluster: c.Object}
	launch := steps.Launch{Volume: c.Members[0].Volume.Name, VolumeUID: c.Members[0].Volume.UID}
	if err := checkVolumeUsable(t.Context(), writer, launch); err != nil {
		t.Errorf("the member's own volume is rejected: %v", err)
	}
	recovered := records.Latch(c.Object, records.NewLatch(c.Object, 2, "recovered-2", 3, statetest.Version))
	recovered.ResourceVersion = c.Latch.ResourceVersion
	if err := w.api.Update(t.Context(), recovered); err != nil {
		t.Fatal(err)
	}
	if err := checkVolumeUsable(t.Context(), writer, launch); !errors.Is(err, errChanged) {
		t.Errorf("an operator that has not seen the recovery would start the member: %v", err)
	}
}

// requireStarted fails unless exactly these members have a volume and a Pod, and are in the latch.
func (w *world) requireStarted(want []string) {
	w.t.Helper()
	var started []string
	recorded := w.launched()
	for _, m := range w.observe().Members {
		if (m.Volume != nil) != (m.Pod != nil) || (m.Volume != nil) != slices.Contains(recorded, m.ID) {
			w.t.Errorf("%s has the volume %v and the Pod %v; the latch records %x", m.Name, m.Volume, m.Pod, recorded)
		}
		if m.Pod != nil {
			started = append(started, m.Name)
		}
	}
	if diff := cmp.Diff(want, started); diff != "" {
		w.t.Errorf("started (-want +got):\n%s", diff)
	}
}

// The PVC may hold the cluster's data, so the advice must not simply be to delete it.
func TestStartMembers_ReportsUnlabeledPVC(t *testing.T) {
	w := launchedWorld(t)
	c := w.observe()
	step := plan.Next(c).Step.(steps.StartMembers)
	pvc := member.Volume(c.Object, step.Members[0].Incarnation)
	pvc.Labels = nil
	w.create(pvc)
	err := w.operator.Do(t.Context(), c, step)
	want := "is missing the label quorate.dev/cluster=demo: restore it if the object belongs to this cluster, otherwise delete or rename it"
	if !errors.Is(err, ErrConflict) || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want it to say that the PVC %s", err, want)
	}
	if live := w.observe(); live.Members[0].Pod != nil {
		t.Errorf("%s was started despite the conflicting PVC", live.Members[0].Name)
	}
}
