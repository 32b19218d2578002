//go:build integration

package driver

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// googleServer runs a server like Google Cloud Storage, with a bucket.
func googleServer(t *testing.T) v1alpha1.GCSDestination {
	t.Helper()
	key := filepath.Join(t.TempDir(), "key.json")
	if err := os.WriteFile(key, storetest.GoogleKey(t), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOOGLE_APPLICATION_CREDENTIALS", key)
	address := server(t, "QUORATE_GCS_SERVER", nil, "-backend=memory", "-scheme=http", "-host=HOST", "-port=PORT",
		"-public-host=HOST:PORT", "-log-level=error")
	answer, err := http.Post(address+"/storage/v1/b?project=test", "application/json", strings.NewReader(`{"name":"backups"}`))
	if err != nil {
		t.Fatal(err)
	}
	if err := answer.Body.Close(); err != nil || answer.StatusCode != http.StatusOK {
		t.Fatal(answer.Status, err)
	}
	return v1alpha1.GCSDestination{Bucket: "backups", Endpoint: &address}
}

func TestGCS_StoreContract(t *testing.T) {
	storage, err := openGCS(googleServer(t))
	if err != nil {
		t.Fatal(err)
	}
	storetest.KeepsPromises(t, storage, partBytes)
}

func TestGCS_ErrorsAreExplained(t *testing.T) {
	d := googleServer(t)
	elsewhere := d
	elsewhere.Bucket = "missing"
	// The server above takes any credentials.
	strict := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ey") {
			t.Errorf("%s comes without a signed token", r.URL)
		}
		w.WriteHeader(http.StatusForbidden)
		_, _ = w.Write([]byte(`{"error": {"code": 403, "message": "archive@test does not have storage.objects.create"}}`))
	}))
	t.Cleanup(strict.Close)
	other := filepath.Join(t.TempDir(), "key.json")
	if err := os.WriteFile(other, []byte("secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	refusals{
		"another bucket": {at: v1alpha1.ArchiveDestination{GCS: &elsewhere}, want: "there is no bucket missing"},
		"an account without permissions": {
			at:   v1alpha1.ArchiveDestination{GCS: &v1alpha1.GCSDestination{Bucket: "backups", Endpoint: &strict.URL}},
			want: "the store rejected the request (googleapi: ",
		},
		"an invalid service account key": {
			at:          v1alpha1.ArchiveDestination{GCS: &d},
			environment: map[string]string{"GOOGLE_APPLICATION_CREDENTIALS": other},
			want:        "the credentials for bucket backups",
		},
	}.explained(t)
}

func TestGCS_Faults(t *testing.T) {
	d := googleServer(t)
	survivesFaults(t, ignoreRepeatedChunks(t, *d.Endpoint), storetest.GCSAnswers, func(endpoint string) v1alpha1.ArchiveDestination {
		return v1alpha1.ArchiveDestination{GCS: &v1alpha1.GCSDestination{Bucket: d.Bucket, Endpoint: &endpoint}}
	})
}

// ignoreRepeatedChunks adds what fake-gcs-server lacks: it appends a chunk wherever its offset is. Google ignores bytes
// that it already has (cloud.google.com/storage/docs/performing-resumable-uploads#resume-upload), and its own client
// relies on that. Only a chunk with the same range and content as an earlier one is ignored here.
func ignoreRepeatedChunks(t *testing.T, server string) string {
	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	emulator := httputil.NewSingleHostReverseProxy(target)
	var persisted sync.Map
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		span := r.Header.Get("Content-Range")
		if !strings.HasSuffix(span, "/*") { // no more chunks follow
			emulator.ServeHTTP(w, r)
			return
		}
		content, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		once, _ := persisted.LoadOrStore(fmt.Sprint(r.URL, span, sha256.Sum256(content)), new(sync.Once))
		once.(*sync.Once).Do(func() {
			whole := r.WithContext(t.Context()) // even if the client leaves
			whole.Body = io.NopCloser(bytes.NewReader(content))
			emulator.ServeHTTP(httptest.NewRecorder(), whole)
		})
		w.Header().Set("X-Http-Status-Code-Override", "308")
	}))
	t.Cleanup(front.Close)
	return front.URL
}
