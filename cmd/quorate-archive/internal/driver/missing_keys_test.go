package driver

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// Every identity provider is a mock, so that no default address is contacted.
func TestMissingKeys_S3Credentials(t *testing.T) {
	asServiceAccount(t)
	t.Setenv("QUORATE_SERVICE_ACCOUNT", "")
	const hint = "Secret s3 lacks the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
	s := storetest.NewS3(t, storetest.Habits{Keys: []string{"test"}})
	to := s.Destination()
	to.CredentialsSecret = &v1alpha1.SecretName{Name: "s3"}
	p := &Place{Destination: v1alpha1.ArchiveDestination{S3: &to}}
	open := func(secret string) store.Store {
		p.Credentials = secret
		b, err := openS3(to, keys(secret)) // it sends no request
		if err != nil {
			t.Fatal(err)
		}
		b.identity.Endpoint = storetest.Answering(t, http.StatusNotFound, "")
		return store.Destination(p.withKeyNames(b))
	}

	_, err := open(storetest.S3Secret(t, "wrong")).List(t.Context(), "", nil)
	if err == nil || strings.Contains(err.Error(), "lacks") {
		t.Errorf("with wrong keys, the error is %v", err)
	}
	storage := open(storetest.Secret(t, map[string]string{"accesskey": "test", "secretkey": "secret"}))
	_, err = storage.List(t.Context(), "", nil)
	if !strings.HasSuffix(fmt.Sprint(err), hint) || archive.FaultOf(err) != report.FaultNoIdentity {
		t.Errorf("with other names, the fault is %d: %v", archive.FaultOf(err), err)
	}

	b, err := openS3(to, keys(p.Credentials))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", filepath.Join(p.Credentials, "accesskey"))
	b.identity.Endpoint = storetest.Answering(t, http.StatusOK, `<AssumeRoleWithWebIdentityResponse `+
		`xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>test</AccessKeyId>`+
		`<SecretAccessKey>x</SecretAccessKey><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials>`+
		`</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
	storage = p.withKeyNames(b)
	write(t, storage, "log/1", "such a Secret works next to a workload identity")
	if _, err := storage.Open(t.Context(), "log/2"); !errors.Is(err, fs.ErrNotExist) || strings.Contains(err.Error(), "lacks") {
		t.Errorf("for a missing object, the error is %v", err)
	}
}

func TestMissingKeys_CA(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.NotFoundHandler())
	defer server.Close()
	to := v1alpha1.S3Destination{Bucket: "backups", Region: new("local"), Endpoint: &server.URL, CASecret: &v1alpha1.SecretName{Name: "ca"}}
	p := &Place{Destination: v1alpha1.ArchiveDestination{S3: &to}, Credentials: storetest.S3Secret(t, "test")}
	b, err := openS3(to, keys(p.Credentials))
	if err != nil {
		t.Fatal(err)
	}
	for key, named := range map[string]bool{"public.crt": true, "ca.crt": false} {
		storage := namingKeys{b, p, filepath.Join(storetest.Secret(t, map[string]string{key: "another CA"}), "ca.crt")}
		_, err := store.Destination(storage).List(t.Context(), "", nil)
		if strings.HasSuffix(fmt.Sprint(err), "Secret ca lacks the key ca.crt") != named || archive.FaultOf(err) != report.FaultUnreachable {
			t.Errorf("with the key %s, the fault is %d: %v", key, archive.FaultOf(err), err)
		}
	}
}

func TestMissingKeys_WhenOpened(t *testing.T) {
	asServiceAccount(t)
	other := storetest.Secret(t, map[string]string{"key.txt": "x"})
	mock := storetest.Answering(t, http.StatusForbidden, "")
	t.Setenv("GCE_METADATA_HOST", strings.TrimPrefix(mock, "http://"))
	t.Setenv(googleKey, filepath.Join(other, googleKey))
	s3 := storetest.NewS3(t, storetest.Habits{}).Destination()
	for want, p := range map[string]Place{
		"the Secret in identitySecret lacks the key identity": {
			Destination: v1alpha1.ArchiveDestination{S3: &s3}, Credentials: storetest.S3Secret(t, "test"), Identity: filepath.Join(other, "identity"),
		},
		"the Secret in credentialsSecret lacks the key GOOGLE_APPLICATION_CREDENTIALS": {
			Destination: v1alpha1.ArchiveDestination{GCS: &v1alpha1.GCSDestination{Bucket: "backups", Endpoint: &mock}},
		},
		"neither AZURE_STORAGE_KEY nor AZURE_STORAGE_SAS_TOKEN": {
			Destination: v1alpha1.ArchiveDestination{Azure: &v1alpha1.AzureDestination{Account: "a", Container: "c", Endpoint: &mock}},
			Credentials: other,
		},
	} {
		p.Folder = "shop/demo"
		if _, err := p.Open(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}
