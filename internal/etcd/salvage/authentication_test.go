package salvage

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// An unmanaged user is replaced only if it is named root and lacks the root role.
func TestAuthentication_UnmanagedUsers(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, role string
		replaced   bool
	}{{"root", "root", false}, {"root", "reader", true}, {"client", "reader", false}} {
		var got authpb.User
		err := datadir.Change(filepath.Join(t.TempDir(), "db"), func(tx *bolt.Tx) error {
			bucket, err := tx.CreateBucket([]byte(userBucket))
			if err != nil {
				return err
			}
			return errors.Join(put(bucket, tt.name, &authpb.User{Password: []byte("theirs"), Roles: []string{tt.role}}),
				Authentication{Enabled: true, ClientHasAllPermissions: true}.write(tx), proto.Unmarshal(bucket.Get([]byte(tt.name)), &got))
		})
		if err != nil || (string(got.Password) != "theirs") != tt.replaced || slices.Contains(got.Roles, "root") != (tt.name == "root") {
			t.Errorf("%s with the role %s became %v (%v)", tt.name, tt.role, &got, err)
		}
	}
}

// The plan of a recovery must warn of exactly the data that a restore refuses.
func TestDescribe_ReportsAuthenticationThatUnsetSpecRefuses(t *testing.T) {
	t.Parallel()
	byHand := func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucket([]byte(authBucket))
		if err != nil {
			return err
		}
		return users{auth: bucket}.switchTo(1)
	}
	for name, tt := range map[string]struct {
		fill func(*bolt.Tx) error
		want bool
	}{
		"none":           {Authentication{}.write, false},
		"the operator's": {Authentication{Enabled: true}.write, true},
		"by hand":        {byHand, false},
	} {
		path, report := filepath.Join(t.TempDir(), "db"), podresult.DataReport{}
		if err := errors.Join(datadir.Change(path, tt.fill), Describe(path, &report)); err != nil {
			t.Fatal(err)
		}
		refused := errors.Is(datadir.Change(path, Authentication{Unset: true}.write), errWouldOpen)
		if report.Authentication != tt.want || refused != tt.want {
			t.Errorf("%s: reported is %t, and refused is %t", name, report.Authentication, refused)
		}
	}
}
