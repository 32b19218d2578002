package etcduser

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/quorate/quorate/api/v1alpha1"
)

func (o *running) editSecrets(change func(*v1alpha1.EtcdUserSpec)) {
	u := o.get()
	change(&u.Spec)
	u.Generation++
	o.put(u)
}

func asTLS(s *v1alpha1.EtcdUserSpec) {
	s.Secrets = []v1alpha1.UserSecret{{Name: "dns-etcd", Type: new(v1alpha1.UserSecretTLS)}}
}

func TestSecret_RefusedTypeKeepsTheOldSecret(t *testing.T) {
	t.Parallel()
	label := field.Invalid(field.NewPath("metadata", "labels"), "not valid", "has a space")
	for name, tt := range map[string]struct {
		answer error
		ready  string
	}{
		"an invalid label": {apierrors.NewInvalid(schema.GroupKind{Kind: "Secret"}, "dns-etcd", field.ErrorList{label}), "False NotApplied: has a space"},
		"a policy":         {apierrors.NewForbidden(corev1.Resource("secrets"), "dns-etcd", errors.New("no TLS")), "False NotApplied: no TLS"},
		"a webhook down":   {apierrors.NewInternalError(errors.New("failed calling webhook")), "False SecretNotWritten: webhook"},
	} {
		t.Run(name, func(t *testing.T) {
			o := served(t).run()
			before := o.secret("dns-etcd")
			o.admit = func(*corev1.Secret) error { return tt.answer }
			o.editSecrets(asTLS)
			o.flood(2 * time.Minute)
			if diff := cmp.Diff(before, o.secret("dns-etcd")); diff != "" {
				t.Fatalf("the application's Secret has changed:\n%s", diff)
			}
			o.says(v1alpha1.ConditionReady, tt.ready)

			o.admit = rejecting("")
			o.flood(2 * time.Minute)
			o.says(v1alpha1.ConditionReady, "True AccessGiven: up to date")
			if got := o.secret("dns-etcd").Type; got != corev1.SecretTypeTLS {
				t.Errorf("the Secret has type %s after the fix", got)
			}
		})
	}
}

func TestSecret_TypeChangesUnderFullQuota(t *testing.T) {
	t.Parallel()
	o := served(t).run()
	o.admit = func(s *corev1.Secret) error {
		if o.secret(s.Name) != nil {
			return apierrors.NewForbidden(corev1.Resource("secrets"), s.Name, errors.New("exceeded quota: secrets"))
		}
		return nil
	}
	o.editSecrets(asTLS)
	o.pass()
	if s := o.secret("dns-etcd"); s == nil || s.Type != corev1.SecretTypeTLS {
		t.Errorf("the Secret is missing, or has the old type")
	}
}

func TestRenewal_SplitPairWaitsForRefusedType(t *testing.T) {
	t.Parallel()
	o := served(t, split).run()
	o.admit, o.now = rejecting("key"), o.now.Add(300*day)
	o.editSecrets(func(s *v1alpha1.EtcdUserSpec) { s.Secrets[1].Type = new(v1alpha1.UserSecretClusterAPI) })
	if o.flood(10 * time.Second); o.written > 0 || o.secret("key") == nil {
		t.Errorf("%d writes, or a deletion, although the key cannot be stored", o.written)
	}
}
