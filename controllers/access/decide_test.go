package access

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
)

func TestDecide_LimitsUsersToSpecAccess(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		user v1alpha1.EtcdUser
		want string
	}{
		"its prefix":                            {user("web.a", "/web/"), "/web/"},
		"a prefix below it":                     {user("web.a", "/web/a/"), "/web/a/"},
		"any prefix, with full access allowed":  {user("admin.a", "/x/"), "/x/"},
		"full access, with full access allowed": {user("admin.a"), "all"},
		"full access, with a prefix allowed":    {user("web.a"), "/web/"},
		"a prefix above its own":                {user("web.a", "/"), "/web/"},
		"a sibling":                             {user("web.a", "/website/"), ""},
		"its prefix without the slash":          {user("web.a", "/web"), ""},
		"the empty prefix":                      {user("web.a", ""), ""},
		"its prefix and another":                {user("web.a", "/web/", "/shop/"), "/web/"},
		"the prefix of another namespace":       {user("other.a", "/web/"), ""},
	} {
		o := world(tt.user)
		granted := len(o.grants(o.settled())) > 0
		if got := o.has(permissions.Name(&tt.user)); got != tt.want || granted != (tt.want != "") {
			t.Errorf("%s: the user has %q (a certificate: %t), want %q", name, got, granted, tt.want)
		}
	}
}

func TestDecide_PermissionsDoNotDependOnEtcdState(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/a/", "/web/b/"))
	o.settled()
	o.users[0] = user("web.a", "/web/a/", "/wbe/")
	if len(o.grants(o.settled())) != 1 || o.has("web.a") != "/web/a/" {
		t.Errorf("after a typing error the user has %q, or its certificate is not renewed", o.has("web.a"))
	}
	o.store = world().store // a restore
	o.cluster.Spec.Access.Users[0].Prefixes[0] = "/web/a/eu/"
	if o.settled(); o.has("web.a") != "/web/a/eu/" {
		t.Errorf("after a restore and a narrower spec.access the user has %q", o.has("web.a"))
	}
}

func TestDecide_LeavesForeignUsersAlone(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"))
	o.store.Enabled, o.store.Users = true, map[string][]string{"root": {"root"}, "client": {"reader"}, "web.a": {"root"}}
	d := decideUserChanges(*o)
	if len(d.changes) > 0 {
		t.Errorf("the changes are %v", d.changes)
	}
	for _, g := range o.grants(d) {
		if !g.Taken {
			t.Error("the EtcdUser gets a certificate for an etcd user that the operator does not own")
		}
	}
}

func TestDecide_AuthenticationStaysOffIfClientsWouldLoseAccess(t *testing.T) {
	t.Parallel()
	gateway := func(generation int64, confirmed bool) func(*observation) {
		return func(o *observation) {
			o.cluster.Generation, o.cluster.Spec.Access.GatewayClientsHavePasswords = generation, &confirmed
			o.cluster.Spec.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "enable-grpc-gateway", Value: "true"}}}
		}
	}
	for name, tt := range map[string]struct {
		change func(*observation)
		want   string
	}{
		"clients of the gateway":                    {gateway(2, false), "gatewayClientsHavePasswords: true"},
		"gateway clients with passwords":            {gateway(2, true), ""},
		"a new cluster with the gateway":            {gateway(1, false), ""},
		"a client user without permissions":         {func(o *observation) { o.store.Users["client"] = nil }, "user delete client"},
		"an etcd user with the name of an EtcdUser": {func(o *observation) { o.store.Users["admin.a"] = nil }, "user delete admin.a"},
	} {
		o := world(user("admin.a"))
		tt.change(o)
		if d := o.settled(); o.store.Enabled != (tt.want == "") || !strings.Contains(d.problem.Action.String(), tt.want) {
			t.Errorf("%s: enabled is %t, and the status says %v; want %q", name, o.store.Enabled, d.problem, tt.want)
		}
	}
}

func TestDecide_AuthenticationStaysOnWhileTenantCertificatesAreValid(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"))
	o.settled()
	for _, step := range []struct {
		do   func()
		want string
	}{
		{func() { o.cluster.Spec.Access.Authentication = new(v1alpha1.AuthenticationDisabled) }, "would otherwise get full access: web.a"},
		{func() { o.users, o.store.Users["ann"] = nil, nil }, "would otherwise get full access: ann"},
		{func() { delete(o.store.Users, "ann") }, "caRotation"},
		{func() { o.store.Enabled = false }, "caRotation"}, // by hand
		{func() { // the Secret is lost
			o.record.Managed, o.record.TenantCAs = false, nil
		}, "caRotation"},
		{func() { o.clientCA.Next = new(ca("second")) }, "until the rotation"},
		{func() { o.clientCA.Signer, o.clientCA.Next = ca("second"), nil }, "until the rotation"},
		{func() { o.trusted, o.trustUnknown = []string{"second"}, true }, "until the rotation"},
	} {
		step.do()
		if d := o.settled(); !o.store.Enabled || !strings.Contains(d.problem.Message+d.problem.Action.String(), step.want) {
			t.Fatalf("enabled is %t, and the status says %v; want %q", o.store.Enabled, d.problem, step.want)
		}
	}
	o.trustUnknown = false
	if o.settled(); o.store.Enabled || o.record.Managed || len(o.store.Users)+len(o.store.Roles) > 0 {
		t.Errorf("in the end etcd has %+v, want nothing", o.store)
	}
}

func TestDecide_RenewedCAStillAcceptsTenants(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"))
	o.clientCA.Signer.Identities = []string{"key"}
	o.settled()
	o.cluster.Spec.Access.Authentication, o.users = new(v1alpha1.AuthenticationDisabled), nil
	o.settled()
	o.clientCA.Signer.Certificates, o.trusted = []string{"renewed"}, []string{"renewed"}
	if d := o.settled(); !o.store.Enabled || !strings.Contains(d.problem.Message, "withdrawn users' certificates") {
		t.Errorf("enabled is %t, and the status says %v", o.store.Enabled, d.problem)
	}
}

func TestDecide_LeavesManualAuthenticationAlone(t *testing.T) {
	t.Parallel()
	o := world(user("admin.a"))
	o.cluster.Spec.Access.Authentication, o.store.Enabled = new(v1alpha1.AuthenticationDisabled), true
	if d := decideUserChanges(*o); len(d.changes) > 0 || d.record.Managed {
		t.Errorf("the decision is %+v", d)
	}
}

func TestDecide_RevokesClientSecretOnRequest(t *testing.T) {
	t.Parallel()
	o := world()
	o.settled()
	o.cluster.Spec.Access.ClientSecret = new(v1alpha1.ClientSecretNoRights)
	if d := decideUserChanges(*o); !slices.Contains(d.changes, permissions.Change{Kind: permissions.DeleteUser, User: "client"}) {
		t.Errorf("the changes are %v", d.changes)
	}
}

func TestDecide_DisablingDoesNotReadmitRemovedUser(t *testing.T) {
	t.Parallel()
	o := world(user("admin.a"))
	o.settled()
	o.cluster.Spec.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationDisabled)}
	if d := o.settled(); !o.store.Enabled || !strings.Contains(d.problem.Action.String(), "caRotation") {
		t.Errorf("enabled is %t, and the status says %v", o.store.Enabled, d.problem)
	}
}

func TestRecordFor_LargeBundleOfExternalCAs(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"))
	o.settled()
	o.record.TenantCAs = []string{"retired"}
	for i := range 40 {
		ca := &o.clientCA.Signer
		ca.Certificates, ca.Identities = append(ca.Certificates, fmt.Sprint("ca", i)), append(ca.Identities, fmt.Sprint("key", i))
	}
	for range 2 {
		if o.settled(); !slices.Equal(o.record.TenantCAs, o.signingCAIDs()) {
			t.Fatalf("the record has %v, want %v", o.record.TenantCAs, o.signingCAIDs())
		}
	}
}
