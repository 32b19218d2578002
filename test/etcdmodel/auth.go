package etcdmodel

import (
	"context"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
)

// User is the identity in a certificate, as etcd's authentication sees it.
type User int

const (
	// Root has the root role. While authentication is disabled, every client has the same permissions.
	Root User = iota
	// Nameless presents no name, like every client without TLS.
	Nameless
	// Stranger presents a name that matches no user.
	Stranger
	// Ordinary is a user without the root role who can read the health check key.
	Ordinary
)

// refusal is what authentication answers to the call of the operator; nil when it lets it through.
func (m *Model) refusal(method Method, p *process) error {
	nameWill := false
	switch method {
	case MethodClusterVersion, MethodRaftPeers, MethodCompact: // HTTP, and what every client may
		return nil
	case MethodStatus:
		nameWill = !p.guardsStatus()
	case MethodMembers, MethodOwnMembers, MethodAlarms, MethodAddEntries, MethodRead: // a denied Read proves as much
		nameWill = true
	case MethodCompacted:
		nameWill = m.Operator == Ordinary
	}
	switch {
	case m.Operator == Root:
		return nil
	case m.Operator == Nameless:
		return rpctypes.ErrUserEmpty
	case nameWill:
		return nil
	case m.Operator == Stranger && method != MethodCompacted:
		return rpctypes.ErrUserNotFound
	default:
		return rpctypes.ErrPermissionDenied
	}
}

// guardsStatus reports whether the release answers a Status to the role root only. Since 3.5.32, 3.6.12 and 3.7 any
// name will do.
func (p *process) guardsStatus() bool {
	patch := patchOf(p.cfg.Version)
	return p.minor == 5 && patch < 32 || p.minor == 6 && patch < 12
}

// MethodMayChange is the Client method that checks the operator's permissions.
const MethodMayChange Method = "MayChange"

// MayChange implements Client.
func (c modelClient) MayChange(ctx context.Context) error {
	return c.call(ctx, Call{Method: MethodMayChange}, func(*process) error { return nil })
}
