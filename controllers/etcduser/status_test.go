package etcduser

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/kubetest"
)

func TestStatus_AddressesOnlyForAllowedNamespace(t *testing.T) {
	t.Parallel()
	c := kubetest.Cluster(v1alpha1.TLSManaged, permitting("web"))
	c.Status.Version = new("3.6.17")
	for namespace, want := range map[string]string{
		"web": "[https://demo-0.shop.svc:2379 https://demo-1.shop.svc:2379] https://demo-client.shop.svc:2379 " +
			member.DefaultImageRepository + ":v3.6.17 true",
		"other": "[]   false",
	} {
		w := newWorld(t, c, user(namespace, "dns"))
		w.reconcile()
		s := w.get().Status
		got := fmt.Sprintf("%v %s %s %t", s.Endpoints, ptr.Deref(s.ServiceURL, ""), ptr.Deref(s.Image, ""), *s.AllRights)
		if got != want {
			t.Errorf("namespace %s sees %q, want %q", namespace, got, want)
		}
	}
}

// The status shows the access until the certificate stops working.
func TestStatus_WithdrawnUser(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*world){
		"it expires": func(w *world) { w.now = w.now.Add(366 * day) },
		"the CA is rotated": func(w *world) {
			w.rotate(func(a *certs.StoredCA) { a.Signer = pkitest.CA(t, "next", w.now) })
		},
	} {
		w := served(t)
		w.put(kubetest.Cluster(v1alpha1.TLSManaged, permitting("other")))
		if w.expect("False NotPermitted: "); !*w.get().Status.AllRights {
			t.Error("the status hides that the certificate still grants full access")
		}
		end(w)
		if w.reconcile(); *w.get().Status.AllRights {
			t.Errorf("the status shows full access after %s", name)
		}
	}
}

func TestStatus_ShowsEffectivePermissions(t *testing.T) {
	t.Parallel()
	w := served(t)
	r, u := w.run().r, w.get()
	seen, err := r.observe(t.Context(), u)
	if err != nil {
		t.Fatal(err)
	}
	seen.cluster.Status.Authentication = new(v1alpha1.AuthenticationEnabled)
	seen.cluster.Spec.Access = &v1alpha1.AccessSpec{
		Authentication: new(v1alpha1.AuthenticationEnabled),
		Users:          []v1alpha1.UserAccess{{Namespaces: []string{"web"}, Prefixes: []v1alpha1.KeyPrefix{"/shop/eu/"}}},
	}
	seen.grant = &access.Grant{Kept: true}
	for _, step := range []struct{ held, want string }{{"it is paused", "true []"}, {"", "false [{/shop/eu/ ReadWrite}]"}} {
		seen.held = step.held
		if err := r.report(t.Context(), u, decision{}, seen); err != nil {
			t.Fatal(err)
		}
		if s := w.get().Status; fmt.Sprint(*s.AllRights, s.Permissions) != step.want {
			t.Errorf("held %q: the status has %t %v, want %s", step.held, *s.AllRights, s.Permissions, step.want)
		}
	}
}

func TestRenewal_BlockedIsReported(t *testing.T) {
	t.Parallel()
	w := served(t)
	if err := w.Delete(t.Context(), w.tls.Authority(state.ClientSide)); err != nil {
		t.Fatal(err)
	}
	w.expect("True AccessGiven: up to date")
	w.now = w.get().Status.CertificateRenewal.Add(2 * retry)
	w.expect("False NoCertificate: a certificate is due")
}

func TestRenewal_RequestedOnClusterOrUser(t *testing.T) {
	t.Parallel()
	asked := map[string]string{v1alpha1.AnnotationRenewCertificates: start.Add(time.Hour).Format(time.RFC3339)}
	for on, annotate := range map[string]func(*world){
		"cluster": func(w *world) { w.tls.Cluster.Annotations = asked; w.put(w.tls.Cluster) },
		"user":    func(w *world) { u := w.get(); u.Annotations = asked; w.put(u) },
	} {
		o := served(t).run()
		annotate(o.world)
		before := o.pair()
		if again := o.pass(); again != time.Hour || o.written > 0 {
			t.Errorf("%s: %d writes an hour early, and the next reconcile is in %s", on, o.written, again)
		}
		o.now = o.now.Add(time.Hour)
		if o.flood(10 * time.Second); o.written != 1 || string(o.pair().Key) == string(before.Key) {
			t.Errorf("%s: %d writes, want one with a new key", on, o.written)
		}
	}
}

func TestRenewal_InvalidRequestIsReported(t *testing.T) {
	t.Parallel()
	w := served(t)
	u := w.get()
	u.Annotations = map[string]string{v1alpha1.AnnotationRenewCertificates: "now"}
	w.put(u)
	w.expect("True AccessGiven: is ignored: set it to a timestamp")
}

func TestSecret_MetadataFollowsSpec(t *testing.T) {
	t.Parallel()
	mine := map[string]string{"example.com/mine": "true"}
	w := served(t, func(s *v1alpha1.EtcdUserSpec) {
		s.Secrets = []v1alpha1.UserSecret{{Name: "dns-etcd", Labels: mine, Annotations: mine}}
	})
	s := w.secret("dns-etcd")
	if s.Annotations["example.com/mine"] != "true" || s.Labels["example.com/mine"] != "true" {
		t.Fatalf("the Secret has the labels %v and the annotations %v", s.Labels, s.Annotations)
	}
	s.Annotations["theirs"] = "stays"
	w.put(s)
	if writes, _ := w.reconcile(); writes > 0 {
		t.Errorf("an annotation of another tool costs %d requests", writes)
	}
	u := w.get()
	u.Spec.Secrets = nil
	w.put(u)
	w.reconcile()
	if s = w.secret("dns-etcd"); fmt.Sprint(s.Annotations) != "map[theirs:stays]" || len(s.Labels) != len(ownLabels()) {
		t.Errorf("the Secret is left with the labels %v and the annotations %v", s.Labels, s.Annotations)
	}
}

func TestMetricsFollowTheUser(t *testing.T) {
	t.Parallel()
	o, registry := served(t).run(), prometheus.NewPedanticRegistry()
	o.r.Metrics = NewMetrics(registry)
	scrape := func() (text string) {
		o.pass()
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, family := range families {
			for _, m := range family.GetMetric() {
				text += family.GetName()
				for _, label := range m.GetLabel() {
					text += " " + label.GetValue()
				}
				text += fmt.Sprintf(" %.0f\n", m.GetGauge().GetValue())
			}
		}
		return text
	}
	o.admit, o.now = rejecting("dns-etcd"), o.now.Add(300*day)
	got := scrape()
	for _, want := range []string{
		"quorate_user_not_ready dns web NotApplied 1", "quorate_user_condition ActionRequired dns web True 1",
		"quorate_user_info demo shop demo dns web 1", "quorate_user_certificate_renewal_timestamp_seconds dns web",
		fmt.Sprint("quorate_user_certificate_expiry_timestamp_seconds dns web ", start.Add(365*day).Unix()),
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
	o.admit = rejecting("")
	if got = scrape(); strings.Contains(got, "not_ready") || !strings.Contains(got, "Ready dns web True 1") {
		t.Errorf("after the fix:\n%s", got)
	}
	if err := o.Delete(t.Context(), o.get()); err != nil {
		t.Fatal(err)
	}
	if got = scrape(); got != "" {
		t.Errorf("after the deletion:\n%s", got)
	}
}
