package driver

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

func openBucket(t *testing.T, s *storetest.S3) *bucket {
	t.Helper()
	b, err := openS3(s.Destination(), keys(storetest.S3Secret(t, "test")))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func write(t *testing.T, storage store.Store, name, content string) {
	t.Helper()
	if err := storage.Create(t.Context(), name, strings.NewReader(content)); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

func TestS3_ProviderQuirks(t *testing.T) {
	t.Parallel()
	for name, habits := range map[string]storetest.Habits{
		"Amazon S3":    {},
		"Backblaze B2": {RefusesConditions: http.StatusNotImplemented},
		"Alibaba OSS":  {RefusesConditions: http.StatusBadRequest},
		"small pages":  {Page: 1},
		"Storj":        {Unsorted: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			storetest.KeepsPromises(t, openBucket(t, storetest.NewS3(t, habits)), partBytes)
		})
	}
}

func TestS3_ProbesConditionalWritesOnce(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{RefusesConditions: http.StatusNotImplemented})
	b := openBucket(t, s)
	write(t, b, "log/1", "one")
	write(t, b, "log/2", "two")
	want := []string{"PUT log/1", "HEAD log/1", "PUT log/1", "HEAD log/2", "PUT log/2"}
	if got := s.Requests(); !slices.Equal(got, want) {
		t.Errorf("the requests are %q, want %q", got, want)
	}
}

func TestS3_DeleteForbidden(t *testing.T) {
	t.Parallel()
	for _, code := range []string{"AccessDenied", "ObjectLocked", "InvalidAccessKeyId"} {
		s := storetest.NewS3(t, storetest.Habits{RefusesDeletion: code})
		err := openBucket(t, s).Delete(t.Context(), "log/1")
		if errors.Is(err, store.ErrKept) != (code != "InvalidAccessKeyId") || err == nil {
			t.Errorf("%s: the error is %v", code, err)
		}
	}
}

func TestS3_ColdObjectIsUnreadable(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{Cold: ".db.zst"})
	b := openBucket(t, s)
	write(t, b, "full/1.db.zst", "cold")
	if _, err := b.Open(t.Context(), "full/1.db.zst"); !errors.Is(err, store.ErrUnreadable) {
		t.Errorf("the error is %v", err)
	}
}

// An eventually consistent listing omits new objects, but they can be read by name.
func TestS3_ReadsObjectNotYetListed(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{Late: time.Now().Add(-time.Hour)})
	b := openBucket(t, s)
	write(t, b, "log/1", "one")
	write(t, b, "log/1", "other")
	if objects, err := b.List(t.Context(), "", nil); err != nil || len(objects) > 0 {
		t.Errorf("the listing has %v, %v", objects, err)
	}
	object, err := b.Open(t.Context(), "log/1")
	if err != nil {
		t.Fatal(err)
	}
	if content, err := io.ReadAll(object); err != nil || !bytes.Equal(content, []byte("one")) || object.Close() != nil {
		t.Errorf("the object has %q, %v", content, err)
	}
}

func TestS3_ReloadsCredentials(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{Keys: []string{"right"}})
	secret := keys(storetest.S3Secret(t, "wrong"))
	b, err := openS3(s.Destination(), secret)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.List(t.Context(), "", nil); !errors.Is(err, store.ErrRefused) {
		t.Errorf("with wrong keys the error is %v", err)
	}
	for _, id := range []string{"right", " right\r\n", "\ufeffright\r\n"} {
		if err := os.WriteFile(filepath.Join(string(secret), "AWS_ACCESS_KEY_ID"), []byte(id), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := b.List(t.Context(), "", nil); err != nil {
			t.Errorf("with the key %q: %v", id, err)
		}
	}
	if err := os.Remove(filepath.Join(string(secret), "AWS_SECRET_ACCESS_KEY")); err != nil {
		t.Fatal(err)
	}
	if _, err := b.List(t.Context(), "", nil); err == nil || !strings.Contains(err.Error(), "both are needed") {
		t.Errorf("with half of the keys the error is %v", err)
	}
}

func TestS3_CredentialsFromEnvironment(t *testing.T) {
	s := storetest.NewS3(t, storetest.Habits{Keys: []string{"mine"}})
	t.Setenv("AWS_ACCESS_KEY_ID", "mine\n")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret\n")
	b, err := openS3(s.Destination(), "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.List(t.Context(), "", nil); err != nil {
		t.Error(err)
	}
}

// Former releases accepted an endpoint with a path, and used only its host.
func TestS3_ErrorMentionsIgnoredEndpointPath(t *testing.T) {
	t.Parallel()
	s := storetest.NewS3(t, storetest.Habits{})
	d := s.Destination()
	d.Endpoint = new(s.URL + "/any/path/")
	for bucket, want := range map[string]string{"backups": "", "missing": "the path /any/path of s3.endpoint is ignored"} {
		d.Bucket = bucket
		b, err := openS3(d, keys(storetest.S3Secret(t, "test")))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := b.List(t.Context(), "", nil); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %q", bucket, err, want)
		}
	}
}

// Nothing is sent here: a presigned URL shows where a request would go.
func TestS3_AmazonInterfaceEndpoints(t *testing.T) {
	t.Parallel()
	for endpoint, want := range map[string]string{
		"":                                      "backups.s3.eu-central-1.amazonaws.com",
		"https://s3.eu-central-1.amazonaws.com": "backups.s3.eu-central-1.amazonaws.com",
		"https://s3.dualstack.eu-central-1.amazonaws.com":                  "backups.s3.dualstack.eu-central-1.amazonaws.com",
		"https://bucket.vpce-1a2b-3c4d.s3.eu-central-1.vpce.amazonaws.com": "backups.bucket.vpce-1a2b-3c4d.s3.eu-central-1.vpce.amazonaws.com",
	} {
		d := v1alpha1.S3Destination{Bucket: "backups", Region: new("eu-central-1"), Endpoint: &endpoint}
		b, err := openS3(d, keys(storetest.S3Secret(t, "test")))
		if err != nil {
			t.Fatal(err)
		}
		client, err := b.client.get()
		if err != nil {
			t.Fatal(err)
		}
		address, err := client.PresignedGetObject(t.Context(), "backups", "log/1", time.Minute, nil)
		if err != nil {
			t.Fatal(err)
		}
		if address.Host != want {
			t.Errorf("%q leads to %s, want %s", endpoint, address.Host, want)
		}
	}
}
