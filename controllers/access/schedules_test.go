package access

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
)

// Users and spec.access are edited, CAs are rotated, and the operator crashes between any two calls to etcd. No tenant
// may get full access, and the owner is never locked out.
func TestDecide_RandomSchedules(t *testing.T) {
	t.Parallel()
	prefixes := rapid.SliceOfNDistinct(rapid.SampledFrom([]v1alpha1.KeyPrefix{"/web/", "/web/a/", "/x/"}), 0, 2, rapid.ID)
	rapid.Check(t, func(t *rapid.T) {
		o, signed := world(), []string{} // the CAs that have signed for a tenant
		spec := o.cluster.Spec.Access
		t.Repeat(map[string]func(*rapid.T){
			"users are applied": func(t *rapid.T) {
				o.users = []v1alpha1.EtcdUser{user("web.a", prefixes.Draw(t, "web")...), user("admin.a", prefixes.Draw(t, "admin")...)}
				if rapid.Bool().Draw(t, "password") {
					o.users[0].Spec.Password = &v1alpha1.UserPassword{Rotation: new(rapid.String().Draw(t, "rotation"))}
				}
			},
			"users are deleted":  func(*rapid.T) { o.users = nil },
			"the owner permits":  func(t *rapid.T) { spec.Users[0].Prefixes = prefixes.Draw(t, "permitted") },
			"on":                 func(*rapid.T) { spec.Authentication = new(v1alpha1.AuthenticationEnabled) },
			"off":                func(*rapid.T) { spec.Authentication = new(v1alpha1.AuthenticationDisabled) },
			"unset":              func(*rapid.T) { spec.Authentication = nil },
			"a rotation goes on": func(*rapid.T) { o.rotate() },
			"a crash":            func(t *rapid.T) { o.step(rapid.IntRange(0, 6).Draw(t, "calls")) },
			"reconciles": func(t *rapid.T) {
				for _, g := range o.grants(o.settled()) {
					signed = append(signed, g.Signer)
				}
				for key := range strings.FieldsSeq(o.has("web.a")) {
					if !slices.ContainsFunc(spec.Users[0].Prefixes, func(p v1alpha1.KeyPrefix) bool { return strings.HasPrefix(key, string(p)) }) {
						t.Fatalf("the user has %s, and only %v are permitted", key, spec.Users[0].Prefixes)
					}
				}
			},
			"": func(t *rapid.T) {
				if !o.store.Enabled && haveCommonElement(signed, o.trusted) {
					t.Fatal("authentication is off, and members accept the certificate of a tenant")
				}
				if o.store.Enabled && (o.has(permissions.Root) != "all" || o.has(permissions.Client) != "all") {
					t.Fatal("authentication is on, and root or client lacks permissions")
				}
				for name := range o.store.Users {
					if o.store.Foreign(name) {
						t.Fatalf("the operator no longer knows its user %s", name)
					}
				}
			},
		})
	})
}

// rotate takes the next step of a rotation of the client CA.
func (o *observation) rotate() {
	switch a := &o.clientCA; {
	case a.Next != nil:
		a.Previous, a.Signer, a.Next = new(a.Signer), *a.Next, nil
	case a.Previous != nil:
		a.Previous = nil
	case len(o.trusted) > 1:
		o.trusted = []string{a.Signer.ID}
	default:
		a.Next = new(ca(a.Signer.ID + "+"))
		o.trusted = append(o.trusted, a.Next.ID)
	}
}
