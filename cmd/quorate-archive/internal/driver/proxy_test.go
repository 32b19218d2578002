package driver

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

// storesAt opens each kind of object storage at the endpoint. All have static credentials, so that no library looks
// for a cloud identity.
func storesAt(t *testing.T, endpoint string) map[string]store.Store {
	t.Helper()
	key := filepath.Join(t.TempDir(), "key.json")
	if err := os.WriteFile(key, storetest.GoogleKey(t), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		googleKey: key, "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AZURE_STORAGE_KEY": "c2VjcmV0",
	} {
		t.Setenv(name, value)
	}
	stores := map[string]store.Store{}
	for name, d := range map[string]v1alpha1.ArchiveDestination{
		"S3":    {S3: &v1alpha1.S3Destination{Bucket: "backups", Region: new("eu-central-1"), Endpoint: &endpoint}},
		"GCS":   {GCS: &v1alpha1.GCSDestination{Bucket: "backups", Endpoint: &endpoint}},
		"Azure": {Azure: &v1alpha1.AzureDestination{Account: "account", Container: "backups", Endpoint: &endpoint}},
	} {
		var err error
		if stores[name], _, err = (&Place{Destination: d}).whole(); err != nil {
			t.Fatal(name, err)
		}
	}
	return stores
}

func useProxy(t *testing.T, proxy, except string) {
	t.Helper()
	for name, value := range map[string]string{
		"HTTP_PROXY": proxy, "HTTPS_PROXY": proxy, "NO_PROXY": except, "http_proxy": "", "https_proxy": "", "no_proxy": "",
	} {
		t.Setenv(name, value)
	}
}

func TestStores_UseTheProxy(t *testing.T) {
	var asked atomic.Value
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Store(r.URL.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(proxy.Close)
	useProxy(t, proxy.URL, "")
	for name, storage := range storesAt(t, "http://store.invalid") {
		asked.Store("")
		if _, err := storage.List(t.Context(), "", nil); asked.Load() != "store.invalid" {
			t.Errorf("%s: the proxy was asked for %q, and the listing ended with %v", name, asked.Load(), err)
		}
	}
}

func TestStores_FollowNoRedirect(t *testing.T) {
	var followed atomic.Bool
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		followed.Store(true)
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(other.Close)
	server := httptest.NewServer(http.RedirectHandler(other.URL, http.StatusFound))
	t.Cleanup(server.Close)
	for name, storage := range storesAt(t, server.URL) {
		if _, err := storage.List(t.Context(), "", nil); followed.Swap(false) || err == nil {
			t.Errorf("%s followed the redirect, or took it for a listing: %v", name, err)
		}
	}
}

// It only asks for the choice, and sends no request.
func TestStoreProxy_Exceptions(t *testing.T) {
	useProxy(t, "http://proxy.invalid:3128", ".internal.invalid")
	for address, proxied := range map[string]bool{
		"https://store.invalid": true, "https://192.0.2.1": true,
		"https://store.internal.invalid": false, "http://169.254.0.1": false, "http://[fd00:ec2::1]": false,
	} {
		proxy, err := storeProxy()(httptest.NewRequest(http.MethodGet, address, nil))
		if err != nil || (proxy != nil) != proxied {
			t.Errorf("%s gets the proxy %v, %v", address, proxy, err)
		}
	}
}
