//go:build e2e

package e2e

import "testing"

func TestJourney_KubernetesOnTopSurvivesRestarts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3))
	c.ready()
	k := c.kubernetesOnTop()
	k.mustSpeakTLS()
	k.populate()
	k.keysAreInEveryMember()
	k.observe()
	k.fault("certificates are renewed", k.certificatesRenewed)
	k.fault("all members are restarted", func() { k.edit(restartedAt("now")); k.ready() })
	k.finish()
	k.keysAreInEveryMember()
}
