package driver

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"google.golang.org/api/googleapi"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

func TestExplain_QuotesStoreAndBlamesOnlyBadCredentials(t *testing.T) {
	t.Parallel()
	const message = "its own words"
	s3 := func(status int, code string) error {
		return (&bucket{}).explain(minio.ErrorResponse{StatusCode: status, Code: code, Message: message})
	}
	gcs := func(status int) error {
		return (&googleBucket{}).explain(&googleapi.Error{Code: status, Message: message})
	}
	azure := func(code string) error {
		secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x"}))
		_, err := azureAnswers(t, secret, func(w http.ResponseWriter, _ *http.Request) {
			refusesAzure(w, http.StatusForbidden, code)
			fmt.Fprintf(w, "<Error><Message>%s\nRequestId:1</Message></Error>", message)
		}).List(t.Context(), "", nil)
		return err
	}
	for err, blamed := range map[error]bool{
		s3(403, "InvalidAccessKeyId"): true, s3(400, "ExpiredToken"): true,
		s3(403, "AccessDenied"): false, s3(400, "XMinioAdminBucketQuotaExceeded"): false,
		gcs(401): true, gcs(403): false, gcs(400): false,
		azure("AuthenticationFailed"): true, azure("AccountIsDisabled"): false,
	} {
		text := err.Error()
		if !errors.Is(err, store.ErrRefused) || !strings.Contains(text, message) || strings.Contains(text, "RequestId") {
			t.Errorf("%q is no refusal with a stable quote", text)
		}
		if (archive.FaultOf(err) == report.FaultRefused) != blamed || strings.Contains(text, "credentials") != blamed {
			t.Errorf("%q has the fault %d; the credentials are to blame: %t", text, archive.FaultOf(err), blamed)
		}
	}
}

// Parts and reads must not have the headers. For Amazon's endpoints, the client also omits them when it completes an upload.
func TestS3_ServerSideEncryption(t *testing.T) {
	t.Parallel()
	for _, asked := range [][2]string{{}, {"AES256"}, {"aws:kms"}, {"aws:kms", "alias/etcd"}} {
		s := storetest.NewS3Handler(storetest.Habits{})
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			const header = "X-Amz-Server-Side-Encryption"
			var want [2]string
			if r.Method == http.MethodPost || r.Method == http.MethodPut && !r.URL.Query().Has("uploadId") {
				want = asked
			}
			if got := [2]string{r.Header.Get(header), r.Header.Get(header + "-Aws-Kms-Key-Id")}; got != want {
				t.Errorf("%s %s has the headers %q, want %q", r.Method, r.URL, got, want)
			}
			s.ServeHTTP(w, r)
		}))
		t.Cleanup(server.Close)
		d := s.Destination()
		d.Endpoint, d.ServerSideEncryption, d.KMSKeyID = &server.URL, new(v1alpha1.ServerSideEncryption(asked[0])), &asked[1]
		b, err := openS3(d, keys(storetest.S3Secret(t, "test")))
		if err != nil {
			t.Fatal(err)
		}
		write(t, b, "log/1", "small")
		if asked[1] != "" {
			write(t, b, "full/1", strings.Repeat("x", partBytes+1))
		}
	}
}
