package driver

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

func TestAzureNeedsCredentials(t *testing.T) {
	for _, key := range []string{
		"AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN", "AZURE_CLIENT_ID", "AZURE_TENANT_ID", "AZURE_FEDERATED_TOKEN_FILE",
	} {
		t.Setenv(key, "")
	}
	_, err := openAzure(v1alpha1.AzureDestination{Account: "shop", Container: "backups"}, "")
	if err == nil || !strings.Contains(err.Error(), "neither AZURE_STORAGE_KEY nor AZURE_STORAGE_SAS_TOKEN is set") {
		t.Errorf("the error is %v", err)
	}
}

func TestAzure_ErrorsHideSASToken(t *testing.T) {
	gone := httptest.NewServer(nil)
	gone.Close()
	answer, err := http.Get(gone.URL + "/backups?sv=2025-01-05&sig=secret")
	if err == nil {
		t.Fatal(answer.Status, answer.Body.Close())
	}
	err = (&azureContainer{}).explain(err)
	if !strings.Contains(err.Error(), "the store cannot be reached") || strings.Contains(err.Error(), "secret") {
		t.Errorf("the error is %v", err)
	}
}

// azureAnswers serves a container with the handler, and opens it with a SAS token.
func azureAnswers(t *testing.T, secret keys, answer http.HandlerFunc) *azureContainer {
	t.Helper()
	server := httptest.NewServer(answer)
	t.Cleanup(server.Close)
	c, err := openAzure(v1alpha1.AzureDestination{Account: "shop", Container: "backups", Endpoint: &server.URL}, secret)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func refusesAzure(w http.ResponseWriter, status int, code string) {
	w.Header().Set("x-ms-error-code", code)
	w.WriteHeader(status)
}

// With a hierarchical namespace a listing includes directories (github.com/MicrosoftDocs/azure-docs/issues/57754),
// marked by their ResourceType (learn.microsoft.com/rest/api/storageservices/list-blobs).
func TestAzure_ListSkipsDirectories(t *testing.T) {
	t.Parallel()
	const entry = "<Blob><Name>%s</Name><Properties><Content-Length>%d</Content-Length><ResourceType>%s</ResourceType>" +
		"</Properties></Blob>"
	secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x"}))
	c := azureAnswers(t, secret, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/xml")
		_, _ = fmt.Fprintf(w, "<EnumerationResults><Blobs>%s%s%s</Blobs><NextMarker/></EnumerationResults>",
			fmt.Sprintf(entry, "point", 0, "directory"), fmt.Sprintf(entry, "point/before", 0, "directory"),
			fmt.Sprintf(entry, "point/before/1.json", 7, "file"))
	})
	got, err := c.List(t.Context(), "", nil)
	if want := []store.Object{{Name: "point/before/1.json", Size: 7}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the listing has %v, %v, want %v", got, err, want)
	}
}

// A container that denies deletes has millions of summarized objects after a year.
func TestAzure_ListDoesNotCollectSkippedNames(t *testing.T) {
	t.Parallel()
	const names = 20_000
	secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x"}))
	c := azureAnswers(t, secret, func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "<EnumerationResults><Blobs>")
		for i := range names {
			fmt.Fprintf(w, "<Blob><Name>log/%05d</Name><Properties/></Blob>", i)
		}
		fmt.Fprint(w, "<Blob><Name>proof</Name><Properties/></Blob></Blobs></EnumerationResults>")
	})
	found, err := c.List(t.Context(), "", func(name string) string {
		if name < "proof" {
			return "proof"
		}
		return ""
	})
	if err != nil || len(found) != 1 || cap(found) > names/10 {
		t.Errorf("got %d objects in a list for %d, and %v", len(found), cap(found), err)
	}
}

func TestAzure_RefusalWithoutCode(t *testing.T) {
	t.Parallel()
	secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x"}))
	c := azureAnswers(t, secret, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) })
	if _, err := c.List(t.Context(), "", nil); !errors.Is(err, store.ErrRefused) || !strings.Contains(err.Error(), "(Forbidden)") {
		t.Errorf("the error is %v", err)
	}
}

func TestAzure_ReloadsSASToken(t *testing.T) {
	t.Parallel()
	secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=old"}))
	c := azureAnswers(t, secret, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("sig") != "new" {
			refusesAzure(w, http.StatusForbidden, "AuthenticationFailed")
			return
		}
		w.WriteHeader(http.StatusAccepted)
	})
	if err := c.Delete(t.Context(), "log/1"); !errors.Is(err, store.ErrRefused) {
		t.Errorf("with the old signature the error is %v", err)
	}
	if err := os.WriteFile(filepath.Join(string(secret), "AZURE_STORAGE_SAS_TOKEN"), []byte("?sig=new\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := c.Delete(t.Context(), "log/1"); err != nil {
		t.Errorf("with the new signature: %v", err)
	}
}

func TestAzure_UndeletableAndArchivedBlobs(t *testing.T) {
	t.Parallel()
	secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x"}))
	for code, status := range map[string]int{
		"AuthorizationPermissionMismatch": http.StatusForbidden, "BlobImmutableDueToPolicy": http.StatusConflict,
		"BlobImmutableDueToLegalHold": http.StatusConflict, "SnapshotsPresent": http.StatusConflict,
	} {
		c := azureAnswers(t, secret, func(w http.ResponseWriter, _ *http.Request) { refusesAzure(w, status, code) })
		if err := c.Delete(t.Context(), "log/1"); !errors.Is(err, store.ErrKept) {
			t.Errorf("%s: the error is %v", code, err)
		}
	}
	c := azureAnswers(t, secret, func(w http.ResponseWriter, _ *http.Request) {
		refusesAzure(w, http.StatusConflict, "BlobArchived")
	})
	if _, err := c.Open(t.Context(), "log/1"); !errors.Is(err, store.ErrUnreadable) {
		t.Errorf("the error of an object in the archive tier is %v", err)
	}
}

// An account answers InvalidHeaderValue to a service version that has not reached its region.
func TestAzure_AsksForOldVersionAndXML(t *testing.T) {
	t.Parallel()
	for key, value := range map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x", "AZURE_STORAGE_KEY": "dGVzdA=="} {
		secret := keys(storetest.Secret(t, map[string]string{key: value}))
		c := azureAnswers(t, secret, func(w http.ResponseWriter, r *http.Request) {
			switch versions := r.Header.Values("X-Ms-Version"); {
			case !slices.Equal(versions, []string{"2023-11-03"}), strings.Contains(r.Header.Get("Accept"), "arrow"):
				refusesAzure(w, http.StatusBadRequest, "InvalidHeaderValue")
			case r.Method == http.MethodPut:
				w.WriteHeader(http.StatusCreated)
			default:
				fmt.Fprint(w, "<EnumerationResults><Blobs/></EnumerationResults>")
			}
		})
		_, err := c.List(t.Context(), "", nil)
		if err = errors.Join(err, c.Create(t.Context(), "log/1", strings.NewReader("x"))); err != nil {
			t.Errorf("with %s: %v", key, err)
		}
	}
}

// Azurite runs only on request, and an update of the SDK must not wait for that.
func TestAzure_SendsOnePart(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // the upload reports a broken connection
		w.WriteHeader(http.StatusCreated)
	}))
	t.Cleanup(server.Close)
	secret := keys(storetest.Secret(t, map[string]string{"AZURE_STORAGE_SAS_TOKEN": "sig=x"}))
	storetest.SendsOnePart(t, server.URL, partBytes, func(t *testing.T, endpoint string, _ bool) store.Store {
		c, err := openAzure(v1alpha1.AzureDestination{Account: "shop", Container: "backups", Endpoint: &endpoint}, secret)
		if err != nil {
			t.Fatal(err)
		}
		return c
	})
}
