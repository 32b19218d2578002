package access

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
)

// defaulted is a world that leaves authentication to the default.
func defaulted(users ...v1alpha1.EtcdUser) *observation {
	o := world(users...)
	o.cluster.Spec.Access.Authentication, o.clientCA.Signer.Key = nil, true
	return o
}

func withoutCommonName(u v1alpha1.EtcdUser) v1alpha1.EtcdUser {
	u.Spec.Password, u.Spec.Certificate = &v1alpha1.UserPassword{}, &v1alpha1.UserCertificate{WithCommonName: new(false)}
	return u
}

var exceptions = map[string]func(*v1alpha1.EtcdCluster){
	"tls.mode CertManager": func(c *v1alpha1.EtcdCluster) { c.Spec.TLS = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSCertManager)} },
	"tls.plainClients":     func(c *v1alpha1.EtcdCluster) { c.Spec.TLS = &v1alpha1.TLSSpec{PlainClients: new(true)} },
	"spec.adopt":           func(c *v1alpha1.EtcdCluster) { c.Spec.Adopt = &v1alpha1.AdoptSpec{} },
	"etcd 3.5.35":          func(c *v1alpha1.EtcdCluster) { c.Status.Version = new("3.5.35") },
	"the JSON gateway": func(c *v1alpha1.EtcdCluster) {
		c.Spec.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: metadata.FlagGateway, Value: "true"}}}
	},
}

func TestDefault_Exceptions(t *testing.T) {
	t.Parallel()
	for name, add := range exceptions {
		o := defaulted(user("admin.a"))
		add(o.cluster)
		if o.settled(); o.store.Enabled || o.readsEtcdUsers() {
			t.Errorf("with %s, the operator has enabled authentication or reads etcd's users", name)
		}
		o = defaulted(user("admin.a"))
		o.settled()
		add(o.cluster)
		if o.settled(); o.store.Enabled {
			t.Errorf("%s does not turn off an authentication that restricts no one", name)
		}
		o = defaulted(user("web.a", "/web/"))
		o.settled()
		add(o.cluster)
		d := o.settled()
		if !o.store.Enabled || d.problem.Reason != v1alpha1.ReasonAuthChangeRefused || !strings.Contains(d.problem.Message, name) {
			t.Errorf("with %s and a tenant, enabled is %t, and the status says %v", name, o.store.Enabled, d.problem)
		}
		if g := o.grants(d); len(g) != 1 {
			t.Errorf("with %s, the tenant's certificate is not renewed", name)
		}
	}
}

func TestDefault_Holds(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		change func(*observation)
		want   string
	}{
		"nothing":                           {func(*observation) {}, ""},
		"a stranger without a common name":  {func(o *observation) { o.users = append(o.users, withoutCommonName(user("other.b"))) }, ""},
		"a user without a common name":      {func(o *observation) { o.users = append(o.users, withoutCommonName(user("admin.b"))) }, "admin/b"},
		"a client user without permissions": {func(o *observation) { o.store.Users["client"] = nil }, "by hand"},
		"an external CA that signs":         {func(o *observation) { o.clientCA.Signer.Key = false }, "external CA"},
		"a replaced CA":                     {func(o *observation) { o.clientCA.Previous = &state.CA{} }, "external CA"},
		"a member that trusts another CA":   {func(o *observation) { o.trusted = append(o.trusted, "other") }, "external CA"},
		"a member whose CAs cannot be read": {func(o *observation) { o.trustUnknown = true }, "external CA"},
	} {
		o := defaulted(user("admin.a"))
		tt.change(o)
		d := o.settled()
		hold := o.holdOnDefault().Message
		if o.store.Enabled != (tt.want == "") || (hold == "") != (tt.want == "") || !strings.Contains(hold, tt.want) || len(o.grants(d)) == 0 {
			t.Errorf("%s: enabled is %t, the notice is %q, and the grants are %v", name, o.store.Enabled, hold, o.grants(d))
		}
		o = defaulted(user("admin.a"))
		o.settled()
		tt.change(o)
		if o.settled(); !o.store.Enabled || o.holdOnDefault().Cause != nil {
			t.Errorf("%s turns authentication off, or causes the notice %v", name, o.holdOnDefault())
		}
	}
}

// The status and the Secret NAME-root-user are lost, and the CA is not.
func TestDefault_ResumedClusterWithoutRecordKeepsAuthentication(t *testing.T) {
	t.Parallel()
	before := defaulted(user("web.a", "/web/"))
	before.settled()
	o := defaulted()
	o.cluster.Spec.Access, o.store = nil, before.store
	if d := o.settled(); !o.store.Enabled || d.problem.Message != "" || o.has("web.a") != "" || !o.membersTrustAnyCA(o.record.TenantCAs) {
		t.Errorf("etcd has %+v, the record is %+v, and the status says %v", o.store, o.record, d.problem)
	}
}

func TestRecordShowsAuthentication_NotOnceItIsOff(t *testing.T) {
	t.Parallel()
	o := world(user("web.a", "/web/"))
	if o.settled(); !o.recordShowsAuthentication() {
		t.Error("the record does not show the tenant's CA")
	}
	o.users, o.cluster.Spec.Access = nil, nil
	o.settled()
	o.clientCA.Signer, o.trusted = ca("second"), []string{"second"}
	o.settled()
	o.record.Managed, o.trustUnknown = true, true // it is about to be enabled again, and a ConfigMap is missing
	if o.store.Enabled || o.recordShowsAuthentication() {
		t.Errorf("enabled is %t, and the record is %+v", o.store.Enabled, o.record)
	}
}
