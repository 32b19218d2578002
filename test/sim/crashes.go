package sim

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// crashingRepository holds images whose etcd crashes on start, as does the etcd of this patch release.
	crashingRepository = "registry.example/crashing"
	crashingPatch      = ".99"
)

func crashes(image string) bool {
	return strings.HasPrefix(image, crashingRepository) || strings.HasSuffix(image, crashingPatch)
}

// editToCrash sets an image whose etcd crashes, or such a release of the current minor version.
func (w *world) editToCrash(minor string) {
	c := w.cluster()
	if c == nil || w.crashing() {
		return
	}
	w.beforeCrash = c.Spec.DeepCopy()
	w.beforeCrash.Version = new(ptr.Deref(c.Spec.Version, defaultVersion))
	w.editSpec("an etcd that crashes: "+minor, func(s *v1alpha1.EtcdClusterSpec) {
		if minor == "" {
			s.Image = &v1alpha1.ImageSpec{Repository: new(crashingRepository)}
		} else {
			s.Version = new(minor + crashingPatch)
		}
	})
}

// crashing reports whether the spec asks for an etcd that crashes.
func (w *world) crashing() bool {
	s := w.cluster().Spec
	return strings.HasSuffix(ptr.Deref(s.Version, ""), crashingPatch) ||
		s.Image != nil && ptr.Deref(s.Image.Repository, "") == crashingRepository
}

// undoCrash reverts that edit, but no later one.
func (w *world) undoCrash() {
	if w.cluster() == nil || !w.crashing() {
		return
	}
	for _, pod := range view[*corev1.Pod](w.store) {
		if crashes(pod.Spec.Containers[0].Image) {
			w.seen.faults[crashed]++
		}
	}
	w.editSpec("the etcd of before", func(s *v1alpha1.EtcdClusterSpec) {
		s.Image, s.Version = w.beforeCrash.Image, w.beforeCrash.Version
	})
}

const crashed = "an image whose etcd crashes has reached a member, and is taken back"
