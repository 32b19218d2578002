package certs

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// PodNames returns the names in spec.clientService.podNames, such as etcd-0.etcd-headless, that are below an alias.
func PodNames(c *v1alpha1.EtcdCluster) []string {
	if c.Spec.ClientService == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c.Spec.ClientService.PodNames), func(name string) bool {
		_, service, _ := strings.Cut(name, ".")
		return !slices.Contains(Aliases(c), service)
	})
}

// AliasHosts returns the ways to spell each alias and Pod name: the usual ones, and those among the known hosts.
func AliasHosts(c *v1alpha1.EtcdCluster, known ...string) []string {
	hosts := slices.Clone(known)
	for _, name := range slices.Concat(Aliases(c), PodNames(c)) {
		qualified := name + "." + c.Namespace
		hosts = append(hosts, name, qualified, qualified+".svc", qualified+".svc.cluster.local")
	}
	slices.Sort(hosts)
	return slices.DeleteFunc(slices.Compact(hosts), func(host string) bool { return !Carries(c, host) })
}

// Carries reports whether a host name, as a Pod in the cluster's namespace resolves it, is an alias or a Pod name.
func Carries(c *v1alpha1.EtcdCluster, host string) bool {
	return slices.ContainsFunc(append(Aliases(c), PodNames(c)...), func(name string) bool {
		qualified := name + "." + c.Namespace
		return host == name || host == qualified || strings.HasPrefix(host+".", qualified+".svc.")
	})
}
