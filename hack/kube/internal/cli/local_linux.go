package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/hack/kube/internal/build"
	"github.com/quorate/quorate/hack/kube/internal/cluster"
	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/provider"
)

// commands are all but those that work on any system.
func (e *environment) commands() []*cobra.Command {
	return []*cobra.Command{
		e.buildCommand(), e.serversCommand(), e.upCommand(), e.downCommand(), e.statusCommand(), e.loadCommand(),
		e.addonCommand(), e.nodeCommand(), e.apiserverCommand(), e.execCommand(), e.joinCommand(), e.kubectlCommand(),
	}
}

// requireLocal refuses what only the local cluster can do.
func (e *environment) requireLocal(what string) error {
	if e.current() {
		return fmt.Errorf("%s is only possible with the local cluster, not with --provider=%s", what, provider.Current)
	}
	return nil
}

func (e *environment) cluster() (*cluster.Cluster, error) {
	l, err := layout.FromEnvironment()
	if err != nil {
		return nil, err
	}
	return cluster.New(l, e.report)
}

// locked returns the cluster after excluding other commands that change it.
func (e *environment) locked() (*cluster.Cluster, error) {
	c, err := e.cluster()
	if err != nil {
		return nil, err
	}
	return c, c.Lock()
}

// builder returns what compiles missing binaries.
func (e *environment) builder() (*build.Builder, error) {
	l, err := layout.FromEnvironment()
	if err != nil {
		return nil, err
	}
	hack, err := build.FindHack()
	if err != nil {
		return nil, err
	}
	source, err := binariesSource()
	if err != nil {
		return nil, err
	}
	return &build.Builder{Hack: hack, Layout: l, Report: e.report, Source: source, Downloads: downloads()}, nil
}
