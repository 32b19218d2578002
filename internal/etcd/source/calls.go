package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/metrics"
	"github.com/quorate/quorate/internal/httpclient"
)

// Denies reports whether a source rejected the credentials, or requires some that were not given.
func Denies(err error) bool { return etcd.Forbidden(err) || errors.Is(err, rpctypes.ErrAuthFailed) }

// Open connects to a member of the source that has a quorum, and returns its answer. With id 0 any cluster may
// answer. The caller closes the connection.
func Open(ctx context.Context, a Access, id uint64) (*Conn, Answer, error) {
	var answer Answer
	c, err := tryEach(ctx, a, id, func(c *Conn) (err error) {
		answer, err = c.Ask(ctx)
		return err
	})
	return c, answer, err
}

// tryEach dials all URLs at once, and uses the connections in the order of their responses until one succeeds.
func tryEach(ctx context.Context, a Access, id uint64, use func(*Conn) error) (*Conn, error) {
	type dialed struct {
		at   int
		conn *Conn
		err  error
	}
	dialing, cancel := context.WithCancel(ctx)
	defer cancel()
	results := make(chan dialed)
	for i, address := range a.URLs {
		go func() {
			conn, err := dial(dialing, a, address, id, etcd.ConnectTimeout)
			select {
			case results <- dialed{i, conn, err}:
			case <-dialing.Done():
				if err == nil {
					conn.Close()
				}
			}
		}()
	}
	var failed, other error
	unreached := make([]error, len(a.URLs))
	for range a.URLs {
		var d dialed
		select {
		case d = <-results:
		case <-ctx.Done():
			return nil, cmp.Or(failed, ctx.Err())
		}
		unreached[d.at] = d.err
		if errors.Is(d.err, ErrOtherCluster) {
			other = d.err
		}
		if d.err != nil {
			continue
		}
		if failed = use(d.conn); failed == nil {
			return d.conn, nil
		}
		d.conn.Close()
		if Denies(failed) {
			break
		}
	}
	return nil, cmp.Or(failed, other, cmp.Or(unreached...), errors.New("the source has no URL"))
}

// call makes a request. If it is denied, it signs in and repeats it: the token may be missing, or have expired.
func (c *Conn) call(ctx context.Context, what string, request func(context.Context) error) error {
	attempt := func() error {
		if c.token == "" {
			return rpctypes.Error(request(ctx))
		}
		return rpctypes.Error(request(metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, c.token)))
	}
	err := attempt()
	if (etcd.Forbidden(err) || errors.Is(err, rpctypes.ErrAuthOldRevision)) && len(c.access.Secret[SecretPassword]) > 0 {
		if err = c.signIn(ctx); err == nil {
			err = attempt()
		}
	}
	if err != nil {
		return fmt.Errorf("%s at %s: %w", what, c.url, err)
	}
	return nil
}

func (c *Conn) signIn(ctx context.Context) error {
	r, err := etcdserverpb.NewAuthClient(c.conn).Authenticate(ctx, &etcdserverpb.AuthenticateRequest{
		Name:     cmp.Or(string(c.access.Secret[SecretUsername]), "root"),
		Password: string(c.access.Secret[SecretPassword]),
	})
	c.token = r.GetToken()
	c.access.tokens.keep(c)
	if err = rpctypes.Error(err); errors.Is(err, rpctypes.ErrAuthNotEnabled) {
		return nil // it was disabled since the last token was issued
	}
	return err
}

// Ask returns the state of the source. The list of alarms goes through raft, so what is read after it is current.
func (c *Conn) Ask(ctx context.Context) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, etcd.MembershipTimeout)
	defer cancel()
	var a Answer
	err := c.call(ctx, "read the state of etcd", func(ctx context.Context) error {
		maintenance := etcdserverpb.NewMaintenanceClient(c.conn)
		alarms, err := maintenance.Alarm(ctx, &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_GET})
		if err != nil {
			return err
		}
		s, err := maintenance.Status(ctx, &etcdserverpb.StatusRequest{})
		if err != nil {
			return err
		}
		a = Answer{
			ClusterID: s.Header.GetClusterId(), Version: s.Version, Revision: s.Header.GetRevision(), Size: s.DbSize,
		}
		for _, alarm := range alarms.Alarms {
			a.Alarms = append(a.Alarms, etcd.Alarm{MemberID: alarm.MemberID, Type: etcd.AlarmType(alarm.Alarm.String())})
		}
		if a.Members, err = c.members(ctx); err != nil {
			return err
		}
		a.AuthRevision, err = c.authRevision(ctx)
		return err
	})
	return a, err
}

func (c *Conn) members(ctx context.Context) ([]etcd.Member, error) {
	list, err := etcdserverpb.NewClusterClient(c.conn).MemberList(ctx, &etcdserverpb.MemberListRequest{})
	var members []etcd.Member
	for _, m := range list.GetMembers() {
		members = append(members, etcd.Member{
			ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.IsLearner,
		})
	}
	return members, err
}

func (c *Conn) authRevision(ctx context.Context) (uint64, error) {
	r, err := etcdserverpb.NewAuthClient(c.conn).AuthStatus(ctx, &etcdserverpb.AuthStatusRequest{})
	if status.Code(err) != codes.Unimplemented {
		return r.GetAuthRevision(), err
	}
	// etcd 3.4 has it only as a metric.
	revision, err := c.gauge(ctx, "etcd_debugging_auth_revision")
	if errors.Is(err, errNoMetric) {
		err = errors.New("it does not report the revision of its users: upgrade it to the latest 3.4 release")
	}
	return uint64(revision), err
}

// Quota returns the member's database quota in bytes. Before etcd 3.6, only a metric has it.
func (c *Conn) Quota(ctx context.Context) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, etcd.MembershipTimeout)
	defer cancel()
	quota, err := c.gauge(ctx, "etcd_server_quota_backend_bytes")
	return int64(quota), err
}

var errNoMetric = errors.New("etcd has no such metric")

func (c *Conn) gauge(ctx context.Context, name string) (float64, error) {
	web := httpclient.New(&http.Transport{
		DialContext: c.access.dial, TLSClientConfig: c.tls, DisableKeepAlives: true,
		MaxResponseHeaderBytes: httpclient.MaxHeaderBytes,
	})
	body, err := metrics.Open(ctx, web, c.url.JoinPath("metrics").String())
	if err != nil {
		return 0, err
	}
	defer func() { _ = body.Close() }() // it was only read
	parse := metrics.ParseSamples
	if c.access.limited {
		parse = metrics.ParseLimitedSamples
	}
	families, err := parse(body, name)
	if found := families[name].GetMetric(); len(found) > 0 {
		return found[0].GetUntyped().GetValue(), nil
	}
	return 0, cmp.Or(err, errNoMetric)
}

// MaySnapshot checks the permission to take a snapshot, in the same way as etcd.Client.MayChange. Older releases let
// any client set the fence, so setting it proves nothing.
func (c *Conn) MaySnapshot(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, etcd.MembershipTimeout)
	defer cancel()
	err := c.call(ctx, "check the permissions", func(ctx context.Context) error {
		_, err := etcdserverpb.NewMaintenanceClient(c.conn).HashKV(ctx, &etcdserverpb.HashKVRequest{Revision: math.MaxInt64})
		return err
	})
	if errors.Is(err, rpctypes.ErrFutureRev) {
		return nil
	}
	return err
}

// Fence raises the alarm that stops all writes of keys. Raising it again changes nothing.
func (c *Conn) Fence(ctx context.Context, fence uint64) error {
	return c.changeFence(ctx, "set the fence", etcdserverpb.AlarmRequest_ACTIVATE, fence)
}

func (c *Conn) changeFence(
	ctx context.Context, what string, action etcdserverpb.AlarmRequest_AlarmAction, fence uint64,
) error {
	ctx, cancel := context.WithTimeout(ctx, etcd.MembershipTimeout)
	defer cancel()
	return c.call(ctx, what, func(ctx context.Context) error {
		_, err := etcdserverpb.NewMaintenanceClient(c.conn).Alarm(ctx, &etcdserverpb.AlarmRequest{
			Action: action, MemberID: fence, Alarm: etcdserverpb.AlarmType_CORRUPT,
		})
		return err
	})
}

// Snapshot writes the member's database, followed by its SHA-256 checksum.
func (c *Conn) Snapshot(ctx context.Context, to io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// etcd checks permissions before it sends anything, so a repeated request writes nothing twice.
	return c.call(ctx, "take a snapshot", func(ctx context.Context) error {
		stream, err := etcdserverpb.NewMaintenanceClient(c.conn).Snapshot(ctx, &etcdserverpb.SnapshotRequest{})
		for err == nil {
			var part *etcdserverpb.SnapshotResponse
			if part, err = stream.Recv(); err == nil {
				_, err = to.Write(part.Blob)
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	})
}
