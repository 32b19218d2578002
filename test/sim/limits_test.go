package sim

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/usage"
	"github.com/quorate/quorate/internal/etcd/metrics"
)

type oversizedMetrics struct{ prober }

func (oversizedMetrics) ReadLoad(context.Context, string, uint64) (usage.Load, error) {
	return usage.Load{}, metrics.ErrTooLarge
}

func TestNotice_MetricsTooLarge(t *testing.T) {
	w := measured(t, 3)
	observer := w.operators[0].reconciler.Observer
	observer.Prober = oversizedMetrics{prober{w.world}}
	w.clientsWrite(time.Minute)
	w.checkNotice(reasons.MetricsTooLarge, "exceed the operator's limit")
	w.wait(time.Hour)
	w.checkNotice(reasons.MetricsTooLarge, "exceed the operator's limit")
	observer.Prober = prober{w.world}
	w.clientsWrite(time.Minute)
	if len(w.cluster().Status.Waits) > 0 {
		t.Errorf("with ordinary metrics, the status reports %s", describeStatus(w.cluster()))
	}
}

func TestNotice_HelmReleaseTooLarge(t *testing.T) {
	const words = "shop.v1: it exceeds the limit of 32 MiB"
	w := beforeTakeover(t, 1)
	w.storeRelease(1, strings.Repeat("a", 32<<20))
	w.changeOldHeadless(func(svc *corev1.Service) {
		svc.Annotations = map[string]string{network.AnnotationHelmRelease: "shop"}
	})
	w.wait(time.Minute)
	w.shows(words) // before the consent
	w.followTakeover()
	w.removeAdopt()
	w.wait(time.Minute)
	w.checkNotice(reasons.HelmReleaseUnreadable, words)
	w.storeRelease(2, "")
	w.wait(time.Minute)
	if len(w.cluster().Status.Waits) > 0 {
		t.Errorf("with a small release, the status reports %s", describeStatus(w.cluster()))
	}
}
