//go:build integration

package salvage_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// written is what a client knows about a key from its own requests and their answers.
type written struct {
	value    string
	lease    clientv3.LeaseID
	revision int64
}

type keySet map[string]written

// randomClient is the only writer of a cluster. Its record judges the salvages, and is never read from a database.
type randomClient struct {
	*world
	*rand.Rand
	// user may write only below /k/, if authentication is enabled.
	admin, user           *clientv3.Client
	compacts, hasFollower bool
	revision              int64
	record                map[int64]keySet
}

func (c *randomClient) enableAuthentication() {
	c.addRoot("root")
	ctx := c.ctx()
	failure := func(_ any, err error) error { return err }
	c.must(errors.Join(
		failure(c.admin.RoleAdd(ctx, "app")), failure(c.admin.UserAdd(ctx, "app", "secret")),
		failure(c.admin.RoleGrantPermission(ctx, "app", "/k/", "/k0", clientv3.PermissionType(clientv3.PermReadWrite))),
		failure(c.admin.UserGrantRole(ctx, "app", "app")), failure(c.admin.AuthEnable(ctx)),
	))
	login := func(name string) *clientv3.Client {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{c.address("a")}, Username: name, Password: "secret", Logger: zap.NewNop()})
		c.must(err)
		c.t.Cleanup(func() { _ = client.Close() })
		return client
	}
	c.admin, c.user = login("root"), login("app")
}

// operation is a request with its effect on the keys.
type operation struct {
	clientv3.Op
	apply func(keySet)
}

func (c *randomClient) drawKey() string {
	if c.IntN(30) == 0 {
		return "/other"
	}
	return fmt.Sprintf("/k/%03d", c.IntN(1+c.IntN(300)))
}

func (c *randomClient) drawLease() clientv3.LeaseID { return clientv3.LeaseID(1 + c.IntN(4)) }

func (c *randomClient) drawOperation() operation {
	key := c.drawKey()
	w := written{value: strings.Repeat(fmt.Sprint(c.IntN(9000)+1000), []int{0, 10, 50, 50, 200, 1500}[c.IntN(6)]), revision: c.revision + 1}
	switch c.IntN(30) {
	case 0:
		prefix := key[:len(key)-1]
		return operation{clientv3.OpDelete(prefix, clientv3.WithPrefix()), func(keys keySet) {
			maps.DeleteFunc(keys, func(k string, _ written) bool { return strings.HasPrefix(k, prefix) })
		}}
	case 1, 2, 3:
		return operation{clientv3.OpDelete(key), func(keys keySet) { delete(keys, key) }}
	case 4:
		w.value = c.record[c.revision][key].value
		return operation{clientv3.OpPut(key, "", clientv3.WithIgnoreValue()), func(keys keySet) { keys[key] = w }}
	case 5:
		return operation{clientv3.OpGet(key, clientv3.WithRev(c.Int64N(c.revision+5))), func(keySet) {}}
	case 6, 7, 8:
		w.lease = c.drawLease()
	}
	return operation{clientv3.OpPut(key, w.value, clientv3.WithLease(w.lease)), func(keys keySet) { keys[key] = w }}
}

func (c *randomClient) drawCondition() clientv3.Cmp {
	key := c.drawKey()
	known := c.record[c.revision][key]
	return []clientv3.Cmp{
		clientv3.Compare(clientv3.ModRevision(key), "=", known.revision), clientv3.Compare(clientv3.CreateRevision(key), "=", 0),
		clientv3.Compare(clientv3.Version(key), ">", 1), clientv3.Compare(clientv3.Value(key), "!=", ""),
		clientv3.Compare(clientv3.LeaseValue(key), "=", known.lease), clientv3.Compare(clientv3.Version(key[:5]), "<", 3).WithPrefix(),
	}[c.IntN(6)]
}

func (c *randomClient) transact(ctx context.Context, keys keySet) error {
	drawn, ops := map[bool][]operation{}, map[bool][]clientv3.Op{}
	for i := range 1 + c.IntN(6) {
		op, succeeds := c.drawOperation(), i != 2
		// Before 3.7, a follower ignores a failing read on the top level, and then has writes that the client has not.
		if i == 3 || op.IsGet() && c.hasFollower {
			op.Op = clientv3.OpTxn(nil, []clientv3.Op{op.Op}, nil)
		}
		drawn[succeeds], ops[succeeds] = append(drawn[succeeds], op), append(ops[succeeds], op.Op)
	}
	r, err := c.user.Txn(ctx).If(c.drawCondition()).Then(ops[true]...).Else(ops[false]...).Commit()
	if err != nil {
		return err
	}
	for _, op := range drawn[r.Succeeded] {
		op.apply(keys)
	}
	return nil
}

// request sends one random request, and applies it to the keys.
func (c *randomClient) request(ctx context.Context, keys keySet) (err error) {
	switch n, lease := c.IntN(200), c.drawLease(); {
	case n < 2 && c.compacts:
		_, err = c.admin.Compact(ctx, max(1, c.revision-c.Int64N(3)*20))
	case n == 2 && c.compacts:
		_, err = c.admin.Defragment(ctx, c.address("a"))
	case n == 3:
		c.setAlarm(ctx, pb.AlarmRequest_ACTIVATE)
		err = c.transact(ctx, keys)
		c.setAlarm(ctx, pb.AlarmRequest_DEACTIVATE)
	case n < 16:
		_, err = clientv3.RetryLeaseClient(c.admin).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: int64(lease), TTL: 3600})
	case n < 22:
		_, err = c.admin.Revoke(ctx, lease)
		maps.DeleteFunc(keys, func(_ string, w written) bool { return w.lease == lease })
	case n < 100:
		err = c.transact(ctx, keys)
	default:
		op := c.drawOperation()
		_, err = c.user.Do(ctx, op.Op)
		op.apply(keys)
	}
	return err
}

func (c *randomClient) setAlarm(ctx context.Context, action pb.AlarmRequest_AlarmAction) {
	_, err := pb.NewMaintenanceClient(c.admin.ActiveConnection()).Alarm(ctx, &pb.AlarmRequest{Action: action, MemberID: 1, Alarm: pb.AlarmType_NOSPACE})
	c.must(err)
}

// step records the result of one request. Many are rejected on purpose, because those are in the log too.
func (c *randomClient) step(ctx context.Context) {
	keys := maps.Clone(c.record[c.revision])
	err := c.request(ctx, keys)
	for _, rejection := range []error{
		rpctypes.ErrLeaseNotFound, rpctypes.ErrLeaseExist, rpctypes.ErrKeyNotFound, rpctypes.ErrDuplicateKey,
		rpctypes.ErrCompacted, rpctypes.ErrFutureRev, rpctypes.ErrNoSpace, rpctypes.ErrPermissionDenied,
	} {
		if errors.Is(rpctypes.Error(err), rejection) {
			return
		}
	}
	c.must(err)
	if !maps.Equal(keys, c.record[c.revision]) {
		c.revision++
		c.record[c.revision] = keys
	}
}
