package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	documents "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/helperpod"
	"github.com/quorate/quorate/internal/plugin/view"
)

// archiveInFile finds the archive in a manifest. A name selects one of several.
func archiveInFile(ctx context.Context, p *cli.Plugin, file, name string) (wantedArchive, error) {
	objects, err := readManifests(ctx, p, file)
	if errors.Is(err, cli.ErrTooLarge) {
		err = fmt.Errorf("%w. Pass only the EtcdArchive and its EtcdCluster", err)
	}
	if err != nil {
		return wantedArchive{}, fmt.Errorf("read the manifest %s: %w", file, err)
	}
	for _, warning := range objects.warnings {
		fmt.Fprintf(p.Err, "Warning: %s. Check its spelling.\n", view.Clean(warning))
	}
	found := archivesIn(p, objects)
	var names []string
	var chosen []wantedArchive
	for _, a := range found {
		names = append(names, a.cluster.Name)
		if name == "" || name == a.cluster.Name || strings.HasSuffix(a.at.Folder, "/"+name) {
			chosen = append(chosen, a)
		}
	}
	switch {
	case len(found) == 0:
		return wantedArchive{}, fmt.Errorf("%s has neither an EtcdArchive nor an EtcdCluster with restore.from.archive", file)
	case len(chosen) != 1:
		return wantedArchive{}, fmt.Errorf("%s has the archives of %s: specify one of "+
			"them", file, strings.Join(names, ", "))
	}
	p.Namespace = chosen[0].cluster.Namespace
	return chosen[0], nil
}

// readManifests reads a file or, like kubectl, the manifests in a directory.
func readManifests(ctx context.Context, p *cli.Plugin, path string) (manifests, error) {
	info, err := os.Stat(path)
	if err != nil || !info.IsDir() || path == "-" {
		return cli.ParseFile(ctx, p, path, objectsIn)
	}
	var all manifests
	entries, err := os.ReadDir(path)
	if err != nil {
		return all, err
	}
	for _, entry := range entries {
		if entry.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(entry.Name())) {
			continue
		}
		found, err := cli.ParseFile(ctx, p, filepath.Join(path, entry.Name()), objectsIn)
		if err != nil {
			return all, fmt.Errorf("%s: %w", entry.Name(), err)
		}
		all.archives = append(all.archives, found.archives...)
		all.clusters = append(all.clusters, found.clusters...)
		all.warnings = append(all.warnings, found.warnings...)
	}
	return all, nil
}

// archivesIn returns the archives that the documents of a file name, each with its EtcdCluster if the file has it.
func archivesIn(p *cli.Plugin, file manifests) []wantedArchive {
	archives, clusters := file.archives, file.clusters
	for _, c := range clusters {
		c.Namespace = namespaceOf(p, c.Namespace)
	}
	var found []wantedArchive
	for _, archive := range archives {
		a := wantedArchive{
			at:      helperpod.LocationOf(archive, cmp.Or(archive.Namespace, p.Namespace)),
			cluster: p.NewCluster(archive.Spec.ClusterName),
		}
		a.cluster.Namespace = namespaceOf(p, archive.Namespace)
		if i := slices.IndexFunc(clusters, func(c *v1alpha1.EtcdCluster) bool {
			return c.Name == a.cluster.Name && c.Namespace == a.cluster.Namespace
		}); i >= 0 {
			a.cluster, a.specKnown = clusters[i], true
		}
		found = append(found, a)
	}
	for _, c := range clusters {
		// The cluster's own EtcdArchive has the newer data. The one in its spec is where it once came from.
		archived := slices.ContainsFunc(found, func(a wantedArchive) bool { return a.cluster == c })
		if r := c.Spec.Restore; r != nil && r.From.Archive != nil && !archived {
			found = append(found, wantedArchive{at: *r.From.Archive, cluster: c, specKnown: true})
		}
	}
	return found
}

// manifests are the EtcdArchives and EtcdClusters of a file.
type manifests struct {
	archives []*v1alpha1.EtcdArchive
	clusters []*v1alpha1.EtcdCluster
	// warnings name unknown fields and kinds. The manifest may be for a newer release, so those are no error.
	warnings []string
}

// objectsIn reads a file like kubectl: YAML documents or JSON objects, also in Lists, as UTF-8 or as UTF-16 with a BOM.
func objectsIn(in io.Reader) (found manifests, err error) {
	text := transform.NewReader(in, unicode.BOMOverride(unicode.UTF8.NewDecoder()))
	for each := documents.NewYAMLOrJSONDecoder(text, 4096); err == nil; {
		var document json.RawMessage
		if err = each.Decode(&document); err == nil && len(document) > 0 {
			err = found.add(document)
		}
	}
	return found, cli.IgnoreEnd(err)
}

func (m *manifests) add(document []byte) error {
	var object struct {
		metav1.TypeMeta
		Items []json.RawMessage `json:"items"`
	}
	err := json.Unmarshal(document, &object)
	switch object.GroupVersionKind().GroupKind() {
	case v1alpha1.GroupVersion.WithKind("EtcdArchive").GroupKind():
		m.archives = append(m.archives, &v1alpha1.EtcdArchive{})
		m.warnings = append(m.warnings, findUnknownFields(document, &plainArchive{})...)
		return yaml.Unmarshal(document, m.archives[len(m.archives)-1])
	case v1alpha1.GroupVersion.WithKind("EtcdCluster").GroupKind():
		m.clusters = append(m.clusters, &v1alpha1.EtcdCluster{})
		m.warnings = append(m.warnings, findUnknownFields(document, &plainCluster{})...)
		return yaml.Unmarshal(document, m.clusters[len(m.clusters)-1])
	}
	if hasUnknownKind(object.TypeMeta) {
		m.warnings = append(m.warnings, fmt.Sprintf("the manifest has the unknown kind %q", object.Kind))
	}
	for _, item := range object.Items {
		err = errors.Join(err, m.add(item))
	}
	return err
}

// namespaceOf is the namespace for a manifest's object. --namespace wins, so that it can be restored elsewhere.
func namespaceOf(p *cli.Plugin, manifest string) string {
	if manifest == "" || p.Overrides.Context.Namespace != "" {
		return p.Namespace
	}
	return manifest
}
