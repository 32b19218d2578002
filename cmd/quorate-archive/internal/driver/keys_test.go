package driver

import (
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
)

// sparseFile creates a file of zeros, alone in its directory.
func sparseFile(t *testing.T, name string, size int64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestReadFile_Limit(t *testing.T) {
	if content, err := ReadFile(sparseFile(t, "key", maxFileSize)); err != nil || len(content) != maxFileSize {
		t.Errorf("at the limit, it read %d bytes: %v", len(content), err)
	}
	if _, err := ReadFile(sparseFile(t, "key", maxFileSize+1)); !errors.Is(err, errTooLarge) {
		t.Errorf("above the limit, the error is %v", err)
	}
}

func TestOpen_NamesUnusableFile(t *testing.T) {
	server := httptest.NewServer(nil)
	t.Cleanup(server.Close)
	s3 := v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "b", Endpoint: &server.URL}}
	gcs := v1alpha1.ArchiveDestination{GCS: &v1alpha1.GCSDestination{Bucket: "b", Endpoint: &server.URL}}
	azure := v1alpha1.ArchiveDestination{Azure: &v1alpha1.AzureDestination{Container: "c", Endpoint: &server.URL}}
	huge, hugeAzure := sparseFile(t, "AWS_SECRET_ACCESS_KEY", 3<<30), sparseFile(t, "AZURE_STORAGE_KEY", 3<<30)
	t.Setenv("AWS_ACCESS_KEY_ID", "a")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "b")
	t.Setenv(googleKey, huge)
	for name, tt := range map[string]struct {
		at   Place
		file string
		want error
	}{
		"a huge identity":       {Place{Destination: s3, Identity: huge}, huge, errTooLarge},
		"a missing identity":    {Place{Destination: s3, Identity: huge + "x"}, huge, archive.ErrInvalidKey},
		"a huge key for S3":     {Place{Destination: s3, Credentials: filepath.Dir(huge)}, huge, errTooLarge},
		"a huge key for Azure":  {Place{Destination: azure, Credentials: filepath.Dir(hugeAzure)}, hugeAzure, errTooLarge},
		"a huge key for Google": {Place{Destination: gcs}, huge, errTooLarge},
		"a file as credentials": {Place{Destination: s3, Credentials: huge}, huge, syscall.ENOTDIR},
	} {
		tt.at.Folder = "shop/demo"
		_, err := tt.at.Open()
		if !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.file) || strings.Contains(err.Error(), "Secret") {
			t.Errorf("%s: the error is %v, want %q about the file", name, err, tt.want)
		}
	}
}
