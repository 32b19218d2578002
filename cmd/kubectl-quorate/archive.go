package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/plugin/view"
)

func archiveCommand(p *plugin) *cobra.Command {
	return parentCommand("archive", "Inspect backups", archiveListCommand(p))
}

// archiveOptions name an archive, and how it is read.
type archiveOptions struct {
	file, destination, folder, serviceAccount, identity string
	image, output                                       string
	timeout                                             time.Duration
}

func archiveListCommand(p *plugin) *cobra.Command {
	var o archiveOptions
	cmd := &cobra.Command{
		Use:   "list [ARCHIVE]",
		Short: "List the restore points in an archive",
		Long: "List the backups and points in time that can be restored from an archive, and print the command or\n" +
			"manifest that restores the latest one. If several histories could hold it, print one for each.\n\n" +
			"If only the storage is left, pass the EtcdArchive manifest with -f or the location with\n" +
			"--destination. A temporary Pod with the operator's image then reads the storage. Nothing else is\n" +
			"changed.",
		Example: "  kubectl quorate archive list demo\n  kubectl quorate archive list -f archive.yaml\n" +
			"  kubectl quorate archive list --folder=shop/demo \\\n" +
			`    --destination='{"s3": {"bucket": "backups", "prefix": "etcd", "credentialsSecret": {"name": "s3"}}}'`,
		Args: cobra.MaximumNArgs(1), ValidArgsFunction: p.completeArchives,
		RunE: func(cmd *cobra.Command, args []string) error {
			return p.listArchive(cmd.Context(), o, strings.Join(args, ""))
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&o.file, "filename", "f", "", "manifests of the EtcdArchive and its EtcdCluster, or of an "+
		"EtcdCluster that restores from one; - reads standard input")
	flags.StringVar(&o.destination, "destination", "", "storage location, in the format of an EtcdArchive's "+
		"spec.destination")
	flags.StringVar(&o.folder, "folder", "", "with --destination: NAMESPACE/NAME of the EtcdArchive")
	flags.StringVar(&o.serviceAccount, "service-account", "", "with --destination: ServiceAccount for workload "+
		"identity")
	flags.StringVar(&o.identity, "identity-secret", "", "with --destination: Secret with the age identity of an "+
		"encrypted archive")
	flags.StringVar(&o.image, "image", "", "operator image; defaults to the image of its Deployment")
	flags.StringVarP(&o.output, "output", "o", "text", "output format: text or json")
	flags.DurationVar(&o.timeout, "timeout", archiveTimeout, "maximum time to wait for the storage; 0 means no limit")
	p.pod.addFlags(flags)
	cmd.MarkFlagsMutuallyExclusive("filename", "destination")
	return cmd
}

// wantedArchive is the archive that the user selected.
type wantedArchive struct {
	at v1alpha1.ArchiveLocation
	// name is the EtcdArchive's name, or empty if the object does not exist.
	name string
	// cluster is the restore target. If it does not exist, only the known fields are set.
	cluster *v1alpha1.EtcdCluster
	// specKnown reports whether the cluster comes from the user's manifest.
	specKnown bool
}

func (p *plugin) listArchive(ctx context.Context, o archiveOptions, name string) error {
	if o.output != "text" && o.output != "json" {
		return fmt.Errorf("unknown output format %s: choose text or json", o.output)
	}
	if err := p.connect(); err != nil {
		return err
	}
	a, err := p.wanted(ctx, o, name)
	if err != nil {
		return err
	}
	limited, cancel := withTimeout(ctx, o.timeout)
	defer cancel()
	output, err := p.askStore(limited, a, o.image)
	var found contents.Archive
	switch {
	case err != nil:
		return err
	case json.Unmarshal([]byte(output), &found) != nil && o.output == "json":
		return errors.New("this operator version supports only text output: remove -o json")
	case o.output == "json" || len(found.Histories) == 0:
		fmt.Fprintln(p.out, strings.TrimSpace(output))
		return nil
	}
	fmt.Fprint(p.out, view.Contents(found, a.at.Folder, p.source.Now()))
	for _, c := range found.Choices() {
		fmt.Fprint(p.out, view.Choice(c, p.source.Now()))
		if err := p.printRestoreCommand(ctx, a, c); err != nil {
			return err
		}
	}
	return nil
}

// wanted resolves the archive from its name, a manifest or a storage location.
func (p *plugin) wanted(ctx context.Context, o archiveOptions, name string) (wantedArchive, error) {
	switch {
	case o.file != "":
		return p.archiveInFile(o.file, name)
	case o.destination != "":
		a := wantedArchive{at: v1alpha1.ArchiveLocation{Folder: strings.Trim(o.folder, "/")}}
		if err := yaml.UnmarshalStrict([]byte(o.destination), &a.at.Destination); err != nil {
			return a, fmt.Errorf("--destination is not a valid EtcdArchive spec.destination: %w", err)
		}
		if o.serviceAccount != "" {
			a.at.ServiceAccountName = &o.serviceAccount
		}
		if o.identity != "" {
			a.at.Encryption = &v1alpha1.ArchiveEncryption{IdentitySecret: v1alpha1.SecretName{Name: o.identity}}
		}
		a.cluster = p.newCluster(a.at.Folder[strings.LastIndex(a.at.Folder, "/")+1:])
		return a, nil
	case o.folder != "":
		return wantedArchive{}, errors.New("--folder needs --destination")
	default:
		return p.archiveHere(ctx, name)
	}
}

func (p *plugin) newCluster(name string) *v1alpha1.EtcdCluster {
	return &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace, Name: name}}
}

// archiveHere finds an EtcdArchive in the namespace. The name is optional if there is only one.
func (p *plugin) archiveHere(ctx context.Context, name string) (wantedArchive, error) {
	var list v1alpha1.EtcdArchiveList
	if name != "" {
		list.Items = make([]v1alpha1.EtcdArchive, 1)
		err := p.source.Client.Get(ctx, p.key(name), &list.Items[0])
		if apierrors.IsNotFound(err) {
			list.Items = nil
		} else if err != nil {
			return wantedArchive{}, fmt.Errorf("read EtcdArchive %s: %w", name, err)
		}
	} else if err := p.source.Client.List(ctx, &list, client.InNamespace(p.namespace)); err != nil {
		return wantedArchive{}, fmt.Errorf("list EtcdArchives: %w", err)
	}
	switch len(list.Items) {
	case 0:
		return wantedArchive{}, fmt.Errorf("there is no EtcdArchive %sin namespace %s. If only the storage is left, "+
			"pass the manifest with -f or the location with --destination", spaced(name), p.namespace)
	case 1:
		return p.archiveOf(ctx, &list.Items[0])
	default:
		var names []string
		for _, a := range list.Items {
			names = append(names, a.Name)
		}
		return wantedArchive{}, fmt.Errorf("specify one of the archives %s", strings.Join(names, ", "))
	}
}

func spaced(name string) string {
	if name == "" {
		return ""
	}
	return name + " "
}

// archiveOf resolves an existing EtcdArchive and its cluster.
func (p *plugin) archiveOf(ctx context.Context, a *v1alpha1.EtcdArchive) (wantedArchive, error) {
	cluster, err := p.source.Cluster(ctx, p.key(a.Spec.ClusterName))
	if apierrors.IsNotFound(err) {
		cluster, err = p.newCluster(a.Spec.ClusterName), nil
	}
	return wantedArchive{at: locationOf(a, p.namespace), name: a.Name, cluster: cluster}, err
}

func locationOf(a *v1alpha1.EtcdArchive, namespace string) v1alpha1.ArchiveLocation {
	return v1alpha1.ArchiveLocation{
		Destination: a.Spec.Destination, Folder: namespace + "/" + a.Name,
		ServiceAccountName: a.Spec.ServiceAccountName, Encryption: a.Spec.Encryption,
	}
}

// completeArchives proposes the names of EtcdArchives.
func (p *plugin) completeArchives(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 || p.connect() != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
	defer cancel()
	var list v1alpha1.EtcdArchiveList
	if err := p.source.Client.List(ctx, &list, client.InNamespace(p.namespace)); err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	for _, a := range list.Items {
		names = append(names, a.Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
