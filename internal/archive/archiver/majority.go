package archiver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/cluster/quorum"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// confirmTime is how long the members may take to agree on a leader.
const confirmTime = 2 * time.Second

var errMinority = errors.New("no majority of the voters confirms its leader, so its data is not backed up")

// memberTerm is a member in the term of its last applied entry, which is the term in a response header (etcd
// server/etcdserver/server.go, setTerm). A member that elects itself changes it before it applies any write.
type memberTerm struct{ member, term uint64 }

// view is what one member reports.
type view struct {
	leader  memberTerm
	version string
	voters  []*pb.Member
}

// confirmMajority fails if a response comes from outside the majority. In etcd 3.6, a member's raft can forget voters
// that its member list has, and lead without them. The members are asked once for each member and term.
func (a *Archiver) confirmMajority(ctx context.Context, h *pb.ResponseHeader) error {
	from := memberTerm{h.GetMemberId(), h.GetRaftTerm()}
	known, _ := a.confirmed.Load(from)
	if until, ok := known.(time.Time); ok && (until.IsZero() || time.Now().Before(until)) {
		return nil
	}
	inside, quorumLost := a.locateMember(ctx, from.member)
	_, refused := a.refused.Load(from)
	switch {
	case inside:
		a.confirmed.Store(from, time.Time{})
	case ctx.Err() != nil:
		return ctx.Err()
	case quorumLost && !refused: // what the member sent may be the only copy
		a.confirmed.Store(from, time.Now().Add(confirmTime))
	default:
		a.refused.Store(from, true)
		return fmt.Errorf("member %x has stopped, or may have stale voters: %w", from.member, errMinority)
	}
	return nil
}

// locateMember reports whether a member is inside the majority, or whether there is none and the member has stopped
// serving.
func (a *Archiver) locateMember(ctx context.Context, member uint64) (inside, quorumLost bool) {
	serves := func(limit time.Duration) bool {
		return askAll(ctx, a.Client, limit, readRevision, func(id uint64, _ *pb.ResponseHeader) bool { return id == member })
	}
	found, agrees, heard := a.findMajority(ctx, member)
	// A slow status is no reason to drop what the member sent.
	for end := time.Now().Add(maxInterruption); !found && !heard && time.Now().Before(end) && serves(confirmTime); {
		found, agrees, heard = a.findMajority(ctx, member)
	}
	if agrees {
		// A stale leader that has stepped down follows the majority with its own data. It serves no reads, because its raft
		// drops the answers of a leader that it does not know.
		if serves(askTimeout) {
			return true, false
		}
		found, _, _ = a.findMajority(ctx, 0) // it may have been lost since
	}
	return false, !found && !serves(confirmTime)
}

// findMajority reports whether a majority follows one leader, whether the member agrees, and whether it answered.
func (a *Archiver) findMajority(ctx context.Context, member uint64) (found, agrees, heard bool) {
	views := map[uint64]view{}
	if askAll(ctx, a.Client, confirmTime, readView, func(id uint64, v view) bool {
		views[id] = v
		return (id == member && !releases.StaleVoters.Affects(v.version)) || hasMajority(views, views[member])
	}) {
		return true, true, true
	}
	_, heard = views[member]
	for _, v := range views {
		if hasMajority(views, v) {
			return true, false, heard
		}
	}
	if isLeaderDisputed(views, member) {
		return false, false, heard
	}
	found, agrees = a.metricsShowOneLeader(ctx, member)
	return found, agrees, heard
}

// isLeaderDisputed reports whether the member answered, and another one names a different leader. Metrics cannot show
// that.
func isLeaderDisputed(views map[uint64]view, member uint64) bool {
	own, heard := views[member]
	for _, v := range views {
		if heard && v.leader.member != 0 && v.leader.member != own.leader.member {
			return true
		}
	}
	return false
}

// hasMajority reports whether most voters share a view's leader and term. It counts member IDs, because several
// Services can lead to one member.
func hasMajority(views map[uint64]view, v view) bool {
	votes := 0
	for _, m := range v.voters {
		if v.leader.member != 0 && views[m.ID].leader == v.leader {
			votes++
		}
	}
	return votes >= quorum.Majority(len(v.voters))
}

// metricsShowOneLeader reports whether one voter leads, and a majority has a leader. Metrics do not name the leader,
// but they also reach the members that are left out of the Services. The member agrees only if its own metrics
// count, because it could be a second leader.
func (a *Archiver) metricsShowOneLeader(ctx context.Context, member uint64) (found, agrees bool) {
	if a.MetricsOf == nil {
		return false, false
	}
	var voters []*pb.Member
	askAll(ctx, a.Client, confirmTime, readVoters, func(_ uint64, list []*pb.Member) bool { voters = list; return true })
	var leaders, led atomic.Int64
	var group sync.WaitGroup
	for _, voter := range voters {
		group.Go(func() {
			m, _ := a.hashes.read.readMember(ctx, a.MetricsOf(voter)) // an unreachable member counts as neither
			leaders.Add(m.isLeader)
			led.Add(m.hasLeader)
			if voter.ID == member {
				agrees = m.hasLeader == 1
			}
		})
	}
	group.Wait()
	found = leaders.Load() == 1 && int(led.Load()) >= quorum.Majority(len(voters))
	return found, found && agrees
}

func readVoters(ctx context.Context, conn *grpc.ClientConn) (member uint64, voters []*pb.Member, err error) {
	list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
	return list.GetHeader().GetMemberId(), slices.DeleteFunc(list.GetMembers(), (*pb.Member).GetIsLearner), err
}

func readView(ctx context.Context, conn *grpc.ClientConn) (member uint64, v view, err error) {
	if _, v.voters, err = readVoters(ctx, conn); err != nil {
		return 0, v, err
	}
	s, err := pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
	v.leader, v.version = memberTerm{s.GetLeader(), s.GetRaftTerm()}, s.GetVersion()
	return s.GetHeader().GetMemberId(), v, err
}

// readRevision is a linearizable read, which succeeds only if the member's raft has a quorum.
func readRevision(ctx context.Context, conn *grpc.ClientConn) (member uint64, h *pb.ResponseHeader, err error) {
	r, err := pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte{0}, CountOnly: true})
	return r.GetHeader().GetMemberId(), r.GetHeader(), err
}
