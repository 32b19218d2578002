//go:build e2e

package e2e

import "testing"

func TestAdopt_ImportedManifestKeepsClients(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	plugin := w.plugin()
	old := w.bitnami(sourceImage, 1, sessionTTL)
	c := old.imported(plugin)
	old.tried(c)
	old.adopt(plugin, c)
	old.takenOverBy(c)
}
