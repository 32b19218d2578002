//go:build e2e

package e2e

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestRestore_NewNameWithOwnCertificates(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, withTLS(mode(v1alpha1.TLSSecrets), func(s *v1alpha1.TLSSpec) {
		s.Secrets = &v1alpha1.SecretsTLS{Peer: peerSource, Server: serverSource, Client: clientSource}
	})))
	o := c.owner("own")
	for _, name := range []string{peerSource, serverSource, clientSource} {
		c.bring(name, o.pair(name), nil)
	}
	c.ready()
	w.archive("demo", w.archiveVolume(), nil)
	written := c.fill()
	w.archived("demo")

	t.Log(c.runPlugin("restore", "copy", "--archive=demo", "--no-wait"))
	restored := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "copy"}}
	restored.members = w.Members(restored.key)
	t.Cleanup(restored.members.Close)
	restored.ready()
	restored.holds(written)
}
