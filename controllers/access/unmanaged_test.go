package access

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/cluster/permissions"
)

func TestUnmanagedUsers(t *testing.T) {
	store := &permissions.Store{
		Users: map[string][]string{"web.app": nil}, Roles: map[string][]permissions.Range{"quorate:web.app": nil},
	}
	if got := withUnmanagedUsers(nil, nil, store); got != nil {
		t.Errorf("the operator's own user is listed: %+v", got)
	}
	store.Users["a\xff"+strings.Repeat("é", 200)] = nil
	for i := range 20 {
		store.Users[fmt.Sprintf("tenant-%02d", i)] = nil
	}
	listed := withUnmanagedUsers(nil, nil, store)
	if names := listed.Unmanaged; *listed.UnmanagedCount != 21 || len(names) != 16 || names[15] != "tenant-14" ||
		len(names[0]) > 128 || !utf8.ValidString(names[0]) {
		t.Errorf("got %d users, and the names %q", *listed.UnmanagedCount, names)
	}
	if got := withUnmanagedUsers(nil, listed, nil); !reflect.DeepEqual(got, listed) {
		t.Errorf("before etcd is read, the list changes to %+v", got)
	}
	if got := withUnmanagedUsers(nil, listed, &permissions.Store{}); got != nil {
		t.Errorf("deleted users stay: %+v", got)
	}
}
