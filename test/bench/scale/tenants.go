package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/scope"
)

const (
	// teams is the number of healthy namespaces, and broken the name of the other one.
	teams  = 20
	broken = "broken"
	// hanging is the label of the Secrets whose writes hang, and hangingUsers how many users have such a Secret.
	// If they could take all workers, the other tenants would wait for minutes.
	hanging      = "hanging"
	hangingUsers = 64
	// stuffedPairs fill a Secret with about 800 kB.
	stuffedPairs = 1000
)

// tenants measures how long it takes to renew all healthy users' certificates, with and without a broken tenant. The
// order of the rounds cancels out a steady drift in the machine's load.
func (m measurement) tenants(ctx context.Context) error {
	if err := m.createTenants(ctx); err != nil {
		return err
	}
	var took [2]time.Duration // without and with the broken tenant
	repair := func() error { return nil }
	for round, side := range []int{0, 1, 1, 0} {
		var err error
		switch round {
		case 1:
			repair, err = m.breakTenant(ctx)
		case 3:
			err = repair()
		}
		if err != nil {
			return err
		}
		d, err := m.renewAll(ctx)
		if err != nil {
			return err
		}
		took[side] += d
		fmt.Fprintf(os.Stdout, "renewing %d users took %.1f s; broken tenant: %t\n", m.users, d.Seconds(), side == 1)
	}
	with, without := took[1].Seconds()/2, took[0].Seconds()/2
	// Rounds of the same kind differ by a factor of two or more, so this finds a stall and not a small slowdown.
	m.gate.Compare(gate.Figure{
		Name:  fmt.Sprintf("renewing %d users next to a broken tenant, s", m.users),
		Value: with, Baseline: without, Noise: without,
	})
	return nil
}

func (m measurement) createTenants(ctx context.Context) error {
	namespaces := []string{broken}
	for n := range teams {
		namespaces = append(namespaces, "team-"+strconv.Itoa(n))
	}
	objects := []client.Object{&v1alpha1.EtcdCluster{
		Namespace: namespace, Name: key(0).Name,
		Spec: v1alpha1.EtcdClusterSpec{
			Version: new(scope.Etcd()),
			Access: &v1alpha1.AccessSpec{ // the simulated members have no users
				Authentication: new(v1alpha1.AuthenticationDisabled),
				Users:          []v1alpha1.UserAccess{{Namespaces: namespaces, AllRights: new(true)}},
			},
		},
	}}
	for _, name := range namespaces {
		objects = append(objects, &corev1.Namespace{Name: name})
	}
	for n := range m.users {
		objects = append(objects, newUser(namespaces[1+n%teams], "user-"+strconv.Itoa(n)))
	}
	if err := m.createAll(ctx, objects); err != nil {
		return err
	}
	return errors.Join(m.await(ctx, v1alpha1.ConditionReady), m.awaitIssued(ctx, time.Time{}))
}

func newUser(in, name string, secrets ...v1alpha1.UserSecret) *v1alpha1.EtcdUser {
	return &v1alpha1.EtcdUser{
		Namespace: in, Name: name,
		Spec: v1alpha1.EtcdUserSpec{
			ClusterName: key(0).Name, ClusterNamespace: new(namespace), AllRights: new(true), Secrets: secrets,
		},
	}
}

func (m measurement) createAll(ctx context.Context, objects []client.Object) error {
	for _, obj := range objects {
		if err := m.world.client.Create(ctx, obj); err != nil {
			return fmt.Errorf("create %T %s: %w", obj, obj.GetName(), err)
		}
	}
	return nil
}

// renewAll requests a renewal, and returns how long it takes until every healthy user reports a new certificate.
func (m measurement) renewAll(ctx context.Context) (time.Duration, error) {
	time.Sleep(3 * time.Second) // certificates of the last second are not renewed
	began, c := time.Now(), &v1alpha1.EtcdCluster{Namespace: namespace, Name: key(0).Name}
	patch := fmt.Appendf(nil, `{"metadata": {"annotations": {%q: %q}}}`,
		v1alpha1.AnnotationRenewCertificates, began.UTC().Format(time.RFC3339))
	if err := m.world.client.Patch(ctx, c, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return 0, fmt.Errorf("request a renewal: %w", err)
	}
	err := m.awaitIssued(ctx, began.Add(certs.CertificateLifetime(c)-time.Second))
	return time.Since(began), err
}

// awaitIssued waits until all healthy users are ready, with certificates that outlast the given time.
func (m measurement) awaitIssued(ctx context.Context, outlast time.Time) error {
	done := 0
	err := wait.PollUntilContextTimeout(ctx, lookPeriod, patience, true, func(ctx context.Context) (bool, error) {
		var list v1alpha1.EtcdUserList
		err := m.world.client.List(ctx, &list, client.UnsafeDisableDeepCopy)
		done = 0
		for i := range list.Items {
			if u := &list.Items[i]; u.Namespace != broken && u.Status.CertificateExpires != nil &&
				u.Status.CertificateExpires.After(outlast) &&
				meta.IsStatusConditionTrue(u.Status.Conditions, v1alpha1.ConditionReady) {
				done++
			}
		}
		return done == m.users, err
	})
	if err != nil {
		return fmt.Errorf("wait for the users' certificates, which %d of %d have: %w", done, m.users, err)
	}
	return nil
}

// breakTenant fills one namespace with users whose writes hang, a user with eight huge immutable Secrets, a user whose
// key cannot be stored, and a user whose Secret is deleted as soon as it is written.
func (m measurement) breakTenant(ctx context.Context) (repair func() error, err error) {
	silent, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0") // it never accepts a connection
	if err != nil {
		return nil, fmt.Errorf("listen for a webhook: %w", err)
	}
	objects, err := stuffedUser()
	if err != nil {
		return nil, errors.Join(err, silent.Close())
	}
	objects = append(objects, deadWebhook(silent.Addr().String()), newUser(broken, "deleted"),
		&corev1.Secret{Namespace: broken, Name: "taken"},
		newUser(broken, "split",
			v1alpha1.UserSecret{Name: "cert", Data: map[string]v1alpha1.UserValue{"tls.crt": v1alpha1.ValueCertificate}},
			v1alpha1.UserSecret{Name: "taken", Data: map[string]v1alpha1.UserValue{"tls.key": v1alpha1.ValuePrivateKey}}))
	for n := range hangingUsers {
		name := hanging + "-" + strconv.Itoa(n)
		secret := v1alpha1.UserSecret{Name: name, Labels: map[string]string{hanging: "true"}}
		objects = append(objects, newUser(broken, name, secret))
	}
	deleting, stop := context.WithCancel(ctx)
	go wait.UntilWithContext(deleting, func(ctx context.Context) {
		var s corev1.Secret
		if m.world.client.Get(ctx, client.ObjectKey{Namespace: broken, Name: "deleted-etcd"}, &s) == nil {
			_ = m.world.client.Delete(ctx, &s) // the cache may be behind
		}
	}, noticePeriod)
	return func() error {
		stop()
		return errors.Join(m.world.client.DeleteAllOf(ctx, &v1alpha1.EtcdUser{}, client.InNamespace(broken)), silent.Close())
	}, m.createAll(ctx, objects)
}

// stuffedUser returns a user, preceded by its Secrets, which are full of certificates and keys.
func stuffedUser() ([]client.Object, error) {
	data := map[string][]byte{}
	for n := range stuffedPairs {
		ca, err := pki.NewCA("any", time.Now(), time.Hour)
		if err != nil {
			return nil, err
		}
		data["c"+strconv.Itoa(n)], data["k"+strconv.Itoa(n)] = ca.Cert, ca.Key
	}
	var objects []client.Object
	u := newUser(broken, "stuffed")
	for n := range 8 {
		s := &corev1.Secret{Data: data, Immutable: new(true)}
		s.Namespace, s.Name = broken, "stuffed-"+strconv.Itoa(n)
		s.Labels = map[string]string{
			metadata.ManagedByLabel: metadata.ManagedBy, metadata.ComponentLabel: metadata.ComponentUser,
		}
		objects, u.Spec.Secrets = append(objects, s), append(u.Spec.Secrets, v1alpha1.UserSecret{Name: s.Name})
	}
	return append(objects, u), nil
}

func deadWebhook(address string) *admissionv1.ValidatingWebhookConfiguration {
	return &admissionv1.ValidatingWebhookConfiguration{
		Name: hanging,
		Webhooks: []admissionv1.ValidatingWebhook{{
			Name: "hanging.example.com", AdmissionReviewVersions: []string{"v1"},
			TimeoutSeconds: new(int32(30)), // the longest that Kubernetes allows
			SideEffects:    new(admissionv1.SideEffectClassNone),
			ClientConfig:   admissionv1.WebhookClientConfig{URL: new("https://" + address)},
			ObjectSelector: &metav1.LabelSelector{MatchLabels: map[string]string{hanging: "true"}},
			Rules: []admissionv1.RuleWithOperations{{
				Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
				APIGroups:  []string{""}, APIVersions: []string{"v1"}, Resources: []string{"secrets"},
			}},
		}},
	}
}
