package etcd

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
)

// userTimeout bounds one call about users. Each goes through raft, and some hash a password first.
const userTimeout = 5 * time.Second

var permissionTypes = map[v1alpha1.KeyAccess]authpb.Permission_Type{
	v1alpha1.AccessRead: authpb.Permission_READ, v1alpha1.AccessWrite: authpb.Permission_WRITE,
	v1alpha1.AccessReadWrite: authpb.Permission_READWRITE,
}

// Users reads and changes etcd's users and roles through one member. It cannot change keys or the membership.
type Users struct{ client *clientv3.Client }

// DialUsers creates a dedicated client. It does not connect until the first call.
func DialUsers(t Target, credentials *tls.Config) (*Users, error) {
	client, err := newEtcdClient(t, credentials, DialTCP)
	if err != nil {
		return nil, fmt.Errorf("etcd client of %s: %w", t.Address, err)
	}
	return &Users{client}, nil
}

// Close closes the connection.
func (u *Users) Close() { _ = u.client.Close() } // every call has had its answer

func inTime[T any](ctx context.Context, call func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, userTimeout)
	defer cancel()
	return call(ctx)
}

// Read returns all users and roles. It needs only one request if they have not changed since known, which may be nil.
func (u *Users) Read(ctx context.Context, known *permissions.Store) (*permissions.Store, error) {
	status, err := inTime(ctx, u.client.AuthStatus)
	if err != nil {
		return nil, fmt.Errorf("check whether authentication is enabled: %w", err)
	}
	s := &permissions.Store{
		ClusterID: status.Header.GetClusterId(), Revision: status.AuthRevision, Enabled: status.Enabled,
		Users: map[string][]string{}, Roles: map[string][]permissions.Range{},
	}
	if known != nil && known.ClusterID == s.ClusterID && known.Revision == s.Revision && known.Enabled == s.Enabled {
		return known, nil
	}
	budget := storeBudget(maxStore)
	if err := u.readUsers(ctx, s, &budget); err != nil {
		return nil, err
	}
	if err := u.readRoles(ctx, s, &budget); err != nil {
		return nil, err
	}
	return s, nil
}

// maxStore limits the memory for the roles of all users and the permissions of all roles, which come in many answers.
const maxStore = 32 << 20

// storeBudget is what is left of maxStore.
type storeBudget int

func (b *storeBudget) spend(bytes, entries int) error {
	const entryBytes = 64
	*b -= storeBudget(bytes + entries*entryBytes)
	if *b < 0 {
		return fmt.Errorf("read the users and roles: %w of %d MiB", ErrAnswerTooLarge, maxStore>>20)
	}
	return nil
}

func (u *Users) readUsers(ctx context.Context, s *permissions.Store, budget *storeBudget) error {
	list, err := inTime(ctx, u.client.UserList)
	if err != nil {
		return fmt.Errorf("list the users: %w", err)
	}
	for _, name := range list.Users {
		user, err := inTime(ctx, func(ctx context.Context) (*clientv3.AuthUserGetResponse, error) {
			return u.client.UserGet(ctx, name)
		})
		if err != nil {
			return fmt.Errorf("read the user %s: %w", name, err)
		}
		s.Users[name] = user.Roles
		if err := budget.spend(proto.Size((*etcdserverpb.AuthUserGetResponse)(user)), len(user.Roles)); err != nil {
			return err
		}
	}
	return nil
}

func (u *Users) readRoles(ctx context.Context, s *permissions.Store, budget *storeBudget) error {
	list, err := inTime(ctx, u.client.RoleList)
	if err != nil {
		return fmt.Errorf("list the roles: %w", err)
	}
	for _, name := range list.Roles {
		s.Roles[name] = nil
		if !strings.HasPrefix(name, permissions.RolePrefix) {
			continue
		}
		role, err := inTime(ctx, func(ctx context.Context) (*clientv3.AuthRoleGetResponse, error) {
			return u.client.RoleGet(ctx, name)
		})
		if err != nil {
			return fmt.Errorf("read the role %s: %w", name, err)
		}
		for _, p := range role.Perm {
			s.Roles[name] = append(s.Roles[name], rangeOf(p))
		}
		if err := budget.spend(proto.Size((*etcdserverpb.AuthRoleGetResponse)(role)), len(role.Perm)); err != nil {
			return err
		}
	}
	return nil
}

func rangeOf(p *authpb.Permission) permissions.Range {
	r := permissions.Range{Key: string(p.Key), End: string(p.RangeEnd)}
	for access, kind := range permissionTypes {
		if kind == p.PermType {
			r.Access = access
		}
	}
	return r
}

// Do applies one change.
func (u *Users) Do(ctx context.Context, c permissions.Change) error {
	if _, err := inTime(ctx, func(ctx context.Context) (any, error) { return u.call(ctx, c) }); err != nil {
		return fmt.Errorf("%s: %w", c, err)
	}
	return nil
}

func (u *Users) call(ctx context.Context, c permissions.Change) (any, error) {
	switch c.Kind {
	case permissions.AddRole:
		return u.client.RoleAdd(ctx, c.Role)
	case permissions.DeleteRole:
		return u.client.RoleDelete(ctx, c.Role)
	case permissions.GrantRange:
		kind := clientv3.PermissionType(permissionTypes[c.Range.Access])
		return u.client.RoleGrantPermission(ctx, c.Role, c.Range.Key, c.Range.End, kind)
	case permissions.RevokeRange:
		return u.client.RoleRevokePermission(ctx, c.Role, c.Range.Key, c.Range.End)
	case permissions.AddUser:
		return u.client.UserAdd(ctx, c.User, cmp.Or(c.Password, rand.Text()))
	case permissions.DeleteUser:
		return u.client.UserDelete(ctx, c.User)
	case permissions.SetPassword:
		return u.client.UserChangePassword(ctx, c.User, cmp.Or(c.Password, rand.Text()))
	case permissions.GrantRole:
		return u.client.UserGrantRole(ctx, c.User, c.Role)
	case permissions.RevokeRole:
		return u.client.UserRevokeRole(ctx, c.User, c.Role)
	case permissions.Enable:
		return u.client.AuthEnable(ctx)
	case permissions.Disable:
		return u.client.AuthDisable(ctx)
	default:
		return nil, fmt.Errorf("unknown kind of change %q", c.Kind)
	}
}
