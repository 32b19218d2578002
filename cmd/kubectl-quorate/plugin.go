package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// plugin is the state that all commands share: the Kubernetes connection and the terminal.
type plugin struct {
	streams

	rules     *clientcmd.ClientConfigLoadingRules
	overrides clientcmd.ConfigOverrides
	source    *gather.Reader
	namespace string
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

// onlyCluster is the name of the only one in the namespace.
func (p *plugin) onlyCluster(ctx context.Context) (string, error) {
	if err := p.connect(); err != nil {
		return "", err
	}
	var list v1alpha1.EtcdClusterList
	if err := p.source.Client.List(ctx, &list, client.InNamespace(p.namespace)); err != nil {
		return "", fmt.Errorf("list EtcdClusters: %w", err)
	}
	if len(list.Items) != 1 {
		return "", fmt.Errorf("there are %d clusters in namespace %s: specify one", len(list.Items), p.namespace)
	}
	return list.Items[0].Name, nil
}

// completionTime is how long a shell waits for names.
const completionTime = 3 * time.Second

// completeClusters proposes the names of clusters for the first argument.
func (p *plugin) completeClusters(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 || p.connect() != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
	defer cancel()
	var list v1alpha1.EtcdClusterList
	if err := p.source.Client.List(ctx, &list, client.InNamespace(p.namespace)); err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	for _, c := range list.Items {
		names = append(names, c.Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
