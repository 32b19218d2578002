package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/quorate/quorate/internal/plugin/gather"
)

// plugin is the state that all commands share: the Kubernetes connection and the terminal.
type plugin struct {
	streams

	rules     *clientcmd.ClientConfigLoadingRules
	overrides clientcmd.ConfigOverrides
	source    *gather.Reader
	namespace string
	pod       podOptions
}

// addFlags adds kubectl's standard connection flags.
func (p *plugin) addFlags(flags *pflag.FlagSet) {
	p.rules = clientcmd.NewDefaultClientConfigLoadingRules()
	flags.StringVar(&p.rules.ExplicitPath, "kubeconfig", "", "path to the kubeconfig file")
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.AuthOverrideFlags.Username.LongName, names.AuthOverrideFlags.Password.LongName = "", ""
	clientcmd.BindOverrideFlags(&p.overrides, flags, names)
}

// connect finds the Kubernetes cluster, once, and the namespace.
func (p *plugin) connect() error {
	if p.source != nil {
		return nil
	}
	loader := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(p.rules, &p.overrides)
	config, err := loader.ClientConfig()
	if err != nil {
		return fmt.Errorf("find the Kubernetes cluster: %w", err)
	}
	if p.namespace, _, err = loader.Namespace(); err != nil {
		return fmt.Errorf("find the namespace: %w", err)
	}
	config.UserAgent = "kubectl-quorate/" + version
	p.source, err = gather.NewReader(config)
	return err
}

// key returns the key of a cluster in the selected namespace.
func (p *plugin) key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: p.namespace, Name: name}
}

// completionTime is how long a shell waits for names.
const completionTime = 3 * time.Second

// completeClusters proposes the names of clusters for the first argument.
func (p *plugin) completeClusters(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
	defer cancel()
	names, _ := p.clusterNames(ctx) // a shell cannot show an error
	return names, cobra.ShellCompDirectiveNoFileComp
}
