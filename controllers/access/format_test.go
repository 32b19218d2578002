package access

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// Never change these values: clusters hold them, and applications hold the password.
func TestStoredFormat3_UsersAreUnchanged(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"))
	o.users[0].Spec.Password = &v1alpha1.UserPassword{}
	o.record = jobs.ReadRootUser(&corev1.Secret{Data: map[string][]byte{
		"password": []byte("secret"), "seed": []byte("seed"), "managed": []byte("true"), "tenant-cas": []byte("older\nfirst"),
	}})
	o.store = &permissions.Store{
		Enabled: true,
		Users:   map[string][]string{"root": {"quorate:root", "root"}, "client": {"quorate:client", "root"}, "web.a": {"quorate:web.a"}},
		Roles: map[string][]permissions.Range{
			"quorate:root": nil, "quorate:client": nil, "quorate-password:root:2bb80d53": nil, "quorate-password:web.a:46d2fdf6": nil,
			"quorate:web.a": {{Key: "/web/", End: "/web0", Access: v1alpha1.AccessReadWrite}},
		},
	}
	if d := decideUserChanges(*o); len(d.changes) > 0 || !o.store.Owns("web.a") || !o.record.Managed || !o.membersTrustAnyCA(o.record.TenantCAs) {
		t.Errorf("the record is read as %+v, and the changes are %v", o.record, d.changes)
	}
}

// Never change these values: clusters hold them.
func TestStoredWithdrawalsAreRead(t *testing.T) {
	t.Parallel()
	o := world()
	o.record = jobs.ReadRootUser(&corev1.Secret{Data: map[string][]byte{
		"full-access": []byte("admin/a\nadmin/b"), "withdrawn": []byte("old/a older\nold/b older first"),
	}})
	if got := names(o.usersStatus(false).Withdrawn); got != "old/b admin/a admin/b" {
		t.Errorf("the withdrawn users are %q", got)
	}
}

// Never change these values: clusters hold them.
func TestStoredFormat14_DefaultHold(t *testing.T) {
	t.Parallel()
	for stored, want := range map[string]string{
		`{"byUsers":true}`: "an hour after", `{"until":"2027-01-09T02:00:00Z"}`: "from 2027-01-09T02:00:00Z",
	} {
		o := defaulted()
		o.record = jobs.ReadRootUser(&corev1.Secret{Data: map[string][]byte{"default-held": []byte(stored)}})
		if got := o.holdOnDefault().Message; !strings.Contains(got, want) {
			t.Errorf("with %s, the notice is %q", stored, got)
		}
	}
}
