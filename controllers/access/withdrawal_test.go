package access

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
)

func names(list []v1alpha1.UserNotice) string {
	var all []string
	for _, n := range list {
		all = append(all, n.Name)
	}
	return strings.Join(all, " ")
}

// The user is shown in the status, and kept out once authentication is enabled.
func TestWithdrawal_WithoutAuthentication(t *testing.T) {
	t.Parallel()
	for name, withdraw := range map[string]func(*observation){
		"its namespace is removed": func(o *observation) { o.cluster.Spec.Access.Users = nil },
		"it is deleted":            func(o *observation) { o.users = nil },
	} {
		o := world(user("admin.a"))
		spec := o.cluster.Spec.Access
		spec.Authentication = new(v1alpha1.AuthenticationDisabled)
		o.settled()
		withdraw(o)
		if o.settled(); o.store.Enabled || names(o.usersStatus(false).Withdrawn) != "admin/a" {
			t.Errorf("%s: enabled is %t, and the status is %+v", name, o.store.Enabled, o.usersStatus(false))
		}
		spec.Authentication = new(v1alpha1.AuthenticationEnabled)
		if o.settled(); o.usersStatus(true) != nil && len(o.usersStatus(true).Withdrawn) > 0 {
			t.Errorf("%s: with authentication the status is still %+v", name, o.usersStatus(true))
		}
		spec.Authentication = new(v1alpha1.AuthenticationDisabled)
		if d := o.settled(); !o.store.Enabled || !strings.Contains(d.problem.Action.String(), "caRotation") {
			t.Errorf("%s: before a rotation, enabled is %t, and the status says %v", name, o.store.Enabled, d.problem)
		}
		for range 4 {
			o.rotate()
		}
		if o.settled(); o.store.Enabled || len(o.record.Withdrawn) > 0 {
			t.Errorf("%s: after a rotation, enabled is %t, and the record is %+v", name, o.store.Enabled, o.record)
		}
	}
}

func TestDecide_DisablingNeedsNoRotationWithoutRestrictedUsers(t *testing.T) {
	t.Parallel()
	o := world(user("admin.a"))
	o.settled()
	o.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationDisabled)
	if d := o.settled(); o.store.Enabled {
		t.Errorf("authentication stays on: %v", d.problem)
	}
}

func TestDecide_CreatesExistingUsersBeforeEnabling(t *testing.T) {
	t.Parallel()
	o := world(user("admin.a"))
	o.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationDisabled)
	o.settled()
	o.users = []v1alpha1.EtcdUser{user("admin.a", "/x/"), user("web.new", "/web/")}
	o.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationEnabled)
	o.step(1000) // the users
	o.step(1)    // the switch
	if !o.store.Enabled || o.has("admin.a") != "/x/" || o.has("web.new") != "" {
		t.Errorf("at the switch, the running user has %q and the new one %q", o.has("admin.a"), o.has("web.new"))
	}
}

func TestNotices_UnrevokedAccessDuringPause(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"), user("web.b", "/web/b/"))
	if o.settled(); o.usersStatus(true) != nil {
		t.Errorf("the status is %+v, want none", o.usersStatus(true))
	}
	o.cluster.Spec.Paused, o.cluster.Spec.Access.Users[0].Prefixes[0] = new(true), "/web/b/"
	s := o.usersStatus(true)
	if names(s.Withdrawn) != "web/a" || !strings.Contains(s.Withdrawn[0].Message, "keeps ReadWrite /web/, because") ||
		names(s.Refused) != "web/a" || !strings.Contains(s.Refused[0].Message, "leaves it ReadWrite /web/b/") {
		t.Errorf("the status is %+v", s)
	}
}

func TestNotices_UnknownNamespacesDoNotHideRefusedUser(t *testing.T) {
	t.Parallel()
	o := world(user("web.app", "/"))
	for i := range 40 {
		o.users = append(o.users, user(fmt.Sprint("a.", i)))
	}
	o.settled()
	if s := o.usersStatus(true); *s.RefusedCount != 41 || len(s.Refused) != maxNotices || s.Refused[0].Name != "web/app" {
		t.Errorf("the status is %+v", s)
	}
}

func TestDecide_VersionWithBypassAdmitsNoNewTenant(t *testing.T) {
	t.Parallel()
	o := world(user("web.old", "/web/"))
	o.settled()
	o.cluster.Status.Version, o.users = new("3.5.35"), append(o.users, user("web.new", "/web/"))
	if grants := o.grants(o.settled()); len(grants) != 1 || o.has("web.old") != "/web/" || o.store.Owns(permissions.Name(&o.users[1])) {
		t.Errorf("the grants are %v, and etcd has %v", grants, o.store.Users)
	}
}

func TestNotices_SurviveOperatorRestart(t *testing.T) {
	t.Parallel()
	o := world()
	o.settled()
	o.store, o.cluster.Status.Users = nil, &v1alpha1.UsersStatus{Withdrawn: []v1alpha1.UserNotice{{Name: "web/a"}}}
	r := &Reconciler{Ledger: &Ledger{}, WakeCluster: func(string) {}}
	r.report(t.Context(), *o, r.Ledger.ledgerEntry(o.cluster))
	if got := r.Ledger.ledgerEntry(o.cluster).Users; got == nil || names(got.Withdrawn) != "web/a" {
		t.Errorf("the status is %+v", got)
	}
}
