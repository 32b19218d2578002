package controllers

import (
	"cmp"
	"runtime/debug"

	"github.com/prometheus/client_golang/prometheus"
)

// registerBuildInfo exports the version of the running operator. If the metric is absent, no operator is running.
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
