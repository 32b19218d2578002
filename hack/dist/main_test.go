package main

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

func write(t *testing.T, file, content string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// aRelease has the plugin for two platforms, and a file that was there before.
func aRelease(t *testing.T) release {
	t.Helper()
	source := t.TempDir()
	r := release{
		version: "v0.2.0", dir: t.TempDir(), plugins: filepath.Join(source, "plugins"),
		license: filepath.Join(source, "LICENSE"), source: "https://example.com/quorate",
	}
	write(t, r.license, "do what you like")
	write(t, filepath.Join(r.plugins, "linux-arm64", "kubectl-quorate"), "for linux")
	write(t, filepath.Join(r.plugins, "windows-amd64", "kubectl-quorate.exe"), "for windows")
	write(t, filepath.Join(r.dir, "quorate.yaml"), "kind: List")
	if err := r.write(); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRelease_ArchiveHasPluginAndLicense(t *testing.T) {
	r := aRelease(t)
	file, err := os.Open(filepath.Join(r.dir, "kubectl-quorate-v0.2.0-windows-amd64.tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	compressed, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for packed := tar.NewReader(compressed); ; {
		header, err := packed.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(packed)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s %o %s", header.Name, header.Mode, content))
	}
	if diff := cmp.Diff([]string{"kubectl-quorate.exe 755 for windows", "LICENSE 644 do what you like"}, got); diff != "" {
		t.Errorf("files in the archive (-want +got):\n%s", diff)
	}
}

func TestRelease_KrewManifest(t *testing.T) {
	r := aRelease(t)
	var manifest struct {
		Spec struct {
			Version   string `json:"version"`
			Platforms []struct {
				URI      string `json:"uri"`
				SHA256   string `json:"sha256"`
				Bin      string `json:"bin"`
				Selector struct {
					MatchLabels map[string]string `json:"matchLabels"`
				} `json:"selector"`
			} `json:"platforms"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal([]byte(read(t, filepath.Join(r.dir, "quorate-krew.yaml"))), &manifest); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range manifest.Spec.Platforms {
		name := strings.TrimPrefix(p.URI, "https://example.com/quorate/releases/download/v0.2.0/")
		if sum, err := checksum(filepath.Join(r.dir, name)); err != nil || sum != p.SHA256 {
			t.Errorf("%s has the checksum %s (%v), krew expects %s", name, sum, err, p.SHA256)
		}
		got = append(got, p.Selector.MatchLabels["os"]+" "+p.Selector.MatchLabels["arch"]+" "+p.Bin)
	}
	want := []string{"linux arm64 kubectl-quorate", "windows amd64 kubectl-quorate.exe"}
	if diff := cmp.Diff(want, got); diff != "" || manifest.Spec.Version != r.version {
		t.Errorf("platforms of version %s (-want +got):\n%s", manifest.Spec.Version, diff)
	}
}

func TestRelease_Checksums(t *testing.T) {
	r := aRelease(t)
	var names []string
	for line := range strings.Lines(read(t, filepath.Join(r.dir, "checksums.txt"))) {
		sum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		if got, err := checksum(filepath.Join(r.dir, name)); err != nil || got != sum {
			t.Errorf("%s has the checksum %s (%v), the list says %s", name, got, err, sum)
		}
		names = append(names, name)
	}
	want := []string{
		"kubectl-quorate-v0.2.0-linux-arm64.tar.gz", "kubectl-quorate-v0.2.0-windows-amd64.tar.gz", "quorate-krew.yaml",
		"quorate.yaml",
	}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Errorf("files in the list (-want +got):\n%s", diff)
	}
}
