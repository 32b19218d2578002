//go:build integration && azure

package driver

import (
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/sas"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

var azureKey = base64.StdEncoding.EncodeToString([]byte("the key of the account"))

// azureServer runs a server like Azure Blob Storage, with a container, and gives this process the key of the account.
func azureServer(t *testing.T) v1alpha1.AzureDestination {
	t.Helper()
	address := server(t, "QUORATE_AZURE_SERVER", []string{"AZURITE_ACCOUNTS=shop:" + azureKey}, "--blobHost=HOST",
		"--blobPort=PORT", "--location=DATA", "--silent", "--disableTelemetry")
	t.Setenv("AZURE_STORAGE_KEY", azureKey)
	d := v1alpha1.AzureDestination{Account: "shop", Container: "backups", Endpoint: new(address + "/shop")}
	c, err := openAzure(d, "")
	if err != nil {
		t.Fatal(err)
	}
	client, err := c.client.get()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.Create(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	return d
}

// The subtests share one server, which takes seconds to start.
func TestAzure(t *testing.T) {
	d := azureServer(t)
	keyed, err := openAzure(d, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Run("a container works as a store", func(t *testing.T) {
		storetest.KeepsPromises(t, store.Within(keyed, "key"), partBytes)
	})
	t.Run("a SAS token grants access", func(t *testing.T) {
		granted := sas.ContainerPermissions{List: true, Read: true, Write: true, Delete: true}
		client, err := keyed.client.get()
		if err != nil {
			t.Fatal(err)
		}
		address, err := client.GetSASURL(granted, time.Now().Add(time.Hour), nil)
		if err != nil {
			t.Fatal(err)
		}
		_, signature, _ := strings.Cut(address, "?")
		t.Setenv("AZURE_STORAGE_KEY", "")
		t.Setenv("AZURE_STORAGE_SAS_TOKEN", signature+"\n") // with a newline, as in a file
		signed, err := openAzure(d, "")
		if err != nil {
			t.Fatal(err)
		}
		storetest.KeepsPromises(t, store.Within(signed, "signature"), partBytes)
	})
	t.Run("faults", func(t *testing.T) {
		survivesFaults(t, strings.TrimSuffix(*d.Endpoint, "/shop"), storetest.AzureAnswers, func(endpoint string) v1alpha1.ArchiveDestination {
			proxied := d
			proxied.Endpoint = new(endpoint + "/shop")
			return v1alpha1.ArchiveDestination{Azure: &proxied}
		})
	})
	elsewhere := d
	elsewhere.Container = "missing"
	refusals{
		"another container": {
			at:   v1alpha1.ArchiveDestination{Azure: &elsewhere},
			want: "there is no container missing in storage account shop",
		},
		"a wrong key": {
			at:          v1alpha1.ArchiveDestination{Azure: &d},
			environment: map[string]string{"AZURE_STORAGE_KEY": base64.StdEncoding.EncodeToString([]byte("wrong"))},
			want:        "(AuthorizationFailure: Server failed to authenticate the request",
		},
	}.explained(t)
}
