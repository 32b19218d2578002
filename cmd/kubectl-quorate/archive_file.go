package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	documents "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// archiveInFile finds the archive in a manifest. A name selects one of several.
func (p *plugin) archiveInFile(file, name string) (wantedArchive, error) {
	in := p.in
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return wantedArchive{}, fmt.Errorf("read the manifest: %w", err)
		}
		defer func() { _ = f.Close() }() // it was only read
		in = f
	}
	found, err := p.archivesIn(in)
	if err != nil {
		return wantedArchive{}, fmt.Errorf("read the manifest %s: %w", file, err)
	}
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
	p.namespace = chosen[0].cluster.Namespace
	return chosen[0], nil
}

// archivesIn are those that the documents of a file name.
func (p *plugin) archivesIn(in io.Reader) ([]wantedArchive, error) {
	var found []wantedArchive
	for each := documents.NewYAMLReader(bufio.NewReader(in)); ; {
		document, err := each.Read()
		if errors.Is(err, io.EOF) {
			return found, nil
		}
		var kind metav1.TypeMeta
		if err == nil {
			err = yaml.Unmarshal(document, &kind)
		}
		if err != nil {
			return nil, err //nolint:wrapcheck // the caller names the file
		}
		var archive v1alpha1.EtcdArchive
		var cluster v1alpha1.EtcdCluster
		switch kind.GroupVersionKind().GroupKind() {
		case v1alpha1.GroupVersion.WithKind("EtcdArchive").GroupKind():
			err = yaml.Unmarshal(document, &archive)
			namespace := archive.Namespace
			if namespace == "" {
				namespace = p.namespace
			}
			a := wantedArchive{at: locationOf(&archive, namespace), cluster: p.newCluster(archive.Spec.ClusterName)}
			a.cluster.Namespace = p.namespaceOf(archive.Namespace)
			found = append(found, a)
		case v1alpha1.GroupVersion.WithKind("EtcdCluster").GroupKind():
			err = yaml.Unmarshal(document, &cluster)
			if r := cluster.Spec.Restore; r != nil && r.From.Archive != nil {
				cluster.Namespace = p.namespaceOf(cluster.Namespace)
				found = append(found, wantedArchive{at: *r.From.Archive, cluster: &cluster})
			}
		}
		if err != nil {
			return nil, err //nolint:wrapcheck // as above
		}
	}
}

// namespaceOf is the namespace for a manifest's object. --namespace wins, so that it can be restored elsewhere.
func (p *plugin) namespaceOf(manifest string) string {
	if manifest == "" || p.overrides.Context.Namespace != "" {
		return p.namespace
	}
	return manifest
}
