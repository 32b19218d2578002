package controllers

import (
	"cmp"
	"context"
	"runtime/debug"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// exportBuildInfo exports the version once this replica leads. A standby reconciles nothing, so it must not silence
// the alert about the metric's absence. A replica that loses the Lease exits.
func exportBuildInfo(mgr manager.Manager, registry prometheus.Registerer, version string) error {
	// The manager starts a plain Runnable only in the leader.
	return mgr.Add(manager.RunnableFunc(func(context.Context) error {
		registerBuildInfo(registry, version)
		return nil
	}))
}

func registerBuildInfo(registry prometheus.Registerer, version string) {
	revision := ""
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				revision = s.Value
			}
		}
	}
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Namespace: "quorate", Name: "build_info",
		Help:        "Always 1. The labels are the version of the operator and the commit that it was built from.",
		ConstLabels: prometheus.Labels{"version": cmp.Or(version, "unknown"), "revision": cmp.Or(revision, "unknown")},
	})
	build.Set(1)
	registry.MustRegister(build)
}
