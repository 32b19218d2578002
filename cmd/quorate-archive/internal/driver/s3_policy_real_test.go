//go:build integration

package driver

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
	"github.com/quorate/quorate/test/manual"
)

// grantManualPolicy creates the user team with the manual's policy. The server has only bucket policies, which name
// their user.
func grantManualPolicy(t *testing.T, d v1alpha1.S3Destination) {
	t.Helper()
	blocks, err := manual.Blocks("json")
	i := slices.IndexFunc(blocks, func(b manual.Block) bool { return strings.Contains(b.Text, "s3:ListBucket") })
	if err != nil || i < 0 {
		t.Fatalf("the manual has no policy (%v)", err)
	}
	create := exec.CommandContext(t.Context(), os.Getenv("QUORATE_S3_SERVER"), "admin", "--access=test", "--secret=testsecret",
		"--endpoint-url="+*d.Endpoint, "create-user", "--access=team", "--secret=teamsecret", "--role=user")
	if output, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	b, err := openS3(d, "")
	if err != nil {
		t.Fatal(err)
	}
	client, err := b.client.get()
	if err == nil {
		err = client.SetBucketPolicy(t.Context(), d.Bucket, strings.ReplaceAll(blocks[i].Text, `"Effect"`, `"Principal": "team", "Effect"`))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestS3_ManualPolicyEndsAtTheNamespace(t *testing.T) {
	d := gateway(t)
	d.Prefix = new("etcd")
	open := func(folder string) store.Store {
		storage, err := (&Place{Destination: v1alpha1.ArchiveDestination{S3: &d}, Folder: folder}).Open()
		if err != nil {
			t.Fatal(err)
		}
		return storage
	}
	others := []string{"pay/demo", "shop-staging/demo"}
	for _, folder := range others {
		write(t, open(folder), "log/1", "theirs")
	}
	grantManualPolicy(t, d)
	t.Setenv("AWS_ACCESS_KEY_ID", "team")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "teamsecret")

	t.Run("a first start finds its folder empty", func(t *testing.T) {
		if _, err := archive.Find(t.Context(), open("shop/new"), archive.Target{}); !errors.Is(err, archive.ErrEmpty) {
			t.Error(err)
		}
	})
	t.Run("its own folder works", func(t *testing.T) { storetest.KeepsPromises(t, open("shop/demo"), partBytes) })
	for _, folder := range others {
		t.Run(folder+" is refused", func(t *testing.T) {
			whole, err := openS3(d, "")
			if err != nil {
				t.Fatal(err)
			}
			theirs := store.Within(whole, "etcd/"+folder)
			_, unlisted := theirs.List(t.Context(), "", nil)
			_, unread := theirs.Open(t.Context(), "log/1")
			unwritten := theirs.Create(t.Context(), "log/2", strings.NewReader("x"))
			for _, err := range []error{unlisted, unread, unwritten} {
				if !errors.Is(err, store.ErrRefused) {
					t.Errorf("a request ends with %v", err)
				}
			}
			if err := theirs.Delete(t.Context(), "log/1"); !errors.Is(err, store.ErrKept) {
				t.Errorf("a deletion ends with %v", err)
			}
		})
	}
}
