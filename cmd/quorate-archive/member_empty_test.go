package main

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive/store/storetest"
	"github.com/quorate/quorate/internal/cluster/podresult"
)

func TestFill_StartsEmptyOnlyIfStorageConfirmsNoHistory(t *testing.T) {
	t.Parallel()
	const lineage = "20260101-120000-ab12cd34"
	for name, tt := range map[string]struct {
		habits         storetest.Habits
		bucket, object string
		waits, starts  bool
	}{
		"the folder is empty":              {starts: true},
		"only another folder has a backup": {object: "shop/demo-2/" + lineage + "/lineage.json", starts: true},
		"the backups are one level deeper": {object: "shop/demo/demo/" + lineage + "/full/1-a.db.zst"},
		"the spec says to wait":            {waits: true},
		"the bucket does not exist":        {bucket: "misspelled"},
		"the credentials are wrong":        {habits: storetest.Habits{Keys: []string{"other"}}},
		"the folder may not be listed":     {habits: storetest.Habits{AllowedPrefix: "other/"}},
		"a history cannot be read":         {object: "shop/demo/" + lineage + "/lineage.json"},
		"a history is encrypted":           {object: "shop/demo/" + lineage + "/lineage.json.age"},
		"a history has lost its record":    {object: "shop/demo/" + lineage + "/full/0000000000000007-20260101T120000Z.db.zst"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := storetest.NewS3(t, tt.habits)
			if tt.object != "" {
				s.Put(tt.object, []byte("garbage"))
			}
			to := s.Destination()
			if tt.bucket != "" {
				to.Bucket = tt.bucket
			}
			at := place{driver.Place{
				Destination: v1alpha1.ArchiveDestination{S3: &to}, Folder: "shop/demo", Credentials: storetest.S3Secret(t, "test"),
			}}
			o := fillOptions{startIfEmpty: !tt.waits}
			_, err := o.fill(t.Context(), at, t.TempDir(), t.TempDir(), 0)
			if err == nil || o.startsEmpty(err) != tt.starts {
				t.Fatalf("the error is %v, and the cluster starts empty: %t", err, o.startsEmpty(err))
			}
			if code := exitCode([]string{"restore-member"}, err); tt.waits && code != podresult.ExitRefused {
				t.Errorf("the exit code is %d, want that of a refusal", code)
			}
		})
	}
}

func TestFill_WebPageIsNoEmptyArchive(t *testing.T) {
	t.Parallel()
	to := v1alpha1.S3Destination{
		Bucket: "backups", Region: new("local"), Endpoint: new(storetest.Answering(t, http.StatusOK, "<html><body>Log in</body></html>")),
	}
	at := place{driver.Place{Destination: v1alpha1.ArchiveDestination{S3: &to}, Folder: "shop/demo", Credentials: storetest.S3Secret(t, "test")}}
	o := fillOptions{startIfEmpty: true}
	if _, err := o.fill(t.Context(), at, t.TempDir(), t.TempDir(), 0); !strings.Contains(fmt.Sprint(err), "check its endpoint") {
		t.Errorf("the error is %v", err)
	}
}

func TestList_EmptyFolderWithCredentialsForOneNamespace(t *testing.T) {
	t.Parallel()
	to := storetest.NewS3(t, storetest.Habits{AllowedPrefix: "shop/"}).Destination()
	for folder, empty := range map[string]bool{"shop/demo": true, "pay/demo": false, "": false} {
		at := place{driver.Place{
			Destination: v1alpha1.ArchiveDestination{S3: &to}, Folder: folder, Credentials: storetest.S3Secret(t, "test"),
		}}
		_, err := at.contents(t.Context())
		_, nothing := errors.AsType[nothingStored](err)
		if err == nil || nothing != empty {
			t.Errorf("the listing of %q ends with %v", folder, err)
		}
	}
}
