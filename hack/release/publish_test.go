package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// serve starts a registry and returns its host. No login of this machine is read.
func serve(t *testing.T, handler http.Handler) string {
	t.Helper()
	for _, variable := range []string{"HOME", "DOCKER_CONFIG", "XDG_RUNTIME_DIR"} {
		t.Setenv(variable, t.TempDir())
	}
	t.Setenv("REGISTRY_AUTH_FILE", "")
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

func quiet(options ...registry.Option) http.Handler {
	return registry.New(append(options, registry.Logger(log.New(io.Discard, "", 0)))...)
}

// made returns a release for a registry, with the given program and chart content.
func made(t *testing.T, host, program, chart string) Release {
	t.Helper()
	dir := t.TempDir()
	write := func(name, content string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(content), 0o700); err != nil {
			t.Fatal(err)
		}
		return file
	}
	tarball, archive := filepath.Join(dir, "image.tar"), filepath.Join(dir, "archive.tar")
	reference := host + "/team/quorate:v0.2.0"
	writeTarball(t, tarball, runtime.GOARCH, program)
	if _, err := Join(reference, []string{tarball}, archive); err != nil {
		t.Fatal(err)
	}
	return Release{
		Image: archive, Materials: write("quorate.cdx.json", `{"bomFormat": "CycloneDX"}`),
		Packaged: []string{packChart(t, dir, "quorate", chart)}, Charts: host + "/team/charts",
	}
}

// messages collects the messages of a release.
type messages []string

func (s *messages) say(format string, args ...any) { *s = append(*s, fmt.Sprintf(format, args...)) }

func TestPublish_Idempotent(t *testing.T) {
	for name, handler := range map[string]http.Handler{
		"with the referrers API":    quiet(registry.WithReferrersSupport(true)),
		"without the referrers API": quiet(),
	} {
		t.Run(name, func(t *testing.T) {
			host := serve(t, handler)
			r := made(t, host, "program", "version: 0.2.0")
			r.Packaged = append(r.Packaged, packChart(t, t.TempDir(), "etcd-cluster", "version: 0.2.0"))
			var first, second messages
			published, err := r.Publish(t.Context(), first.say)
			if err != nil {
				t.Fatal(err)
			}
			for i, tag := range []string{"/team/quorate:v0.2.0", "/team/charts/quorate:0.2.0", "/team/charts/etcd-cluster:0.2.0"} {
				wanted, digest, _ := strings.Cut(published[i], "@")
				if wanted != host+tag || digestOf(t, wanted) != digest {
					t.Errorf("published %s, want %s with the digest that the registry has", published[i], tag)
				}
			}
			again, err := r.Publish(t.Context(), second.say)
			if err != nil || !slices.Equal(published, again) {
				t.Errorf("the same release gave %v and then %v (%v)", published, again, err)
			}
			if !strings.Contains(second[0], "is there already") || !strings.Contains(second[1], "is there already") {
				t.Errorf("the second time it said %q", second)
			}
			if got := attached(t, published[0]); !slices.Equal(got, []string{string(billOfMaterials)}) {
				t.Errorf("the image has %v, want one bill of materials", got)
			}
		})
	}
}

func digestOf(t *testing.T, tag string) string {
	t.Helper()
	reference, err := name.ParseReference(tag)
	if err != nil {
		t.Fatal(err)
	}
	found, err := remote.Get(reference)
	if err != nil {
		t.Fatal(err)
	}
	return found.Digest.String()
}

// attached returns the artifact types of an image's referrers.
func attached(t *testing.T, published string) []string {
	t.Helper()
	image, err := name.NewDigest(published)
	if err != nil {
		t.Fatal(err)
	}
	index, err := remote.Referrers(image)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := index.IndexManifest()
	if err != nil {
		t.Fatal(err)
	}
	var found []string
	for _, descriptor := range manifest.Manifests {
		belongs, err := remote.Image(image.Context().Digest(descriptor.Digest.String()))
		if err != nil {
			t.Fatal(err)
		}
		about, err := belongs.Manifest()
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, about.ArtifactType)
	}
	return found
}

func TestPublish_NeverOverwritesVersion(t *testing.T) {
	for name, test := range map[string]struct{ program, chart, refused string }{
		"another program": {"other", "version: 0.2.0", "/team/quorate:v0.2.0 exists with other content"},
		"another chart": {
			"program", "version: 0.2.0\ndescription: other", "/team/charts/quorate:0.2.0 exists with other content",
		},
	} {
		t.Run(name, func(t *testing.T) {
			host := serve(t, quiet())
			var said messages
			published, err := made(t, host, "program", "version: 0.2.0").Publish(t.Context(), said.say)
			if err != nil {
				t.Fatal(err)
			}
			_, err = made(t, host, test.program, test.chart).Publish(t.Context(), said.say)
			if err == nil || !strings.Contains(err.Error(), test.refused) {
				t.Errorf("got error %v, want %q", err, test.refused)
			}
			for _, reference := range published {
				tag, digest, _ := strings.Cut(reference, "@")
				if got := digestOf(t, tag); got != digest {
					t.Errorf("%s has become %s", reference, got)
				}
			}
		})
	}
}

func TestPublish_RegistryRejectsSBOM(t *testing.T) {
	images := quiet()
	host := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut && strings.Contains(r.URL.Path, "/team/quorate/manifests/sha256:") {
			body, err := io.ReadAll(r.Body)
			if err == nil && strings.Contains(string(body), "artifactType") {
				http.Error(w, `{"errors": [{"code": "MANIFEST_INVALID"}]}`, http.StatusBadRequest)
				return
			}
			r.Body = io.NopCloser(strings.NewReader(string(body)))
		}
		images.ServeHTTP(w, r)
	}))
	var said messages
	published, err := made(t, host, "program", "version: 0.2.0").Publish(t.Context(), said.say)
	if err != nil || len(published) != 2 {
		t.Fatalf("published %v: %v", published, err)
	}
	if last := said[len(said)-1]; !strings.Contains(last, "takes no bill of materials") {
		t.Errorf("it said %q", last)
	}
}

func TestPieces_RequireOneNamedRegistry(t *testing.T) {
	r := made(t, "registry.invalid", "program", "version: 0.2.0")
	for _, test := range []struct{ charts, refused string }{
		{"team/charts", "names no registry"}, {"charts", "names no registry"},
		{"other.invalid/charts", "make the release for one registry"},
	} {
		r.Charts = test.charts
		tag, index, err := Open(r.Image, t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		// Not Publish: without the refusal, that would call the registry.
		if _, err := r.pieces(tag, index); err == nil || !strings.Contains(err.Error(), test.refused) {
			t.Errorf("%s: got error %v, want %q", test.charts, err, test.refused)
		}
	}
}
