package release

import (
	"archive/tar"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/quorate/quorate/hack/kube/internal/image"
)

// tarballs are images of a program for two architectures.
func tarballs(t *testing.T) []string {
	t.Helper()
	dir := t.TempDir()
	var files []string
	for _, architecture := range []string{"amd64", "arm64"} {
		program, file := filepath.Join(dir, architecture), filepath.Join(dir, architecture+".tar")
		if err := os.WriteFile(program, []byte("for "+architecture), 0o700); err != nil {
			t.Fatal(err)
		}
		err := image.Write(image.Spec{
			Reference: "registry.example/program:dev", Architecture: architecture, User: "65532:65532",
			Entrypoint: []string{"/program"}, Files: []image.File{{Source: program, Target: "/program"}},
		}, file)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	return files
}

func TestArchive_AllArchitecturesByTagAndDigest(t *testing.T) {
	file := filepath.Join(t.TempDir(), "image.tar")
	digest, err := Archive("registry.example/program:v1", tarballs(t), file)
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

func TestArchive_Reproducible(t *testing.T) {
	files := tarballs(t)
	var contents [][]byte
	for range 2 {
		file := filepath.Join(t.TempDir(), "image.tar")
		if _, err := Archive("registry.example/program:v1", files, file); err != nil {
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
