package build

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/quorate/quorate/hack/kube/internal/download"
	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/progress"
)

// releases serves files at the paths of the real hosts, with their sums.
func releases(t *testing.T, files map[string][]byte) *Builder {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := strings.TrimPrefix(r.URL.Path, "/")
		if content, found := files[name]; found {
			_, _ = w.Write(content)
			return
		}
		listed := false
		for file, content := range files {
			sum := sha256.Sum256(content)
			if name == file+".sha256" || name == path.Dir(file)+"/SHA256SUMS" {
				_, _ = io.WriteString(w, hex.EncodeToString(sum[:])+"  "+path.Base(file)+"\n")
				listed = true
			}
		}
		if !listed {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return &Builder{
		Layout: layout.Layout{Cache: t.TempDir()}, Report: progress.New(io.Discard),
		Source: Official, Downloads: &download.Client{Mirror: server.URL, Silence: 10},
	}
}

func archiveOf(t *testing.T, files map[string]string) []byte {
	t.Helper()
	var packed bytes.Buffer
	compressed := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressed)
	for name, content := range files {
		mode := int64(0o755)
		if path.Ext(name) != "" {
			mode = 0o644
		}
		err := archive.WriteHeader(&tar.Header{Name: name, Size: int64(len(content)), Mode: mode})
		_, writeErr := archive.Write([]byte(content))
		if err := errors.Join(err, writeErr); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(archive.Close(), compressed.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.Bytes()
}

func TestOfficial_DownloadsReleases(t *testing.T) {
	platform := "linux-" + runtime.GOARCH
	files := map[string][]byte{
		"github.com/etcd-io/etcd/releases/download/v3.6.17/etcd-v3.6.17-" + platform + ".tar.gz": archiveOf(t,
			map[string]string{
				"etcd-v3.6.17-" + platform + "/README.md": "text", "etcd-v3.6.17-" + platform + "/etcd": "etcd's",
				"etcd-v3.6.17-" + platform + "/etcdctl": "etcdctl's", "etcd-v3.6.17-" + platform + "/etcdutl": "etcdutl's",
			}),
		"github.com/coredns/coredns/releases/download/v" + CoreDNSVersion + "/coredns_" + CoreDNSVersion + "_linux_" +
			runtime.GOARCH + ".tgz": archiveOf(t, map[string]string{"coredns": "coredns's"}),
	}
	for _, program := range kubernetesPrograms() {
		files["dl.k8s.io/"+KubernetesVersion+"/bin/linux/"+runtime.GOARCH+"/"+program] = []byte(program + "'s")
	}
	builder := releases(t, files)
	for _, set := range []binaries{kubernetes(KubernetesVersion), etcd("3.6.17"), coreDNS()} {
		dir, err := builder.compile(t.Context(), set)
		if err != nil {
			t.Errorf("%s: %v", set.name, err)
			continue
		}
		for _, program := range set.programs() {
			file := filepath.Join(dir, program)
			info, err := os.Stat(file)
			if err != nil || info.Mode()&0o111 == 0 {
				t.Errorf("%s cannot be run: %v", program, err)
				continue
			}
			if content, err := os.ReadFile(file); err != nil || string(content) != program+"'s" {
				t.Errorf("%s is %q (%v)", program, content, err)
			}
		}
		if left, err := filepath.Glob(filepath.Join(dir, "*.*")); err != nil || len(left) > 1 { // its digest is there
			t.Errorf("%s left %v (%v)", set.name, left, err)
		}
	}
}

func TestOfficial_IncompleteReleaseIsNotCached(t *testing.T) {
	builder := releases(t, map[string][]byte{
		"github.com/etcd-io/etcd/releases/download/v3.6.17/etcd-v3.6.17-linux-" + runtime.GOARCH + ".tar.gz": archiveOf(t,
			map[string]string{"etcd/etcd": "etcd's"}),
	})
	_, err := builder.compile(t.Context(), etcd("3.6.17"))
	if err == nil || !strings.Contains(err.Error(), "the release has no etcd") {
		t.Errorf("got error %v, want one that names the program", err)
	}
	left, err := os.ReadDir(builder.Layout.Cache)
	if err != nil || len(left) != 0 {
		t.Errorf("%v was left (%v)", left, err)
	}
}
