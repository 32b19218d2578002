//go:build integration

package subcommands

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func TestCheckVolume_AcceptsOnlyEmptyOrOwnData(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	live, dir := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "data")
	expect := func(what string, refused bool, args ...string) {
		t.Helper()
		err := checkVolume(t.Context(), append(args, "--data-dir="+dir))
		if (err != nil) != refused || salvage.Refused(err) != refused {
			t.Errorf("%s: got %v, want refused: %t", what, err, refused)
		}
	}
	server := etcdtest.Start(t, scope.EtcdMinor(), live)
	etcd := server.Client()
	put, err := etcd.Put(t.Context(), "key", "value")
	must(err)
	_, err = etcd.Defragment(t.Context(), server.URL()) // commits the database
	must(err)
	own, other := "--member-id="+metadata.FormatID(put.Header.MemberId), "--member-id=1"

	expect("an empty volume", false, other)
	must(os.CopyFS(dir, os.DirFS(live)))
	expect("its own data", false, own)
	expect("another member's data", true, other)
	restore := salvage.Job{QuorumLossID: "1a", Target: dir, Work: t.TempDir(), NewMemberID: 1}
	if _, err := salvage.Run(t.Context(), restore); err == nil {
		t.Error("a recovery onto the volume succeeded")
	}
	expect("the data that a recovery must not erase", true, other)

	log := filepath.Join(dir, "member", "wal", "0000000000000000-0000000000000000.wal")
	must(os.Truncate(log, 3))
	expect("an unreadable log", true, own)
	expect("damage after the member has run", false, own, "--start=x", "--sealed=x")
	must(os.Remove(log))
	expect("a database without a log", true, other)
}
