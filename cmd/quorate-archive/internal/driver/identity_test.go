package driver

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// These tests set every endpoint of a provider to a mock, so that no default address is contacted.

// asServiceAccount clears the machine's cloud settings, and returns the file with the ServiceAccount's token.
func asServiceAccount(t *testing.T) string {
	t.Helper()
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if cloud, _, _ := strings.Cut(name, "_"); slices.Contains([]string{"AWS", "AZURE", "MSAL", "GOOGLE", "GCE", "CLOUDSDK"}, cloud) {
			t.Setenv(name, "")
		}
	}
	t.Setenv("HOME", t.TempDir())
	t.Setenv("QUORATE_SERVICE_ACCOUNT", "archive")
	return filepath.Join(storetest.Secret(t, map[string]string{"token": "token"}), "token")
}

func blamesIdentity(t *testing.T, storage store.Store, fault report.Fault, quote string) {
	t.Helper()
	_, err := store.Destination(storage).List(t.Context(), "", nil)
	text := fmt.Sprint(err)
	if t.Log(text); archive.FaultOf(err) != fault || !strings.Contains(text, quote) ||
		!strings.Contains(text, "ServiceAccount archive") || strings.Contains(text, "Secret") || strings.Contains(text, "Trace ID") {
		t.Errorf("the fault is %d, want %d, with the ServiceAccount and %q", archive.FaultOf(err), fault, quote)
	}
}

// grantedRole is the answer of STS with the access key "role".
const grantedRole = `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>` +
	`<Credentials><AccessKeyId>role</AccessKeyId><SecretAccessKey>x</SecretAccessKey><Expiration>2100-01-01T00:00:00Z</Expiration>` +
	`</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`

func TestIdentity_Amazon(t *testing.T) {
	const untrusted = `<ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><Error><Code>AccessDenied</Code>` +
		`<Message>Not authorized to perform sts:AssumeRoleWithWebIdentity</Message></Error></ErrorResponse>`
	token, s := asServiceAccount(t), storetest.NewS3(t, storetest.Habits{AllowedPrefix: "other/"})
	b, err := openS3(s.Destination(), "") // it sends no request
	if err != nil {
		t.Fatal(err)
	}
	b.identity.Endpoint = storetest.Answering(t, http.StatusNotFound, "")
	blamesIdentity(t, b, report.FaultNoIdentity, "the node's role")
	if err := b.Delete(t.Context(), "log/1"); !errors.Is(err, store.ErrNoIdentity) {
		t.Errorf("the error of a deletion is %v", err)
	}

	t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", token)
	t.Setenv("AWS_ROLE_ARN", "arn:aws:iam::1:role/backups")
	b.identity.Endpoint = storetest.Answering(t, http.StatusForbidden, untrusted)
	blamesIdentity(t, b, report.FaultNoIdentity, "role/backups: Not authorized to perform sts:AssumeRoleWithWebIdentity")

	b.identity.Endpoint = storetest.Answering(t, http.StatusOK, grantedRole)
	blamesIdentity(t, b, report.FaultDenied, "AccessDenied for role arn:aws:iam::1:role/backups")

	s.Become(storetest.Habits{Keys: []string{"role"}})
	write(t, b, "log/1", "it recovers without a restart")
}

// amazonProvider serves a role's credentials in the formats of IRSA and of Pod Identity, and counts all other requests,
// which are those for the node's role.
func amazonProvider(t *testing.T) (url string, forNode *atomic.Int32) {
	t.Helper()
	forNode = new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPost:
			fmt.Fprint(w, grantedRole)
		case r.URL.Path == "/pod-identity":
			fmt.Fprint(w, `{"AccessKeyId": "role", "SecretAccessKey": "x", "Expiration": "2100-01-01T00:00:00Z"}`)
		default:
			forNode.Add(1)
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, forNode
}

// publicS3 runs a bucket that needs no authentication.
func publicS3(t *testing.T) *storetest.S3 {
	t.Helper()
	s := storetest.NewS3Handler(storetest.Habits{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("Authorization", "Credential=anyone/")
		s.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

func TestIdentity_AmazonMetadataDisabled(t *testing.T) {
	token := asServiceAccount(t)
	provider, forNode := amazonProvider(t)
	private := storetest.NewS3(t, storetest.Habits{Keys: []string{"role"}})
	open := func(t *testing.T, s *storetest.S3) *bucket {
		t.Helper()
		b, err := openS3(s.Destination(), "") // it sends no request
		if err != nil {
			t.Fatal(err)
		}
		b.identity.Endpoint = provider
		return b
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "True")
	blamesIdentity(t, open(t, private), report.FaultNoIdentity, "AWS_EC2_METADATA_DISABLED")
	write(t, open(t, publicS3(t)), "log/1", "a bucket without authentication works")
	for name, env := range map[string]map[string]string{
		"IRSA": {"AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "arn:aws:iam::1:role/backups"},
		"Pod Identity": {
			"AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token, "AWS_CONTAINER_CREDENTIALS_FULL_URI": provider + "/pod-identity",
		},
	} {
		t.Run(name, func(t *testing.T) {
			for variable, value := range env {
				t.Setenv(variable, value)
			}
			write(t, open(t, private), "log/1", "the Pod's own role works")
		})
	}
	if n := forNode.Load(); n > 0 {
		t.Errorf("the metadata service got %d requests", n)
	}

	t.Setenv("AWS_EC2_METADATA_DISABLED", "false")
	write(t, open(t, publicS3(t)), "log/1", "the node's role is tried first")
	if forNode.Load() == 0 {
		t.Error("the metadata service got no request, although the variable is false")
	}
}

func TestIdentity_Google(t *testing.T) {
	asServiceAccount(t)
	const denied = "Permission 'iam.serviceAccounts.getAccessToken' denied"
	t.Setenv("GCE_METADATA_HOST", strings.TrimPrefix(storetest.Answering(t, http.StatusForbidden, denied), "http://"))
	b, err := openGCS(v1alpha1.GCSDestination{Bucket: "backups", Endpoint: new(storetest.Answering(t, http.StatusOK, "{}"))})
	if err != nil {
		t.Fatal(err)
	}
	blamesIdentity(t, b, report.FaultNoIdentity, denied)
}

// onlyTo sends no request to any host but the mock's.
type onlyTo struct{ *httptest.Server }

func (o onlyTo) Do(r *http.Request) (*http.Response, error) {
	if r.URL.Host != o.Listener.Addr().String() {
		return nil, fmt.Errorf("%s is not the mock", r.URL.Host)
	}
	return o.Client().Do(r)
}

func TestIdentity_Azure(t *testing.T) {
	const cause = "AADSTS700213: No matching federated identity record found."
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "openid-configuration") {
			fmt.Fprintf(w, `{"token_endpoint": "%[1]s/token", "authorization_endpoint": "%[1]s/authorize", "issuer": "%[1]s/v2.0"}`,
				"https://"+r.Host+"/tenant")
			return
		}
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error": "invalid_client", "error_description": "%s Trace ID: 1"}`, cause)
	}))
	t.Cleanup(server.Close)
	o := azidentity.WorkloadIdentityCredentialOptions{
		ClientID: "client", TenantID: "tenant", TokenFilePath: asServiceAccount(t), DisableInstanceDiscovery: true,
	}
	o.Transport, o.Cloud.ActiveDirectoryAuthorityHost = onlyTo{server}, server.URL
	blamesIdentity(t, &azureContainer{client: &current[*container.Client]{
		read: func() (map[string]string, error) { return nil, nil },
		open: func(map[string]string) (*container.Client, error) {
			return azureIdentityClient(server.URL+"/backups", o)
		},
	}}, report.FaultNoIdentity, cause)
}
