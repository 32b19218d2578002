package cli

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// ContextName names the Kubernetes cluster that the plugin is connected to, because users often have several. Without
// a context, or if a flag replaces its server, that is the server's address.
func (p *Plugin) ContextName() string {
	serverReplaced := p.Overrides.ClusterInfo.Server != "" || p.Overrides.Context.Cluster != ""
	if serverReplaced || p.Rules == nil {
		return p.Source.Config.Host
	}
	config, err := p.Rules.Load()
	if err != nil {
		return p.Source.Config.Host
	}
	return cmp.Or(p.Overrides.CurrentContext, config.CurrentContext, p.Source.Config.Host)
}

// ContextFlags are the flags with which another command reaches the same Kubernetes cluster; empty without a context.
func (p *Plugin) ContextFlags() string {
	name := p.ContextName()
	if name == p.Source.Config.Host {
		return ""
	}
	flags := "--context " + reasons.ShellQuote(name)
	if path := p.Rules.ExplicitPath; path != "" {
		flags += " --kubeconfig " + reasons.ShellQuote(path)
	}
	return flags
}

// explainUnknownUser adds a hint to a connection error if --user names no user of the kubeconfig. The commands that can
// act as an EtcdUser give that flag another meaning.
func (p *Plugin) explainUnknownUser(cause error) error {
	user := p.Overrides.Context.AuthInfo
	config, err := p.Rules.Load()
	if user == "" || err != nil || config.AuthInfos[user] != nil {
		return cause
	}
	return fmt.Errorf("%w. Here, --user selects a user of your kubeconfig. To act as an EtcdUser: kubectl quorate env "+
		"--user %s -- etcdctl ARGUMENTS", cause, user)
}
