package etcd

import (
	"context"
	"errors"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Forbidden must distinguish etcd's authentication errors from other errors.
func TestForbidden(t *testing.T) {
	for name, tc := range map[string]struct {
		answer error
		want   bool
	}{
		"no user":                               {rpctypes.ErrGRPCUserEmpty, true},
		"a user without permission":             {rpctypes.ErrGRPCPermissionDenied, true},
		"a token that is not valid any more":    {rpctypes.ErrGRPCInvalidAuthToken, true},
		"a user that does not exist":            {rpctypes.ErrGRPCUserNotFound, true},
		"PermissionDenied with another message": {status.Error(codes.PermissionDenied, "no"), true},
		"gRPC Unauthenticated":                  {status.Error(codes.Unauthenticated, "who"), true},
		"no leader":                             {rpctypes.ErrGRPCNoLeader, false},
		"an invalid request":                    {rpctypes.ErrGRPCEmptyKey, false},
		"unavailable":                           {status.Error(codes.Unavailable, "gone"), false},
		"no space":                              {rpctypes.ErrGRPCNoSpace, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := clientOf(t, startServer(t, &server{fail: tc.answer}))
			_, err := c.Status(context.Background())
			if err == nil {
				t.Fatal("the call succeeded")
			}
			if got := Forbidden(err); got != tc.want {
				t.Errorf("forbidden is %t for %v", got, err)
			}
			const reason = "permission denied: etcd authentication is enabled"
			if got := Reason(err); (got == reason) != tc.want {
				t.Errorf("the reason is %q", got)
			}
		})
	}
	for _, err := range []error{nil, errors.New("any"), context.DeadlineExceeded} {
		if Forbidden(err) {
			t.Errorf("%v counts as forbidden", err)
		}
	}
}
