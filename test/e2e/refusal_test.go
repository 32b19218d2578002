//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/scope"
)

func TestImage_UnavailableReportedUntilEdited(t *testing.T) {
	t.Parallel()
	tests := map[string]struct {
		bad, good func(*v1alpha1.EtcdClusterSpec)
		message   string
	}{
		"a registry that does not answer": {
			bad: func(s *v1alpha1.EtcdClusterSpec) {
				s.Image = &v1alpha1.ImageSpec{Repository: new("localhost:1/etcd")} // nothing listens there
			},
			good:    func(s *v1alpha1.EtcdClusterSpec) { s.Image = nil },
			message: "cannot be pulled",
		},
		"a version without an image": {
			bad: func(s *v1alpha1.EtcdClusterSpec) {
				s.Version = new(scope.EtcdMinor() + ".99")
				s.Image = &v1alpha1.ImageSpec{PullPolicy: new(corev1.PullNever)}
			},
			good:    version(scope.Etcd()),
			message: "pullPolicy is Never",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newWorld(t).create("demo", spec(3, test.bad))
			c.await("waiting until the image is reported", func(obj *v1alpha1.EtcdCluster) string {
				for _, m := range obj.Status.Members {
					if message := ptr.Deref(m.Message, ""); !strings.Contains(message, test.message) {
						return fmt.Sprintf("the message of %s does not mention %s: %s", m.Name, test.message, message)
					}
				}
				if status := framework.ShortStatus(obj); !strings.Contains(status, test.message) || len(obj.Status.Members) != 3 {
					return fmt.Sprintf("the conditions do not mention %s: %s", test.message, status)
				}
				return ""
			})
			c.edit(test.good)
			c.ready()
			c.holds(c.fill())
			c.isSealed()
		})
	}
}
