//go:build e2e

package e2e

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/framework"
)

// memberBeside returns the name of any other member.
func (c *cluster) memberBeside(not string) string {
	c.t.Helper()
	for name := range c.ids() {
		if name != not {
			return name
		}
	}
	c.t.Fatalf("there is no member besides %s", not)
	return ""
}

// wipe removes everything from the member's volume while etcd runs.
func (c *cluster) wipe(pod *corev1.Pod) {
	c.t.Helper()
	c.must(framework.WipeVolume(c.pathOf(pod)))
}

// pathOf is where the member's volume is mounted on this machine.
func (c *cluster) pathOf(pod *corev1.Pod) string {
	c.t.Helper()
	path, err := c.VolumePath(c.ctx, pod)
	c.must(err)
	return path
}
