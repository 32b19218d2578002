package access

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/state"
)

// maxUnmanagedName keeps a name, with the dots of state.Truncate, within the limit of the CRD.
const maxUnmanagedName = 120

// withUnmanagedUsers adds the users that were made by hand to s, which may be nil. While etcd has not been read, and
// store is nil, those of the earlier status stay.
func withUnmanagedUsers(s, earlier *v1alpha1.UsersStatus, store *permissions.Store) *v1alpha1.UsersStatus {
	found := *cmp.Or(earlier, &v1alpha1.UsersStatus{})
	if store != nil {
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(store.Users)), store.Owns)
		found.UnmanagedCount, found.Unmanaged = new(int32(len(names))), nil
		for _, name := range names[:min(len(names), maxNotices)] {
			found.Unmanaged = append(found.Unmanaged, state.Truncate(strings.ToValidUTF8(name, "?"), maxUnmanagedName))
		}
	}
	if len(found.Unmanaged) == 0 {
		return s
	}
	s = cmp.Or(s, &v1alpha1.UsersStatus{})
	s.UnmanagedCount, s.Unmanaged = found.UnmanagedCount, found.Unmanaged
	return s
}
