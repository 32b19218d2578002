//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/framework"
)

// authentication follows permits.
func authentication(to v1alpha1.Authentication) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Access.Authentication = &to }
}

func permitsWithoutAuthentication(namespace string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		permits(namespace)(s)
		authentication(v1alpha1.AuthenticationDisabled)(s)
	}
}

// may limits a user to one prefix.
func may(access v1alpha1.KeyAccess, prefix string) func(*v1alpha1.EtcdUserSpec) {
	return func(s *v1alpha1.EtcdUserSpec) {
		s.AllRights, s.Permissions = nil, []v1alpha1.Permission{{Prefix: v1alpha1.KeyPrefix(prefix), Access: access}}
	}
}

// forGateway is a user that is identified only by its password.
func forGateway(s *v1alpha1.EtcdUserSpec) {
	s.Password, s.Certificate = &v1alpha1.UserPassword{}, &v1alpha1.UserCertificate{WithCommonName: new(false)}
}

func (w *world) editUser(name string, change func(*v1alpha1.EtcdUserSpec)) {
	w.t.Helper()
	u := &v1alpha1.EtcdUser{Namespace: w.namespace, Name: name}
	w.must(w.Edit(w.ctx, u, func() { change(&u.Spec) }))
}

// application uses a cluster with the certificate of an EtcdUser.
type application struct {
	*world
	key     types.NamespacedName
	members *framework.Members
}

// application waits until the user has access.
func (w *world) application(user string, c *cluster) *application {
	w.t.Helper()
	w.userIs(user, metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	return w.holderOf(user+"-etcd", c)
}

func (w *world) holderOf(secret string, c *cluster) *application {
	a := &application{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: secret}}
	a.members = w.MembersAs(c.key, a.key)
	w.t.Cleanup(a.members.Close)
	return a
}

// copied is the application with a copy of its Secret, which outlives the EtcdUser.
func (a *application) copied(c *cluster) *application {
	a.t.Helper()
	a.secret(a.key.Name+"-copy", a.values())
	return a.holderOf(a.key.Name+"-copy", c)
}

func (a *application) values() map[string]string {
	a.t.Helper()
	var s corev1.Secret
	a.must(a.Client.Get(a.ctx, a.key, &s))
	values := map[string]string{}
	for key, value := range s.Data {
		values[key] = string(value)
	}
	return values
}

func (a *application) etcd() *clientv3.Client {
	a.t.Helper()
	c, err := a.members.Client(a.ctx, "demo-0")
	a.must(err)
	return c
}

func (a *application) isLimitedTo(prefix string) {
	a.t.Helper()
	a.eventually("waiting until "+a.key.Name+" writes below "+prefix, settle, func(ctx context.Context) string {
		_, err := a.etcd().Put(ctx, prefix+"key", "value")
		return errorText(err)
	})
	a.cannotRead("/other/")
}

func (a *application) cannotRead(prefix string) {
	a.t.Helper()
	_, err := a.etcd().Get(a.ctx, prefix, clientv3.WithPrefix())
	a.isRefused("read "+prefix, err)
}

// losesAccess waits until etcd refuses the application.
func (a *application) losesAccess(prefix string) {
	a.t.Helper()
	a.eventually("waiting until "+a.key.Name+" is refused", settle, func(ctx context.Context) string {
		if _, err := a.etcd().Get(ctx, prefix); !etcd.Forbidden(err) {
			return "it is not refused. " + errorText(err)
		}
		return ""
	})
}

func (a *application) isRefused(what string, err error) {
	a.t.Helper()
	switch {
	case err == nil:
		a.broken("%s can %s", a.key.Name, what)
	case !etcd.Forbidden(err):
		a.t.Errorf("%s: %v, want a refusal", what, err)
	}
}

// programs returns the directories with the binaries of the local Kubernetes.
type programs struct {
	CoreDNS    string            `json:"coreDNS"`
	Etcd       map[string]string `json:"etcd"`
	Kubernetes string            `json:"kubernetes"`
}

func (w *world) programs() programs {
	w.t.Helper()
	content, err := os.ReadFile(filepath.Join(w.Dir(), "state.json"))
	w.must(err)
	var state struct {
		Artifacts programs `json:"artifacts"`
	}
	w.must(json.Unmarshal(content, &state))
	return state.Artifacts
}
