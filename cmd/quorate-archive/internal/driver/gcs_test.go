package driver

import (
	"bytes"
	"encoding/base64"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// The service account key signs the tokens locally, so no token server is contacted.
func TestGCS_ReloadsKey(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		parts := strings.Split(r.Header.Get("Authorization"), ".")
		if len(parts) != 3 {
			t.Errorf("%s comes without a signed token", r.URL)
			return
		}
		if pvcs, _ := base64.RawURLEncoding.DecodeString(parts[1]); !bytes.Contains(pvcs, []byte("renewed@test")) {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		if r.Method == http.MethodDelete { // a missing permission, or a retention policy
			w.WriteHeader(http.StatusForbidden)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte("{}")) // the client has gone
	}))
	t.Cleanup(server.Close)
	path, key := filepath.Join(t.TempDir(), "key.json"), storetest.GoogleKey(t)
	if err := os.WriteFile(path, key, 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(googleKey, path)
	b, err := openGCS(v1alpha1.GCSDestination{Bucket: "backups", Endpoint: &server.URL})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.List(t.Context(), "", nil); !errors.Is(err, store.ErrRefused) {
		t.Errorf("with the former key the error is %v", err)
	}
	renewed := append(bytes.ReplaceAll(key, []byte("archive@test"), []byte("renewed@test")), '\r', '\n')
	if err := os.WriteFile(path, renewed, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := b.List(t.Context(), "", nil); err != nil {
		t.Errorf("with the new key: %v", err)
	}
	if err := b.Delete(t.Context(), "log/1"); !errors.Is(err, store.ErrKept) {
		t.Errorf("the error of a deletion is %v", err)
	}
}
