package access

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// ReachForSnapshot is Reach with a single member: the named one, or else a current one, preferably a follower. etcd
// sends a snapshot without asking the other members, so it warns if that member may lack writes.
func ReachForSnapshot(ctx context.Context, p *cli.Plugin, name, member string) (*Connection, error) {
	a, err := Reach(ctx, p, name, member)
	if err != nil {
		return nil, err
	}
	current := a.PreferCurrent(ctx)
	a.Members = a.Members[:1]
	if !current {
		chosen := "has the newest data of the members that answer"
		if member != "" {
			chosen = "was chosen with --member"
		}
		fmt.Fprintf(p.Err, "Warning: %s %s, but has no quorum, so the file may lack acknowledged writes.\n",
			a.Members[0].Pod.Name, chosen)
	}
	return a, nil
}

// PreferCurrent keeps the members that serve a linearizable read, which proves that they have every acknowledged write.
// If none does, it returns false, and sorts the members by their revision, newest first.
func (a *Connection) PreferCurrent(ctx context.Context) bool {
	reading, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	var reads sync.WaitGroup
	for i := range a.Members {
		reads.Go(func() {
			m := &a.Members[i]
			conn, err := a.dial(ctx, *m)
			if err != nil {
				return
			}
			m.revision, m.current = readProgress(reading, conn)
			if m.current {
				time.AfterFunc(stragglerTime, cancel)
			}
		})
	}
	reads.Wait()
	current := slices.DeleteFunc(slices.Clone(a.Members), func(m Member) bool { return !m.current })
	if len(current) > 0 {
		a.Members = current
		return true
	}
	slices.SortStableFunc(a.Members, func(x, y Member) int { return cmp.Compare(y.revision, x.revision) })
	return false
}

// readProgress returns a member's revision, which is 0 if unknown, and whether it serves a linearizable read.
func readProgress(ctx context.Context, conn *grpc.ClientConn) (revision int64, current bool) {
	awaitStatus := gather.Start(func() (*pb.StatusResponse, error) {
		return pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
	})
	// A member without a leader fails at once. etcd checks permissions only after it has caught up (v3_server.go, Range).
	_, err := pb.NewKVClient(conn).Range(clientv3.WithRequireLeader(ctx), &pb.RangeRequest{Key: []byte{0}})
	status, _ := awaitStatus() // the user may lack the permission
	return status.GetHeader().GetRevision(), err == nil || etcd.Forbidden(err)
}
