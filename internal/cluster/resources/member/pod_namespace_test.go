package member

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestParseCopy(t *testing.T) {
	c := spectest.Cluster()
	pod := Pod(c, spectest.Bootstrapped(c, 0, "3.6.16"), state.Start{})
	pod.Annotations[metadata.AnnotationPeerURL] = metadata.FormatPeerURL(metadata.TLSScheme, "other", c.Name, 0)
	if _, copied := ParseCopy(c.Name, pod); copied {
		t.Error("a member with a damaged annotation is taken for a copy")
	}
	pod.Namespace = "drill"
	expect := func(when string, initializing bool) {
		t.Helper()
		if p, copied := ParseCopy(c.Name, pod); !copied || p.From != c.Namespace || p.Initializing != initializing {
			t.Errorf("%s: %+v, want a copy from %s with Initializing %t", when, p, c.Namespace, initializing)
		}
	}
	expect("without an init container", false)
	pod.Spec.InitContainers = []corev1.Container{{Name: "restore-wait"}}
	expect("before the files are restored", true)
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "restore-wait", Ready: true}}
	expect("after the files are restored", false)
}
