package sim

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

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
			w.editRestore(func(s *v1alpha1.RestoreSpec) { s.Replaces, s.LeasedKeys = id, new(v1alpha1.LeasedKeysRestore) })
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

func TestDefaultVersion_RestoreFollowsData(t *testing.T) {
	mirror := func(s *v1alpha1.EtcdClusterSpec) {
		s.Image = &v1alpha1.ImageSpec{Repository: new("mirror.example/etcd")}
	}
	newFlag := inEtcd(func(o *v1alpha1.EtcdOptions) {
		o.ExtraArgs = []v1alpha1.ExtraArg{{Name: "log-format", Value: "json"}}
	})
	for name, tt := range map[string]struct {
		minor, operators string
		edit             specEdit
		want             string
	}{
		"older than the default":         {"3.6", "", withoutVersion, releases.Etcd36},
		"newer than the default":         {"3.7", "3.6.16", withoutVersion, releases.Etcd37},
		"the operator's patch release":   {"3.6", "3.6.16", withoutVersion, "3.6.16"},
		"not recorded":                   {"", "", withoutVersion, releases.Default},
		"not supported":                  {"3.4", "", withoutVersion, releases.Default},
		"too old for a flag in the spec": {"3.5", "", newFlag, releases.Default},
		"the spec has a version":         {"3.6", "", release(releases.Etcd37), releases.Etcd37},
		"a mirror may lack the release":  {"3.5", "", mirror, releases.FirstDefault},
	} {
		t.Run(name, func(t *testing.T) {
			w := restoringNew(t, 2, noConsent, withoutVersion, tt.edit)
			w.restores.minor, w.operators[0].reconciler.Observer.DefaultVersion = tt.minor, tt.operators
			for range 60 {
				w.steps(1)
				for _, pod := range view[*corev1.Pod](w.store) {
					if image := pod.Spec.Containers[0].Image; image != operatorImage && !strings.HasSuffix(image, tt.want) {
						t.Fatalf("Pod %s needs the image %s, want only etcd %s", pod.Name, image, tt.want)
					}
				}
			}
			w.restsOn(tt.want)
			w.checkHolds(archived(2))
		})
	}
}

func TestDefaultVersion_SpecOverridesBackup(t *testing.T) {
	w := restoringNew(t, 2, noConsent, withoutVersion)
	w.useShippedDefault()
	w.restores.minor = "3.5"
	if !w.workUntil(func() bool { return w.restoring() != nil && w.restoring().Version == releases.Etcd35 }) {
		t.Fatal("the restore does not record the version of its backup")
	}
	w.edit(release(releases.Etcd37))
	w.restsOn(releases.Etcd37)
}
