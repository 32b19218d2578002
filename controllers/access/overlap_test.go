package access

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// overlapping is a world whose only user has a password with an overlap of an hour.
func overlapping(u v1alpha1.EtcdUser) *observation {
	o := world(u)
	o.now = time.Unix(1_800_000_000, 0)
	o.rotateWith("", time.Hour)
	return o
}

func (o *observation) rotateWith(rotation string, overlap time.Duration) {
	o.editPassword(rotation)
	o.users[0].Spec.Password.Overlap = &metav1.Duration{Duration: overlap}
}

func (o *observation) grant() Grant {
	return o.grants(o.settled())[client.ObjectKeyFromObject(&o.users[0])]
}

// deliver writes the Secrets of the only user, as its controller does.
func (o *observation) deliver() Grant {
	o.users[0].Status.PasswordUserName = new(o.grant().UserName)
	return o.grant()
}

func (o *observation) signsIn(g Grant) bool {
	_, exists := o.store.Users[g.UserName]
	return exists && o.store.HasPassword(g.UserName, g.Password)
}

// heldPassword is a password that was in the Secrets.
type heldPassword struct {
	Grant
	replaced time.Time
	ended    bool
}

// The password is rotated, also back and during an overlap, while the operator crashes between calls to etcd.
func TestOverlap_OldPasswordsLastAsLongAsSpecified(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		o, rotation, overlap := overlapping(user("web.a", "/web/")), "", time.Hour
		held := []*heldPassword{{Grant: o.deliver()}}
		check := func(settled bool) {
			for i, p := range held {
				over := !p.replaced.IsZero() && !o.now.Before(p.replaced.Add(overlap))
				p.ended = p.ended || over || i < len(held)-1-maxPrevious
				switch works := o.signsIn(p.Grant) && o.has(p.UserName) == "/web/"; {
				case !works && !p.ended:
					t.Fatalf("password %d of %d has stopped working too early", i, len(held))
				case o.signsIn(p.Grant) && p.ended && settled:
					t.Fatalf("password %d of %d still works", i, len(held))
				}
			}
		}
		edit := func(t *rapid.T) {
			before, last := rotation, held[len(held)-1]
			rotation = rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "rotation")
			overlap = rapid.SampledFrom([]time.Duration{0, time.Hour, time.Hour, 3 * time.Hour}).Draw(t, "overlap")
			o.rotateWith(rotation, overlap)
			if rotation != before {
				last.replaced, held = o.now, append(held, &heldPassword{ended: true})
			}
			o.step(rapid.IntRange(0, 6).Draw(t, "calls before a crash"))
			check(false)
			g := o.deliver()
			if (g.Password != last.Password) != (rotation != before) || rotation == before && g.UserName != last.UserName {
				t.Fatal("the credentials do not change with password.rotation alone")
			}
			*held[len(held)-1] = heldPassword{Grant: g}
		}
		t.Repeat(map[string]func(*rapid.T){
			"spec.password is edited": edit,
			"time passes":             func(*rapid.T) { o.now = o.now.Add(30 * time.Minute); o.settled() },
			"": func(t *rapid.T) {
				if check(true); o.has("web.a") != "/web/" {
					t.Fatal("the certificate has lost its permissions")
				}
			},
		})
	})
}

func TestOverlap_BeginsWhenTheSecretsAreWritten(t *testing.T) {
	t.Parallel()
	o := overlapping(user("web.a", "/web/"))
	old := o.deliver()
	o.rotateWith("a", time.Hour)
	o.settled()
	o.now = o.now.Add(24 * time.Hour)
	if g := o.grant(); !o.signsIn(old) || !g.PreviousExpires.IsZero() || o.capAtPasswordExpiry(poll) != poll {
		t.Fatal("the overlap runs while the Secrets still have the old password")
	}
	if g := o.deliver(); !g.PreviousExpires.Equal(o.now.Add(time.Hour)) || old.UserName != "web.a" || g.UserName != "web.a.2" {
		t.Errorf("%s follows %s, whose password expires at %s", g.UserName, old.UserName, g.PreviousExpires)
	}
	if o.now = o.now.Add(time.Hour - time.Second); o.capAtPasswordExpiry(poll) != time.Second {
		t.Errorf("a second before the end, the next reconcile is in %s", o.capAtPasswordExpiry(poll))
	}
}

func TestOverlap_OtherChanges(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(*observation)
		// users are the etcd users with permissions, and old and current say whether those passwords work.
		users        string
		old, current bool
	}{
		"nothing":                  {func(*observation) {}, "web.a web.a.2 web.a.3", true, true},
		"the password is removed":  {func(o *observation) { o.editPassword("-") }, "web.a", false, false},
		"the EtcdUser is deleted":  {func(o *observation) { o.users = nil }, "", false, false},
		"its namespace is removed": {func(o *observation) { o.cluster.Spec.Access.Users = nil }, "", false, false},
		"the seed's Secret is deleted": {
			func(o *observation) { o.record = jobs.RootUser{Password: "new", Seed: "new"} }, "web.a", false, false,
		},
		"the record is lost but for the seed": {
			func(o *observation) { o.record.Passwords, o.record.Previous = nil, nil }, "web.a web.a.3", false, true,
		},
		"etcd is restored": {
			func(o *observation) { clear(o.store.Users); clear(o.store.Roles) }, "web.a web.a.3", false, true,
		},
	} {
		o := overlapping(user("web.a", "/web/"))
		o.deliver()
		o.rotateWith("a", time.Hour)
		old := o.deliver()
		o.rotateWith("b", time.Hour)
		current := o.deliver()
		tt.change(o)
		o.settled()
		users := slices.DeleteFunc(o.store.Unwanted(nil), func(name string) bool { return o.has(name) != "/web/" })
		if got := strings.Join(users, " "); got != tt.users || o.signsIn(old) != tt.old || o.signsIn(current) != tt.current {
			t.Errorf("%s: the users are %q; the old password works: %t, the current one: %t", name, got, o.signsIn(old), o.signsIn(current))
		}
	}
}

// No certificate names the user of a password, so its removal is no reason to rotate a CA.
func TestOverlap_WithdrawsNoCertificate(t *testing.T) {
	t.Parallel()
	o := overlapping(user("admin.a"))
	o.deliver()
	before := len(o.record.TenantCAs)
	for _, rotation := range []string{"a", "b", "c"} {
		o.rotateWith(rotation, time.Hour)
		o.deliver()
		o.now = o.now.Add(time.Hour)
	}
	if len(o.record.TenantCAs) != before || o.usersStatus(true) != nil {
		t.Errorf("the tenants' CAs are %v, and the status has %+v", o.record.TenantCAs, o.usersStatus(true))
	}
}

func TestOverlap_NameIsTaken(t *testing.T) {
	t.Parallel()
	o := overlapping(user("web.a", "/web/"))
	old := o.deliver()
	o.store.Apply(permissions.Change{Kind: permissions.AddUser, User: "web.a.2"})
	o.rotateWith("a", time.Hour)
	if g := o.grant(); !g.Taken || g.UserName != "web.a.2" || o.has("web.a.2") != "" || !o.signsIn(old) {
		t.Errorf("the grant of %s is taken: %t, and the old password works: %t", g.UserName, g.Taken, o.signsIn(old))
	}
}

// Never change these values: clusters hold them, and applications hold the password.
func TestStoredOverlapIsRead(t *testing.T) {
	t.Parallel()
	o := overlapping(user("admin.a"))
	old := o.deliver()
	o.rotateWith("a", time.Hour)
	o.users[0].Generation = 9
	o.record = jobs.ReadRootUser(&corev1.Secret{Data: map[string][]byte{
		"seed": []byte("seed"), "passwords": []byte("admin.a 7 ca978112ca1bbdca own-user\n"),
		"previous-passwords": []byte("admin.a admin.a 1799999000\n"),
	}})
	if g := o.grant(); g.UserName != "admin.a.7" || g.Password != "5c7f1ef3cf3cedfdfd16eb403d6a0098" ||
		g.PreviousExpires.Unix() != 1_800_002_600 || !o.signsIn(old) {
		t.Errorf("the grant is %+v, and the old password works: %t", g, o.signsIn(old))
	}
}
