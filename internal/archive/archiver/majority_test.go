package archiver

import (
	"context"
	"net"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

func TestContradicted(t *testing.T) {
	follows := func(leader uint64) view { return view{leader: memberTerm{member: leader, term: 2}} }
	for name, row := range map[string]struct {
		views map[uint64]view
		want  bool
	}{
		"another member follows another leader": {map[uint64]view{1: follows(1), 3: follows(2)}, true},
		"it follows the same one":               {map[uint64]view{1: follows(1), 3: follows(1)}, false},
		"it knows no leader":                    {map[uint64]view{1: follows(1), 3: follows(0)}, false},
		"the member itself is silent":           {map[uint64]view{3: follows(2)}, false},
	} {
		if got := isLeaderDisputed(row.views, 1); got != row.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestFullCopy_DoesNotWaitForStoppedMember(t *testing.T) {
	stopped, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := stopped.Close(); err != nil {
		t.Fatal(err)
	}
	conn, err := grpc.NewClient(stopped.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err = oneMember{pb.NewMaintenanceClient(conn)}.Snapshot(ctx, &pb.SnapshotRequest{}, grpc.WaitForReady(true))
	if status.Code(err) != codes.Unavailable {
		t.Errorf("got %v, want an error at once", err)
	}
}
