package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// writeTarball writes an image like those of "kube pack": a single uncompressed layer, with the file /program.
func writeTarball(t *testing.T, file, architecture, program string) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	must(w.WriteHeader(&tar.Header{Name: "program", Mode: 0o755, Size: int64(len(program))}))
	_, err := io.WriteString(w, program)
	must(errors.Join(err, w.Close()))
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		OS: "linux", Architecture: architecture, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{User: "65532:65532", Entrypoint: []string{"/program"}},
	})
	must(err)
	image, err = mutate.AppendLayers(image, static.NewLayer(layer.Bytes(), types.DockerUncompressedLayer))
	must(err)
	must(tarball.WriteToFile(file, name.MustParseReference("registry.example/program:dev"), image))
}

// tarballs are images of a program for two architectures.
func tarballs(t *testing.T) []string {
	t.Helper()
	dir := t.TempDir()
	var files []string
	for _, architecture := range []string{"amd64", "arm64"} {
		file := filepath.Join(dir, architecture+".tar")
		writeTarball(t, file, architecture, "for "+architecture)
		files = append(files, file)
	}
	return files
}

func TestJoin_AllArchitecturesByTagAndDigest(t *testing.T) {
	file := filepath.Join(t.TempDir(), "image.tar")
	digest, err := Join("registry.example/program:v1", tarballs(t), file)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := unpack(file, dir); err != nil {
		t.Fatal(err)
	}
	top, err := layout.ImageIndexFromPath(dir)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := top.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, descriptor := range manifest.Manifests {
		if descriptor.Digest.String() != digest {
			t.Errorf("the archive has %s, want %s only", descriptor.Digest, digest)
		}
		names = append(names, descriptor.Annotations[nameAnnotation])
	}
	want := []string{"registry.example/program:v1", "registry.example/program@" + digest}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Fatalf("names of the image (-want +got):\n%s", diff)
	}
	index, err := top.ImageIndex(manifest.Manifests[0].Digest)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := index.RawManifest()
	if err != nil {
		t.Fatal(err)
	}
	ordered := `{"schemaVersion":2,"mediaType":"application/vnd.oci.image.index.v1+json","manifests":[{"mediaType":` +
		`"application/vnd.oci.image.manifest.v1+json","digest":"sha256:`
	if !strings.HasPrefix(string(raw), ordered) {
		t.Errorf("tools that rewrite the index would change its digest: %s", raw)
	}
	images, err := index.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, descriptor := range images.Manifests {
		image, err := index.Image(descriptor.Digest)
		if err != nil {
			t.Fatal(err)
		}
		config, err := image.ConfigFile()
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, descriptor.Platform.String()+" "+config.Config.User+" "+programIn(t, mutate.Extract(image)))
	}
	if diff := cmp.Diff([]string{"linux/amd64 65532:65532 for amd64", "linux/arm64 65532:65532 for arm64"}, got); diff != "" {
		t.Errorf("images (-want +got):\n%s", diff)
	}
}

func programIn(t *testing.T, content io.ReadCloser) string {
	t.Helper()
	defer func() { _ = content.Close() }()
	for archive := tar.NewReader(content); ; {
		header, err := archive.Next()
		if err != nil {
			t.Fatalf("look for the program: %v", err)
		}
		if header.Name == "program" {
			text, err := io.ReadAll(archive)
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
	}
}

func TestJoin_Reproducible(t *testing.T) {
	files := tarballs(t)
	var contents [][]byte
	for range 2 {
		file := filepath.Join(t.TempDir(), "image.tar")
		if _, err := Join("registry.example/program:v1", files, file); err != nil {
			t.Fatal(err)
		}
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		contents = append(contents, content)
	}
	if !slices.Equal(contents[0], contents[1]) {
		t.Error("two archives of the same images differ")
	}
}
