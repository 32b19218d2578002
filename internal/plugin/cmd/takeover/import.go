package takeover

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/importer"
	"github.com/quorate/quorate/internal/plugin/view"
)

// NewImportCommand returns the import command.
func NewImportCommand(p *cli.Plugin) *cobra.Command {
	var name string
	cmd := &cobra.Command{
		Use:   "import (STATEFULSET | service/NAME | pod/NAME)",
		Short: "Print the EtcdCluster that takes over a running etcd",
		Long: "Read a StatefulSet that runs etcd, and print an EtcdCluster that can take over its data. Comments\n" +
			"list the settings that were not translated. This command changes nothing and prints no credentials.\n" +
			"Apply the manifest, and then run kubectl quorate adopt.\n\n" +
			"If a Deployment or an operator runs the members without a StatefulSet, name their Service or one of them.",
		Example: "  kubectl quorate import etcd -n shop > etcd.yaml\n" +
			"  kubectl quorate import service/etcd-client -n shop > etcd.yaml",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return importSet(cmd.Context(), p, args[0], name) },
	}
	cmd.Flags().StringVar(&name, "name", "", "name of the EtcdCluster; defaults to the source's, with -quorate")
	return cmd
}

func importSet(ctx context.Context, p *cli.Plugin, setName, name string) error {
	if err := p.Connect(); err != nil {
		return err
	}
	source, err := findSource(ctx, p, setName)
	if err != nil {
		return err
	}
	source = withConfigMaps(ctx, p, source)
	readAround(ctx, p, &source)
	result, err := source.Translate(name)
	if err != nil {
		return err
	}
	fmt.Fprint(p.Out, result.Manifest)
	if p.Terminal() == nil { // otherwise they are on the screen already
		for _, warning := range result.Warnings {
			fmt.Fprintln(p.Err, "warning: "+view.Clean(warning))
		}
	}
	return nil
}

// statefulSet reads a StatefulSet by its name, which may be given as kubectl prints it.
func statefulSet(ctx context.Context, p *cli.Plugin, name string) (*appsv1.StatefulSet, error) {
	for _, kind := range []string{"statefulset.apps/", "statefulsets/", "statefulset/", "sts/"} {
		name = strings.TrimPrefix(name, kind)
	}
	var set appsv1.StatefulSet
	if err := p.Source.Client.Get(ctx, p.Key(name), &set); err != nil {
		return nil, fmt.Errorf("read StatefulSet %s: %w", p.Key(name), err)
	}
	return &set, nil
}

func services(ctx context.Context, p *cli.Plugin) ([]corev1.Service, error) {
	var list corev1.ServiceList
	if err := p.Source.Client.List(ctx, &list, client.InNamespace(p.Namespace)); err != nil {
		return nil, fmt.Errorf("list Services: %w", err)
	}
	return list.Items, nil
}

// optional reports whether a read that the command can do without succeeded, and tells the user if it did not.
func optional(p *cli.Plugin, err error) bool {
	if err != nil && !apierrors.IsNotFound(err) {
		fmt.Fprintf(p.Err, "warning: not checked: %v\n", err)
	}
	return err == nil
}

// withConfigMaps adds the ConfigMaps that may hold the source's settings and scripts.
func withConfigMaps(ctx context.Context, p *cli.Plugin, s importer.Source) importer.Source {
	s.ConfigMaps = map[string]map[string]string{}
	names, _ := importer.References(s.StatefulSet)
	for _, name := range names {
		var m corev1.ConfigMap
		if optional(p, p.Source.Client.Get(ctx, p.Key(name), &m)) {
			s.ConfigMaps[name] = m.Data
		}
	}
	return s
}

// readManagers adds the tools that manage what the new cluster would share with the source.
func readManagers(ctx context.Context, p *cli.Plugin, s *importer.Source) {
	for object, into := range s.Shared() {
		if optional(p, p.Source.Client.Get(ctx, client.ObjectKeyFromObject(into), into)) {
			s.Managers[object] = metadata.ManagerOf(into).Name
		}
	}
}

// readAround adds the other objects that a translation takes into account.
func readAround(ctx context.Context, p *cli.Plugin, s *importer.Source) {
	s.SecretKeys, s.Managers = map[string][]string{}, map[string]string{}
	_, names := importer.References(s.StatefulSet)
	for _, name := range append(names, s.ClientSecrets()...) {
		var secret corev1.Secret
		if optional(p, p.Source.Client.Get(ctx, p.Key(name), &secret)) {
			s.SecretKeys[name] = slices.Sorted(maps.Keys(secret.Data))
		}
	}
	readManagers(ctx, p, s)
	var pvcs corev1.PersistentVolumeClaimList
	var policies networkingv1.NetworkPolicyList
	optional(p, p.Source.Client.List(ctx, &pvcs, client.InNamespace(p.Namespace)))
	s.PVCs = pvcs.Items
	for _, list := range []client.ObjectList{
		&policies, &corev1.PodList{}, &policyv1.PodDisruptionBudgetList{}, &v1alpha1.EtcdClusterList{},
	} {
		optional(p, p.Source.Client.List(ctx, list, client.InNamespace(p.Namespace)))
		optional(p, meta.EachListItem(list, func(item runtime.Object) error {
			s.Taken = append(s.Taken, item.(client.Object).GetName())
			return nil
		}))
	}
	s.Policies = policies.Items
}
