package driver

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store/storetest"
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

// asWindowsSaves returns a text as Notepad and PowerShell's > can write it.
func asWindowsSaves(t *testing.T, text string) map[string]string {
	t.Helper()
	saved := map[string]string{}
	for name, e := range map[string]encoding.Encoding{
		"UTF-8 with a BOM": unicode.UTF8BOM,
		"UTF-16LE":         unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
		"UTF-16BE":         unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
	} {
		var err error
		if saved[name], err = e.NewEncoder().String(text); err != nil {
			t.Fatal(err)
		}
	}
	return saved
}

func TestReadFile_SavedOnWindows(t *testing.T) {
	t.Parallel()
	for name, content := range asWindowsSaves(t, "päss\r\n") {
		secret := storetest.Secret(t, map[string]string{"password": content})
		if got, err := ReadFile(filepath.Join(secret, "password")); err != nil || string(got) != "päss\r\n" {
			t.Errorf("%s: it reads %q, %v", name, got, err)
		}
	}
}

func TestGCS_KeySavedOnWindows(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Count(r.Header.Get("Authorization"), ".") != 2 {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, "{}")
	}))
	t.Cleanup(server.Close)
	for name, content := range asWindowsSaves(t, string(storetest.GoogleKey(t))+"\r\n") {
		t.Setenv(googleKey, filepath.Join(storetest.Secret(t, map[string]string{googleKey: content}), googleKey))
		b, err := openGCS(v1alpha1.GCSDestination{Bucket: "backups", Endpoint: &server.URL})
		if err == nil {
			_, err = b.List(t.Context(), "", nil)
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
