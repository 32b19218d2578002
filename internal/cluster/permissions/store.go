package permissions

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Names in etcd.
const (
	// Root is the user of the operator's certificate, and the role with all permissions.
	Root = "root"
	// Client is the user of the Secret NAME-client-tls.
	Client = "client"
	// RolePrefix followed by a user's name is the role that marks the user as managed and holds its permissions.
	RolePrefix = "quorate:"
	// PasswordPrefix begins the name of an empty role that records which password a user has. etcd does not expose that.
	PasswordPrefix = "quorate-password:"
)

// Range is a permission on the keys from Key up to, but not including, End.
type Range struct {
	Key, End string
	Access   v1alpha1.KeyAccess
}

func (r Range) sameKeys(other Range) bool { return r.Key == other.Key && r.End == other.End }

func (r Range) isPrefix() bool { return r.End != "" && r.End == prefixEnd(r.Key) }

// User is the desired state of a managed user.
type User struct {
	Name string
	// All grants the root role.
	All    bool
	Ranges []Range
	// Password is empty for a user that has only a certificate.
	Password string
	// KeepPassword leaves an existing user the password that it has.
	KeepPassword bool
}

// HasPermissions reports whether the user has any permission.
func (u User) HasPermissions() bool { return u.All || len(u.Ranges) > 0 }

// Store is etcd's record of users and roles.
type Store struct {
	// ClusterID and Revision identify this state. etcd increases the revision with each change.
	ClusterID, Revision uint64
	Enabled             bool
	// Users has the roles of each user.
	Users map[string][]string
	// Roles has all roles, and the permissions of those with RolePrefix.
	Roles map[string][]Range
}

// Owns reports whether the operator manages this user. Its role is created before the user and deleted after it, so a
// crash never leaves a user without this marker.
func (s *Store) Owns(name string) bool {
	_, marked := s.Roles[RolePrefix+name]
	return marked
}

// Foreign reports whether a user of this name exists that the operator did not create.
func (s *Store) Foreign(name string) bool {
	_, exists := s.Users[name]
	return exists && !s.Owns(name)
}

// Lacks reports whether a user that the operator would create does not exist, or does not have its role yet.
func (s *Store) Lacks(name string) bool {
	return !s.Foreign(name) && !slices.Contains(s.Users[name], RolePrefix+name)
}

// User returns a user with its current permissions.
func (s *Store) User(name string) User {
	return User{Name: name, All: slices.Contains(s.Users[name], Root), Ranges: s.Roles[RolePrefix+name]}
}

// HasRestrictedUsers reports whether any user, including one that was added by hand, has some keys but is not root.
func (s *Store) HasRestrictedUsers() bool {
	for name := range s.Users {
		if u := s.User(name); !u.All && (len(u.Ranges) > 0 || s.Foreign(name)) {
			return true
		}
	}
	return false
}

// passwordRoles are the roles with PasswordPrefix, by user.
func (s *Store) passwordRoles() map[string][]string {
	roles := map[string][]string{}
	for role := range s.Roles {
		if rest, found := strings.CutPrefix(role, PasswordPrefix); found {
			name, _, _ := strings.Cut(rest, ":")
			roles[name] = append(roles[name], role)
			slices.Sort(roles[name])
		}
	}
	return roles
}

// Apply records a change that etcd has made, so that not all users have to be read again (server/auth/store.go).
func (s *Store) Apply(c Change) {
	isRole := func(role string) bool { return role == c.Role }
	switch c.Kind {
	case Enable:
		s.Enabled = true
		return // the only change without a revision
	case Disable:
		s.Enabled = false
	case AddRole:
		s.Roles[c.Role] = nil
	case DeleteRole:
		delete(s.Roles, c.Role)
		for name, roles := range s.Users {
			s.Users[name] = slices.DeleteFunc(roles, isRole)
		}
	case GrantRange:
		s.Roles[c.Role] = append(slices.DeleteFunc(s.Roles[c.Role], c.Range.sameKeys), c.Range)
		slices.SortStableFunc(s.Roles[c.Role], func(a, b Range) int { return strings.Compare(a.Key, b.Key) }) // as etcd
	case RevokeRange:
		s.Roles[c.Role] = slices.DeleteFunc(s.Roles[c.Role], c.Range.sameKeys)
	case AddUser:
		s.Users[c.User] = nil
	case DeleteUser:
		delete(s.Users, c.User)
	case GrantRole:
		s.Users[c.User] = append(s.Users[c.User], c.Role)
	case RevokeRole:
		s.Users[c.User] = slices.DeleteFunc(s.Users[c.User], isRole)
	case SetPassword:
	}
	s.Revision++
}
