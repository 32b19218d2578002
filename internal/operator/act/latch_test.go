package act

import (
	"context"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/operator/steps"
)

func (w *world) launched() []uint64 {
	w.t.Helper()
	var cm corev1.ConfigMap
	if err := w.api.Get(w.t.Context(), client.ObjectKey{Namespace: "shop", Name: metadata.LatchName("demo")}, &cm); err != nil {
		w.t.Fatal(err)
	}
	latch, err := records.ParseLatch(&cm)
	if err != nil {
		w.t.Fatal(err)
	}
	return latch.Launched
}

func TestTrimLaunched_DropsRemovedMember(t *testing.T) {
	w := memberWorld(t)
	c := w.observe()
	removed := c.Latch.Launched[0]
	if err := w.do(c, steps.TrimLaunched{Removed: []uint64{removed}}); err != nil {
		t.Fatal(err)
	}
	if left := w.launched(); len(left) > 0 {
		t.Errorf("these members are recorded as launched: %x", left)
	}
}

// Another operator may have launched a member since.
func TestTrimLaunched_LatchChangedMeanwhile(t *testing.T) {
	w := memberWorld(t)
	c := w.observe()
	w.meanwhile(func(ctx context.Context, behind client.WithWatch) error {
		var cm corev1.ConfigMap
		if err := behind.Get(ctx, client.ObjectKey{Namespace: "shop", Name: metadata.LatchName("demo")}, &cm); err != nil {
			return err
		}
		cm.Data["launched"] += ",0000000000000abc"
		return behind.Update(ctx, &cm)
	})
	observeAgain.check(t, w.do(c, steps.TrimLaunched{Removed: c.Latch.Launched}))
	if left := w.launched(); len(left) != 2 {
		t.Errorf("these members are recorded as launched: %x", left)
	}
}

// The advice must not be to delete it: the latch keeps an empty cluster from starting.
func TestCreateLatch_AdvisesRestoringLabel(t *testing.T) {
	w := memberWorld(t)
	c, e := w.observe(), w.operator
	w.updateBootstrapRecord(func(cm *corev1.ConfigMap) { cm.Labels = nil })
	again := *c.Latch
	again.UID, again.ResourceVersion = "", ""
	err := createBootstrapRecord(t.Context(), &writer{Client: e.Client, live: e.Live, expect: e.Expect, cluster: c.Object}, again)
	if !errors.Is(err, ErrConflict) || !strings.Contains(err.Error(), "is missing the label quorate.dev/cluster=demo: restore it") {
		t.Errorf("error %v, want a conflict that says to restore the label", err)
	}
}

func (w *world) updateBootstrapRecord(change func(*corev1.ConfigMap)) {
	w.t.Helper()
	var cm corev1.ConfigMap
	if err := w.api.Get(w.t.Context(), client.ObjectKey{Namespace: "shop", Name: metadata.LatchName("demo")}, &cm); err != nil {
		w.t.Fatal(err)
	}
	change(&cm)
	if err := w.api.Update(w.t.Context(), &cm); err != nil {
		w.t.Fatal(err)
	}
}
