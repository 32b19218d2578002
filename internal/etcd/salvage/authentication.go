package salvage

import (
	"encoding/binary"
	"errors"
	"flag"
	"slices"
	"strings"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/permissions"
)

// Where a database has its users (etcd server/storage/schema; the same in 3.5, 3.6 and 3.7).
const (
	authBucket  = "auth"
	userBucket  = "authUsers"
	roleBucket  = "authRoles"
	enabledKey  = "authEnabled"
	revisionKey = "authRevision"
)

// Authentication is the state that spec.access requires in a database before its first member starts.
type Authentication struct {
	Enabled, ClientHasAllPermissions bool
	// Unset means that the spec says neither Enabled nor Disabled.
	Unset bool
}

// errWouldOpen refuses to disable authentication on the strength of a default.
var errWouldOpen = Refuse(errors.New("the backup has authentication enabled, but spec.access.authentication is not " +
	"set, so every client certificate would get access to all keys. Set it to Enabled, or to Disabled to allow that"))

// Flags defines the flags that set it.
func (a *Authentication) Flags(fs *flag.FlagSet) {
	fs.BoolVar(&a.Enabled, "authentication", false, "start with etcd authentication enabled")
	fs.BoolVar(&a.ClientHasAllPermissions, "client-has-all-rights", false, "grant the root role to the user client")
	fs.BoolVar(&a.Unset, "authentication-unset", false, "refuse data whose authentication would be disabled")
}

// ReadAuthentication reports whether a database has authentication enabled, and whether the operator manages it.
func ReadAuthentication(tx *bolt.Tx) (enabled, managed bool) {
	auth, roles := tx.Bucket([]byte(authBucket)), tx.Bucket([]byte(roleBucket))
	return auth != nil && slices.Equal(auth.Get([]byte(enabledKey)), []byte{1}),
		roles != nil && roles.Get([]byte(permissions.RolePrefix+permissions.Root)) != nil
}

// CountUnmanagedUsers returns the number of users that the operator did not create. A restore keeps them.
func CountUnmanagedUsers(tx *bolt.Tx) (count int, err error) {
	names, roles := tx.Bucket([]byte(userBucket)), tx.Bucket([]byte(roleBucket))
	if names == nil || roles == nil {
		return 0, nil
	}
	err = names.ForEach(func(name, _ []byte) error {
		if roles.Get([]byte(permissions.RolePrefix+string(name))) == nil {
			count++
		}
		return nil
	})
	return count, err
}

// users are the buckets of a database that authentication uses.
type users struct{ auth, users, roles *bolt.Bucket }

// write removes the users that the operator had created in the old data, and switches authentication on or off. The
// operator adds today's users once the first member serves. Other users stay, and so does authentication with their
// own root.
// Invariant: old data never opens more to a certificate than today's spec does, not even for a moment.
func (a Authentication) write(tx *bolt.Tx) error {
	var db users
	for name, into := range map[string]**bolt.Bucket{authBucket: &db.auth, userBucket: &db.users, roleBucket: &db.roles} {
		var err error
		if *into, err = tx.CreateBucketIfNotExists([]byte(name)); err != nil {
			return err
		}
	}
	switch {
	case a.Enabled && a.ClientHasAllPermissions:
		return errors.Join(db.removeOwn(), db.add(permissions.Root), db.add(permissions.Client), db.switchTo(1))
	case a.Enabled:
		return errors.Join(db.removeOwn(), db.add(permissions.Root), db.switchTo(1))
	case db.roles.Get([]byte(permissions.RolePrefix+permissions.Root)) == nil:
		return nil
	case a.Unset && slices.Equal(db.auth.Get([]byte(enabledKey)), []byte{1}):
		return errWouldOpen
	default:
		return errors.Join(db.removeOwn(), db.switchTo(0))
	}
}

func (db users) removeOwn() error {
	var roles []string
	err := db.roles.ForEach(func(role, _ []byte) error {
		roles = append(roles, string(role))
		return nil
	})
	for _, role := range roles {
		name, own := strings.CutPrefix(role, permissions.RolePrefix)
		if own {
			err = errors.Join(err, db.users.Delete([]byte(name)))
		}
		if own || strings.HasPrefix(role, permissions.PasswordPrefix) {
			err = errors.Join(err, db.roles.Delete([]byte(role)))
		}
	}
	return err
}

// add creates a user with full permissions and no usable password. An existing user of this name is kept. Only a root
// user without the root role is replaced, because no user could ever be changed again otherwise.
func (db users) add(name string) error {
	if record := db.users.Get([]byte(name)); record != nil {
		var user authpb.User
		err := proto.Unmarshal(record, &user)
		if err != nil || name != permissions.Root || slices.Contains(user.Roles, permissions.Root) {
			return err
		}
	}
	role := permissions.RolePrefix + name
	return errors.Join(put(db.roles, role, &authpb.Role{Name: []byte(role)}), put(db.users, name, &authpb.User{
		Name: []byte(name), Options: &authpb.UserAddOptions{},
		Roles: []string{role, permissions.Root}, // sorted, because etcd bisects them
	}))
}

func put(bucket *bolt.Bucket, key string, record proto.Message) error {
	value, err := proto.Marshal(record)
	if err != nil {
		return err
	}
	return bucket.Put([]byte(key), value)
}

// switchTo sets etcd's flag, 1 for on, and counts the change.
func (db users) switchTo(enabled byte) error {
	revision := uint64(1)
	if stored := db.auth.Get([]byte(revisionKey)); len(stored) == 8 {
		revision += binary.BigEndian.Uint64(stored)
	}
	return errors.Join(db.auth.Put([]byte(enabledKey), []byte{enabled}),
		db.auth.Put([]byte(revisionKey), binary.BigEndian.AppendUint64(nil, revision)))
}
