package storetest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Secret returns the directory of a mounted Secret.
func Secret(t *testing.T, values map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, value := range values {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// S3Secret returns the directory of a mounted Secret with this access key.
func S3Secret(t *testing.T, id string) string {
	t.Helper()
	return Secret(t, map[string]string{"AWS_ACCESS_KEY_ID": id, "AWS_SECRET_ACCESS_KEY": "secret\n"})
}

// Destination returns the bucket of the server.
func (s *S3) Destination() v1alpha1.S3Destination {
	return v1alpha1.S3Destination{Bucket: "backups", Endpoint: &s.URL, Region: new("us-east-1")}
}

// Answering returns the URL of a server that gives the same answer to every request.
func Answering(t *testing.T, status int, body string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}))
	t.Cleanup(server.Close)
	return server.URL
}
