package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// packChart packs a chart with a dependency, which has a Chart.yaml of its own.
func packChart(t *testing.T, dir, name, about string) string {
	t.Helper()
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	for _, file := range [][2]string{
		{"quorate/charts/other/Chart.yaml", "name: other\nversion: 9.9.9"}, {"quorate/Chart.yaml", "name: " + name + "\n" + about},
	} {
		err := archive.WriteHeader(&tar.Header{Name: file[0], Size: int64(len(file[1])), Mode: 0o644})
		if _, writeErr := archive.Write([]byte(file[1])); errors.Join(err, writeErr) != nil {
			t.Fatal(err, writeErr)
		}
	}
	file := filepath.Join(dir, "chart.tgz")
	if err := errors.Join(archive.Close(), compressed.Close(), os.WriteFile(file, packed.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestReadChart_TagAndMediaTypes(t *testing.T) {
	tag, made, err := readChart(packChart(t, t.TempDir(), "quorate", "version: 0.2.0+build.7"), "registry.example/charts")
	if err != nil {
		t.Fatal(err)
	}
	if want := "registry.example/charts/quorate:0.2.0_build.7"; tag.Name() != want {
		t.Errorf("the tag is %s, want %s", tag, want)
	}
	if config, layers := made.manifest.Config, made.manifest.Layers; config.MediaType != chartConfig || len(layers) != 1 ||
		layers[0].MediaType != chartContent {
		t.Errorf("Helm would not recognize this as a chart: %+v", made.manifest)
	}
}

func TestReadChart_InvalidArchive(t *testing.T) {
	file := filepath.Join(t.TempDir(), "chart.tgz")
	if err := os.WriteFile(file, []byte("no archive"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := readChart(file, "registry.example/charts"); err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("got error %v, want one that names the file", err)
	}
}
