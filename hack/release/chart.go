package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"sigs.k8s.io/yaml"
)

// Helm accepts a chart from a registry with these types only (pkg/registry/constants.go).
const (
	chartConfig  types.MediaType = "application/vnd.cncf.helm.config.v1+json"
	chartContent types.MediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip"
)

// readChart makes of a packaged chart what "helm push" does, with its tag below charts. Unlike there, no time is
// written: the same chart is the same artifact.
func readChart(file, charts string) (name.Tag, artifact, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return name.Tag{}, artifact{}, err
	}
	metadata, err := chartMetadata(content)
	if err != nil {
		return name.Tag{}, artifact{}, fmt.Errorf("read the chart %s: %w", file, err)
	}
	var about struct{ Name, Version, Description string }
	if err := json.Unmarshal(metadata, &about); err != nil {
		return name.Tag{}, artifact{}, fmt.Errorf("read the chart %s: %w", file, err)
	}
	if err := requireHost(charts); err != nil {
		return name.Tag{}, artifact{}, err
	}
	// A tag cannot have the plus sign; Helm looks for it in this way.
	tag, err := name.NewTag(charts + "/" + about.Name + ":" + strings.ReplaceAll(about.Version, "+", "_"))
	if err != nil {
		return name.Tag{}, artifact{}, err
	}
	made, err := newArtifact(static.NewLayer(metadata, chartConfig), static.NewLayer(content, chartContent))
	if err != nil {
		return name.Tag{}, artifact{}, err
	}
	made.manifest.Annotations = map[string]string{
		"org.opencontainers.image.title":       about.Name,
		"org.opencontainers.image.version":     about.Version,
		"org.opencontainers.image.description": about.Description,
	}
	return tag, made, nil
}

// chartMetadata is the Chart.yaml of a packaged chart, as JSON.
func chartMetadata(packaged []byte) ([]byte, error) {
	compressed, err := gzip.NewReader(bytes.NewReader(packaged))
	if err != nil {
		return nil, err
	}
	for archive := tar.NewReader(compressed); ; {
		header, err := archive.Next()
		if err != nil {
			return nil, fmt.Errorf("look for Chart.yaml: %w", err)
		}
		if directory, file := path.Split(header.Name); file != "Chart.yaml" || strings.Count(directory, "/") != 1 {
			continue
		}
		content, err := io.ReadAll(archive)
		if err != nil {
			return nil, err
		}
		return yaml.YAMLToJSON(content)
	}
}
