package sim

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func (w *advised) useShippedDefault() { w.operators[0].reconciler.Observer.DefaultVersion = "" }

func (w *advised) restsOn(want string) {
	w.t.Helper()
	w.rest()
	for _, m := range w.cluster().Status.Members {
		if *m.Version != want {
			w.t.Errorf("%s runs etcd %s, want %s", m.Name, *m.Version, want)
		}
	}
}

func withoutVersion(s *v1alpha1.EtcdClusterSpec) { s.Version = nil }

func TestDefaultVersion_NewCluster(t *testing.T) {
	for repository, want := range map[string]string{"": releases.Default, "mirror.example/etcd": releases.FirstDefault} {
		t.Run(want, func(t *testing.T) {
			w := emptyWorld(t, 5)
			w.useShippedDefault()
			w.operators[0].reconciler.Observer.ImageRepository = repository
			w.apply(3, withoutVersion)
			w.restsOn(want)
		})
	}
}

func TestDefaultVersion_ExistingClusterStays(t *testing.T) {
	events := map[string]func(*advised){
		"the latch is lost": func(w *advised) { deleteNamed(w.world, "ConfigMap", metadata.LatchName(w.cluster().Name)) },
		"a restore in place": func(w *advised) {
			id := w.cluster().Status.ClusterID
			w.askRestore(4, noConsent)
			w.editRestore(func(s *v1alpha1.RestoreSpec) { s.Replaces = id })
			w.rest()
			w.checkHolds(archived(4))
		},
	}
	for _, what := range sourceDisasters {
		events[what] = func(w *advised) { w.approveProposals(w.strike(what)) }
	}
	for name, event := range events {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3, release(releases.Etcd36))
			w.useShippedDefault()
			w.edit(withoutVersion)
			w.restsOn(releases.Etcd36)
			event(w)
			w.restsOn(releases.Etcd36)
		})
	}
}
