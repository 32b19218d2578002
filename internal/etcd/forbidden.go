package etcd

import (
	"context"
	"errors"
	"math"
	"strings"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Forbidden reports whether the member rejected the call because authentication is enabled and the operator's user is
// missing or lacks permission (etcd server/auth/store.go). The operator's certificate identifies it as root.
func Forbidden(err error) bool {
	if err == nil {
		return false
	}
	cause := rootCause(err)
	for _, refusal := range []error{
		rpctypes.ErrUserEmpty, rpctypes.ErrPermissionDenied, rpctypes.ErrInvalidAuthToken, rpctypes.ErrUserNotFound,
	} {
		if errors.Is(rpctypes.Error(cause), refusal) {
			return true
		}
	}
	code := status.Code(cause)
	// etcd 3.5 passes some refusals on in the words of its own package (server/auth/store.go).
	return code == codes.PermissionDenied || code == codes.Unauthenticated ||
		strings.HasPrefix(status.Convert(cause).Message(), "auth: ")
}

// MayChange implements Client. etcd has no call that only checks permissions. A hash request needs the same permissions
// as a membership change, and they are checked before the revision, which is set too high to exist: nothing is read,
// and nothing goes through raft (server/etcdserver/api/v3rpc/maintenance.go; server/storage/mvcc/kvstore.go,
// hashByRev).
func (c *memberClient) MayChange(ctx context.Context) error {
	ctx, cancel := c.begin(ctx, StatusTimeout)
	defer cancel()
	_, err := c.status.HashKV(ctx, &etcdserverpb.HashKVRequest{Revision: math.MaxInt64})
	if err != nil && !errors.Is(rpctypes.Error(err), rpctypes.ErrFutureRev) {
		return c.failed("rights", classify(err))
	}
	return nil
}
