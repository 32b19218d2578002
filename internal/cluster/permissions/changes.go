package permissions

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Kind is an operation of etcd's auth API.
type Kind string

// Kinds of changes.
const (
	AddRole     Kind = "add role"
	DeleteRole  Kind = "delete role"
	GrantRange  Kind = "grant keys"
	RevokeRange Kind = "revoke keys"
	AddUser     Kind = "add user"
	DeleteUser  Kind = "delete user"
	SetPassword Kind = "set password"
	GrantRole   Kind = "grant role"
	RevokeRole  Kind = "revoke role"
	Enable      Kind = "enable authentication"
	Disable     Kind = "disable authentication"
)

// Change is one call to etcd.
type Change struct {
	Kind       Kind
	User, Role string
	Range      Range
	// Password is for AddUser and SetPassword. Empty means an unknown password, because a user that etcd created without
	// a password can never get one.
	Password string
}

// String describes the change without its password.
func (c Change) String() string {
	return strings.Join(strings.Fields(fmt.Sprintln(c.Kind, c.User, c.Role, c.Range.Key)), " ")
}

// RecordsPassword reports whether the change completes the one that set a password. Without it, that one is repeated.
func (c Change) RecordsPassword() bool { return strings.HasPrefix(c.Role, PasswordPrefix) }

// Subject returns the user that the change is for.
func (c Change) Subject() string {
	role := strings.TrimPrefix(strings.TrimPrefix(c.Role, RolePrefix), PasswordPrefix)
	owner, _, _ := strings.Cut(role, ":")
	return cmp.Or(c.User, owner)
}

// Changes returns the calls that make the operator's users match the wanted ones. They can be interrupted at any point.
// Deletions come first, then the users that lose something, and new users last: etcd hashes a password for each of
// those, which takes about 0.1 s.
// Invariant: a user that the operator did not create is never changed.
func (s *Store) Changes(wanted []User) []Change {
	var narrowed, newPasswords, others []Change
	passwords := s.passwordRoles()
	for _, u := range wanted {
		if s.Foreign(u.Name) {
			continue
		}
		// Ranges are narrowed last, so that keys which stay open are open all the time.
		list := slices.Concat(s.rangeChanges(u), s.userChanges(u, passwords[u.Name]), s.roleChanges(u), s.narrowedRanges(u))
		switch {
		case len(list) == 0:
		case !u.Includes(s.User(u.Name)):
			narrowed = append(narrowed, list...)
		case slices.ContainsFunc(list, func(c Change) bool { return c.Kind == SetPassword }):
			newPasswords = append(newPasswords, list...)
		default:
			others = append(others, list...)
		}
	}
	return slices.Concat(s.deletions(wanted, passwords), narrowed, newPasswords, others)
}

// deletions remove the unwanted users, which ends their access, and then their roles.
func (s *Store) deletions(wanted []User, passwords map[string][]string) []Change {
	var users, roles []Change
	for _, name := range s.Unwanted(wanted) {
		if _, exists := s.Users[name]; exists {
			users = append(users, Change{Kind: DeleteUser, User: name})
		}
		for _, role := range append(passwords[name], RolePrefix+name) {
			roles = append(roles, Change{Kind: DeleteRole, Role: role})
		}
	}
	return append(users, roles...)
}

// Unwanted returns the operator's users that are no longer declared.
func (s *Store) Unwanted(wanted []User) []string {
	stays := map[string]bool{}
	for _, u := range wanted {
		stays[u.Name] = true
	}
	var names []string
	for _, role := range slices.Sorted(maps.Keys(s.Roles)) {
		if name, own := strings.CutPrefix(role, RolePrefix); own && !stays[name] {
			names = append(names, name)
		}
	}
	return names
}

// rangeChanges create the user's own role, and add the wanted permissions.
// Invariant: they take nothing away, because the range that replaces a permission may not be granted yet.
func (s *Store) rangeChanges(u User) []Change {
	var list []Change
	role := RolePrefix + u.Name
	if !s.Owns(u.Name) {
		list = append(list, Change{Kind: AddRole, Role: role})
	}
	for _, r := range u.Ranges {
		if i := slices.IndexFunc(s.Roles[role], r.sameKeys); i >= 0 {
			r.Access = union(s.Roles[role][i].Access, r.Access)
		}
		if !slices.Contains(s.Roles[role], r) {
			list = append(list, Change{Kind: GrantRange, Role: role, Range: r})
		}
	}
	return list
}

// narrowedRanges remove the permissions that are not wanted.
func (s *Store) narrowedRanges(u User) []Change {
	var list []Change
	role := RolePrefix + u.Name
	for _, r := range s.Roles[role] {
		switch i := slices.IndexFunc(u.Ranges, r.sameKeys); {
		case i < 0:
			list = append(list, Change{Kind: RevokeRange, Role: role, Range: r})
		case union(r.Access, u.Ranges[i].Access) != u.Ranges[i].Access:
			list = append(list, Change{Kind: GrantRange, Role: role, Range: u.Ranges[i]})
		}
	}
	return list
}

// userChanges make the user with its password. Recorded are the roles that say which password it has.
func (s *Store) userChanges(u User, recorded []string) []Change {
	var wanted []string
	if u.Password != "" {
		wanted = []string{passwordRole(u.Name, u.Password)}
	}
	kind := AddUser
	if _, exists := s.Users[u.Name]; exists {
		if u.KeepPassword || slices.Equal(recorded, wanted) {
			return nil
		}
		kind = SetPassword
	}
	list := []Change{{Kind: kind, User: u.Name, Password: u.Password}}
	for _, role := range without(wanted, recorded) {
		list = append(list, Change{Kind: AddRole, Role: role})
	}
	for _, role := range without(recorded, wanted) {
		list = append(list, Change{Kind: DeleteRole, Role: role})
	}
	return list
}

// HasPassword reports whether etcd records this password for the user.
func (s *Store) HasPassword(user, password string) bool {
	_, recorded := s.Roles[passwordRole(user, password)]
	return recorded
}

// HasAnyPassword reports whether the user exists, and etcd records a password for it.
func (s *Store) HasAnyPassword(user string) bool {
	_, exists := s.Users[user]
	return exists && len(s.passwordRoles()[user]) > 0
}

func passwordRole(user, password string) string {
	return fmt.Sprintf("%s%s:%.4x", PasswordPrefix, user, sha256.Sum256([]byte(password)))
}

// roleChanges give the user its roles, and take all others.
func (s *Store) roleChanges(u User) []Change {
	wanted := []string{RolePrefix + u.Name}
	if u.All {
		wanted = append(wanted, Root)
	}
	var list []Change
	for _, role := range without(wanted, s.Users[u.Name]) {
		list = append(list, Change{Kind: GrantRole, User: u.Name, Role: role})
	}
	for _, role := range without(s.Users[u.Name], wanted) {
		list = append(list, Change{Kind: RevokeRole, User: u.Name, Role: role})
	}
	return list
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(others, s) })
}
