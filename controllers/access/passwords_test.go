package access

import (
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// editPassword sets spec.password of the only user, as the API server does. "-" removes it.
func (o *observation) editPassword(rotation string) {
	u := &o.users[0]
	u.Generation++
	switch rotation {
	case "-":
		u.Spec.Password = nil
	case "":
		u.Spec.Password = &v1alpha1.UserPassword{}
	default:
		u.Spec.Password = &v1alpha1.UserPassword{Rotation: &rotation}
	}
}

// granted is the password that the only user gets in its Secret.
func (o *observation) granted() string {
	return o.grants(o.settled())[client.ObjectKeyFromObject(&o.users[0])].Password
}

// grantedByEarlierRelease is granted for an operator that records no versions.
func (o *observation) grantedByEarlierRelease() string {
	generation := o.users[0].Generation
	o.users[0].Generation, o.record.Passwords = 1, nil
	password := o.granted()
	o.users[0].Generation, o.record.Passwords = generation, nil
	return password
}

// adminWorld has one user with full access, who gets a password with and without authentication.
func adminWorld(authentication bool) *observation {
	o := world(user("admin.a"))
	if !authentication {
		o.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationDisabled)
	}
	return o
}

// spec.password is edited among few values, while the operator crashes and etcd is restored.
func TestPassword_NeverReturnsAndChangesOnlyOnRequest(t *testing.T) {
	t.Parallel()
	values := rapid.SampledFrom([]string{"-", "", "a", "b"})
	rapid.Check(t, func(t *rapid.T) {
		o, issued := adminWorld(rapid.Bool().Draw(t, "authentication")), map[string]bool{}
		var rotation, current string
		for _, rotation = range rapid.SliceOfN(values, 1, 3).Draw(t, "edits under an earlier release") {
			o.editPassword(rotation)
			current = o.grantedByEarlierRelease()
			issued[current] = true
		}
		backup := permissions.Store{Users: map[string][]string{}, Roles: map[string][]permissions.Range{}}
		want := func(changed bool) {
			got := o.granted()
			switch {
			case !changed && got != current:
				t.Fatal("the password in use has changed")
			case changed && got != "" && issued[got]:
				t.Fatal("a retired password is valid again")
			case got != "" && o.store.Enabled && !o.store.HasPassword("admin.a", got):
				t.Fatal("etcd has another password")
			}
			current, issued[got] = got, true
		}
		want(false)
		t.Repeat(map[string]func(*rapid.T){
			"spec.password is edited": func(t *rapid.T) {
				before := rotation
				rotation = values.Draw(t, "rotation")
				o.editPassword(rotation)
				o.step(rapid.IntRange(0, 3).Draw(t, "calls before a crash"))
				o.users[0].Generation += rapid.Int64Range(0, 1).Draw(t, "other edits")
				want(rotation != before)
			},
			"another field is edited": func(*rapid.T) { o.users[0].Generation++; want(false) },
			"etcd is backed up":       func(*rapid.T) { backup.Roles = maps.Clone(o.store.Roles) },
			"etcd is restored": func(*rapid.T) {
				if backup.Owns("admin.a") {
					o.store.Roles = maps.Clone(backup.Roles)
				}
				want(false)
			},
		})
	})
}

func TestPassword_SurvivesAnOutdatedRecord(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(o *observation, old jobs.RootUser){
		"the Secret is restored from a backup": func(o *observation, old jobs.RootUser) { o.record = old },
		"the versions are removed from it":     func(o *observation, _ jobs.RootUser) { o.record.Passwords = nil },
	} {
		o := adminWorld(true)
		o.editPassword("")
		first, old := o.granted(), o.record
		o.editPassword("a")
		o.granted()
		o.editPassword("")
		current := o.granted()
		o.users[0].Generation++
		if damage(o, old); o.granted() != current || current == first {
			t.Errorf("%s: the password has changed, or is the first one again", name)
		}
	}
}

func TestPassword_RotationRemovedDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	o := adminWorld(true)
	o.editPassword("")
	first := o.grantedByEarlierRelease()
	o.editPassword("a")
	second := o.grantedByEarlierRelease()
	o.editPassword("")
	if got := o.granted(); got == first || got == second {
		t.Error("a retired password is valid again")
	}
}

func TestPassword_IsNotGrantedBeforeItIsRecorded(t *testing.T) {
	t.Parallel()
	o := adminWorld(false)
	o.users[0].Status.Issuer = &v1alpha1.UserIssuer{}
	o.editPassword("")
	o.granted()
	if len(o.renewalOnlyGrants(decideUserChanges(*o))) != 1 {
		t.Error("a user with a recorded password gets no renewal")
	}
	if o.editPassword("a"); len(o.renewalOnlyGrants(decideUserChanges(*o))) != 0 {
		t.Error("a password is granted although the record cannot be written")
	}
}

// Never change these values: clusters hold them, and applications hold the password.
func TestStoredPasswordVersionsAreRead(t *testing.T) {
	t.Parallel()
	o := adminWorld(false)
	o.editPassword("a")
	o.users[0].Generation = 9
	o.record = jobs.ReadRootUser(&corev1.Secret{Data: map[string][]byte{
		"seed": []byte("seed"), "passwords": []byte("admin.a 7 ca978112ca1bbdca\n"),
	}})
	if got := o.granted(); got != "5c7f1ef3cf3cedfdfd16eb403d6a0098" {
		t.Errorf("the password is %s", got)
	}
}
