package archive

import (
	"context"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

// loadUsers reads the users of the path, unless the copy's are as new. That is known only now if it has no description.
func (f *folding) loadUsers(ctx context.Context) error {
	if f.path.Users.Sum == "" {
		return nil
	}
	has, err := describeDatabase(f.base)
	if err != nil || has.Authentication >= f.path.Users.Authentication {
		return err
	}
	f.users, err = readUsers(ctx, f.storage, f.path.Users)
	return err
}

// replaceUsers writes the loaded users and roles, if there are any, in place of the copy's.
func (f *folding) replaceUsers() error {
	if f.users == nil {
		return nil
	}
	for _, name := range datadir.AuthBuckets {
		if err := f.out.clearBucket(name); err != nil {
			return err
		}
	}
	for _, r := range f.users {
		if err := f.out.put(r.Bucket, r.Key, r.Value); err != nil {
			return err
		}
	}
	return nil
}
