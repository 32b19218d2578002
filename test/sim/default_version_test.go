package sim

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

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
		pods             int
	}{
		"the default":                    {releases.Minor(releases.Default), "", withoutVersion, releases.Default, 1},
		"older than the default":         {"3.6", "", withoutVersion, releases.Etcd36, 2},
		"newer than the default":         {"3.7", "3.6.16", withoutVersion, releases.Etcd37, 2},
		"the operator's patch release":   {"3.6", "3.6.16", withoutVersion, "3.6.16", 1},
		"not recorded":                   {"", "", withoutVersion, releases.Default, 2},
		"not supported":                  {"3.4", "", withoutVersion, releases.Default, 2},
		"too old for a flag in the spec": {"3.5", "", newFlag, releases.Default, 2},
		"the spec has a version":         {"3.6", "", release(releases.Etcd37), releases.Etcd37, 1},
		"a mirror may lack the release":  {"3.5", "", mirror, releases.FirstDefault, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := restoringNew(t, 2, noConsent, withoutVersion, tt.edit)
			w.restores.minor, w.operators[0].reconciler.Observer.DefaultVersion = tt.minor, tt.operators
			if pods := w.restoresWith(tt.want); pods != tt.pods {
				t.Errorf("the restore took %d Pods, want %d", pods, tt.pods)
			}
		})
	}
}

// restoresWith follows a restore of revision 2, and counts its Pods. It must need no help, and no other release may
// write its data or run a member.
func (w *advised) restoresWith(release string) int {
	w.t.Helper()
	pods := map[types.UID]bool{}
	w.await("Ready", func() bool {
		for _, pod := range view[*corev1.Pod](w.store) {
			image := pod.Spec.Containers[0].Image
			if isRestorer(pod) {
				pods[pod.UID] = true
			}
			if (hasRestored(pod) || !isHelper(pod)) && !strings.HasSuffix(image, release) {
				w.t.Fatalf("Pod %s has run the image %s, want only etcd %s", pod.Name, image, release)
			}
		}
		if meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired) {
			w.t.Fatalf("the restore asks for help:\n%s", describeStatus(w.cluster()))
		}
		return w.isReady()
	})
	w.restsOn(release)
	w.checkHolds(archived(2))
	return len(pods)
}

// A platform may admit or provide only the image of the release that the lost cluster ran.
func TestDefaultVersion_RestoreNeedsOnlyTheBackupsImage(t *testing.T) {
	isDefault := func(pod *corev1.Pod) bool { return strings.HasSuffix(pod.Spec.Containers[0].Image, releases.Default) }
	for name, obstruct := range map[string]func(*advised){
		"a policy":     func(w *advised) { w.refuseIf(isDefault, againstRule) },
		"not found":    func(w *advised) { w.cannotRun("ErrImagePull", "etcd: not found", isDefault) },
		"no registry":  func(w *advised) { w.cannotRun("ErrImagePull", "dial tcp: no such host", isDefault) },
		"never pulled": func(w *advised) { w.cannotRun("ErrImageNeverPull", "", isDefault) },
	} {
		t.Run(name, func(t *testing.T) {
			w := restoringNew(t, 2, noConsent, withoutVersion)
			w.useShippedDefault()
			w.restores.minor = "3.6"
			obstruct(w)
			w.restoresWith(releases.Etcd36)
		})
	}
}

func TestDefaultVersion_RestoreOutlastsAnOperatorUpgrade(t *testing.T) {
	for minor, want := range map[string]string{"3.6": releases.Etcd36, releases.Minor(releases.Default): releases.Default} {
		t.Run(minor, func(t *testing.T) {
			w := restoringNew(t, 2, noConsent, withoutVersion)
			w.useShippedDefault()
			w.restores.minor, w.operators[0].reconciler.Observer.OperatorImage = minor, operatorImage+"-earlier"
			w.cannotRun("ContainerCreating", "", isRestorer)
			w.await("a restore Pod", func() bool { return slices.ContainsFunc(view[*corev1.Pod](w.store), isRestorer) })
			w.operators[0].reconciler.Observer.OperatorImage = operatorImage
			w.await("its deletion", func() bool { return !slices.ContainsFunc(view[*corev1.Pod](w.store), isRestorer) })
			w.obstacles.runtime = nil
			w.restoresWith(want)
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
