package cli

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// IsPaused reports whether the spec keeps the operator from changing the cluster.
func IsPaused(c *v1alpha1.EtcdCluster) bool { return ptr.Deref(c.Spec.Paused, false) }

// IsHibernated reports whether the spec stops all members. Such a cluster is Ready, although it serves nothing.
func IsHibernated(c *v1alpha1.EtcdCluster) bool { return ptr.Deref(c.Spec.Hibernated, false) }

// CommandFor returns the plugin's command line for a cluster, such as "kubectl quorate wake demo -n shop".
func CommandFor(verb string, c *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf("kubectl quorate %s %s -n %s", verb, c.Name, c.Namespace)
}

// WarnIfPaused says that a change is going to wait for the end of a pause.
func (p *Plugin) WarnIfPaused(c *v1alpha1.EtcdCluster) {
	if IsPaused(c) {
		fmt.Fprintf(p.Err, "%s is paused, so this waits until you resume it: %s\n", c.Name, CommandFor("resume", c))
	}
}

// WarnIfSuspended is WarnIfPaused for a change that also needs running members.
func (p *Plugin) WarnIfSuspended(c *v1alpha1.EtcdCluster) {
	p.WarnIfPaused(c)
	if IsHibernated(c) {
		fmt.Fprintf(p.Err, "%s is hibernated, so this waits until you wake it: %s\n", c.Name, CommandFor("wake", c))
	}
}
