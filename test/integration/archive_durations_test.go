package integration

import (
	"fmt"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Users write days, or seconds without a unit, because other tools accept them.
func TestEtcdArchive_Durations(t *testing.T) {
	namespace := newNamespace(t)
	const interval, window, every = "interval: %q", "retention: {window: %q}", "rehearsal: {every: %q}"
	for i, c := range []struct{ field, value, want string }{
		{interval, "10s", ""}, {interval, "1m30s", ""}, {interval, "1500ms", ""},
		{interval, "10", "must be a duration between 1s and 10m, such as 10s"}, {interval, "11m", "between 1s and 10m"},
		{window, "720h", ""}, {window, "720h0m0s", ""},
		{window, "30d", ""}, {window, "4w", "such as 30d"}, {window, "59m", "1h or more"},
		{every, "24h", ""}, {every, "24h0m0s", ""},
		{every, "1d", ""}, {every, "2d", "every must be 1h, 2h, 3h, 4h, 6h, 8h, 12h or 24h"}, {every, "5h", "every must be 1h, 2h"},
	} {
		field := fmt.Sprintf(c.field, c.value)
		archive := etcdCluster(t, namespace, fmt.Sprintf("archive-%d", i),
			`{clusterName: demo, destination: {volume: {claimName: archive}}, `+field+`}`)
		archive.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("EtcdArchive"))
		refusedWith(t, field, server.Client.Create(t.Context(), archive, client.DryRunAll), c.want)
	}
}
