package etcd

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/metadata"
)

// Lockout is the result of checking whether authentication locks a user out.
type Lockout struct {
	// Off reports whether authentication is disabled.
	Off bool
	// Locked reports whether authentication is enabled and the user does not exist.
	Locked bool
	// Entries is the number of entries that the check added to the raft log. Even reads of the auth store go through
	// raft (server/etcdserver/v3_server.go, AuthStatus).
	Entries uint64
}

// ReadLockout checks whether authentication locks out the clients whose certificate names the user.
func (p *Pool) ReadLockout(ctx context.Context, t Target, user string) (Lockout, error) {
	c, err := p.member(t)
	if err != nil {
		return Lockout{}, err
	}
	ctx, cancel := c.begin(ctx, StatusTimeout)
	defer cancel()
	status, err := c.etcd.AuthStatus(ctx)
	if err != nil {
		return Lockout{}, c.failed("auth status", err)
	}
	if !status.Enabled {
		return Lockout{Off: true, Entries: 1}, nil
	}
	_, err = c.etcd.UserGet(ctx, user)
	if err != nil && !errors.Is(err, rpctypes.ErrUserNotFound) {
		return Lockout{}, c.failed("get user "+user, err)
	}
	return Lockout{Locked: err != nil, Entries: 2}, nil
}

// PromoteAs promotes a learner as a user who signs in with a password. A follower forwards a token to the leader, but
// not the user of a client certificate (server/etcdserver/cluster_util.go, promoteMemberHTTP).
func (p *Pool) PromoteAs(ctx context.Context, t Target, user, password string, learner uint64) error {
	c, err := p.member(t)
	if err != nil {
		return err
	}
	signIn, cancel := c.begin(ctx, readTimeout)
	defer cancel()
	session, err := c.etcd.Authenticate(signIn, user, password)
	if err != nil {
		return fmt.Errorf("sign in as %s at %s: %w", user, t.Address, err)
	}
	return c.Promote(metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, session.Token), learner)
}
