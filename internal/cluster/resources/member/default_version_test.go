package member

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

func TestDefaultVersion(t *testing.T) {
	const mirror, first = "mirror.example/etcd", "3.6.18"
	type image = v1alpha1.ImageSpec
	for name, row := range map[string]struct {
		image           *image
		operators, want string
	}{
		"no settings":             {nil, "", releases.Default},
		"the official repository": {&image{Repository: new(DefaultImageRepository)}, mirror, releases.Default},
		"a pull Secret":           {&image{PullSecrets: []v1alpha1.PullSecret{{Name: "operator"}}}, "", releases.Default},
		"its own mirror":          {&image{Repository: new(mirror)}, "", first},
		"the operator's mirror":   {nil, mirror, first},
		"a digest":                {&image{Digest: new("sha256:" + strings.Repeat("a", 64))}, "", first},
		"a preloaded image":       {&image{PullPolicy: new(corev1.PullNever)}, "", first},
	} {
		t.Run(name, func(t *testing.T) {
			c := &v1alpha1.EtcdCluster{Spec: v1alpha1.EtcdClusterSpec{Image: row.image}}
			if got := DefaultVersion(c, row.operators); got != row.want {
				t.Errorf("got %s, want %s", got, row.want)
			}
		})
	}
}
