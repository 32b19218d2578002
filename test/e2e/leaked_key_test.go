//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/manual"
)

const leakRunbook = "runbooks/leaked-key.md"

func withAuthenticationFor(namespace string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{
			Authentication: new(v1alpha1.AuthenticationEnabled),
			Users:          []v1alpha1.UserAccess{{Namespaces: []string{namespace}, AllRights: new(true)}},
		}
	}
}

func withPassword(s *v1alpha1.EtcdUserSpec) { s.Password = &v1alpha1.UserPassword{} }

func TestLeakedKey_RunbookReplacesEveryKeyAndPassword(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, withAuthenticationFor(w.namespace), func(s *v1alpha1.EtcdClusterSpec) { s.MinReadySeconds = nil }))
	w.createUser("app", c, withPassword)
	w.plugin()
	c.ready()
	w.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.hasRowForEachSecret()
	old, leaked, kept := c.credentials(), w.readCredentials(), c.fill()
	if len(leaked) < 10 {
		t.Fatalf("the Secrets have only %d keys and passwords", len(leaked))
	}
	user, err := w.IdentityIn(w.ctx, c.secretKey("app-etcd"))
	w.must(err)
	c.getsIn(old.client)

	began := time.Now()
	rejected := c.watchUntilRejected(old.client)
	w.followSection(leakRunbook, "Rotate the CAs")
	finished := time.Since(began)
	c.ready() // the last member may still be starting
	c.shutOut(old)
	c.turnedAway(t, metadata.ClientPort, map[string]framework.Identity{"the old certificate of an EtcdUser": user})
	t.Logf("the old certificate last worked after %s, and the commands ended after %s", (<-rejected).Sub(began), finished)

	w.followSection(leakRunbook, "Replace the passwords")
	w.eventually("waiting until all keys and passwords are new", settle, func(context.Context) string {
		now := w.readCredentials()
		for name, value := range leaked {
			if len(now[name]) == 0 || bytes.Equal(now[name], value) {
				return name + " is missing, or as before"
			}
		}
		return ""
	})
	w.userIs("app", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	for _, login := range []string{"root:" + string(leaked["demo-root-user/password"]), w.namespace + ".app:" + string(leaked["app-etcd/password"])} {
		w.pluginPrints([]string{w.plugin(), "--kubeconfig", w.Kubeconfig(), "-n", w.namespace, "ctl", "demo", "--", "--user=" + login, "get", "a"}, "authentication failed")
	}
	w.followSection(leakRunbook, "Look for added users and members")
	c.holds(kept)
	if grace := c.ready().Spec.TLS.ClientGrace; grace != nil && grace.Duration == 0 {
		t.Error("clientGrace was not set back")
	}
}

func (w *world) followSection(page, heading string) {
	w.t.Helper()
	text, err := manual.Section(page, heading)
	w.must(err)
	for _, step := range manual.Steps(text) {
		w.runBlock(manual.Block{Page: page, Text: step.Command})
	}
}

func (c *cluster) hasRowForEachSecret() {
	c.t.Helper()
	table, err := manual.Section(leakRunbook, "What to do")
	c.must(err)
	for name := range c.readCredentials() {
		secret, _, _ := strings.Cut(name, "/")
		if strings.HasPrefix(secret, "demo-") && !strings.Contains(table, "`"+secret+"`") {
			c.t.Errorf("%s has no row for the Secret %s", leakRunbook, secret)
		}
	}
}

// readCredentials returns the namespace's private keys and passwords, by SECRET/KEY.
func (w *world) readCredentials() map[string][]byte {
	w.t.Helper()
	var list corev1.SecretList
	w.must(w.Client.List(w.ctx, &list, client.InNamespace(w.namespace)))
	found := map[string][]byte{}
	for _, secret := range list.Items {
		for key, value := range secret.Data {
			if key == "password" || key == "seed" || bytes.Contains(value, []byte("PRIVATE KEY")) {
				found[secret.Name+"/"+key] = value
			}
		}
	}
	return found
}

// watchUntilRejected sends when a member last accepted the identity, once the rotation has finished. Whenever a member
// accepts it during the rotation, the status must say so.
func (c *cluster) watchUntilRejected(old framework.Identity) <-chan time.Time {
	result := make(chan time.Time, 1)
	old.Roots = nil
	go func() {
		defer close(result)
		var last time.Time
		rotating := false
		for ; c.ctx.Err() == nil; time.Sleep(time.Second) {
			var obj v1alpha1.EtcdCluster
			if c.Client.Get(c.ctx, c.key, &obj) != nil {
				continue
			}
			valid := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionCertificatesValid)
			accepted := c.anyMemberAccepts(old)
			if accepted {
				last = time.Now()
			}
			if rotating && accepted && !strings.Contains(valid.Message, "Old certificates still work") {
				c.t.Errorf("the old certificate works, but CertificatesValid says %s: %s", valid.Reason, valid.Message)
			}
			if rotating && valid.Reason == v1alpha1.ReasonCertificatesValid {
				break
			}
			rotating = rotating || valid.Reason == v1alpha1.ReasonRotatingCA
		}
		result <- last
	}()
	c.t.Cleanup(func() { <-result })
	return result
}

func (c *cluster) anyMemberAccepts(id framework.Identity) bool {
	pods, _ := c.members.Pods(c.ctx) // the next attempt follows
	for _, pod := range pods {
		if pod.Status.PodIP == "" {
			continue
		}
		ctx, cancel := c.within(time.Second)
		err := id.Use(ctx, net.JoinHostPort(pod.Status.PodIP, fmt.Sprint(metadata.ClientPort)), c.host(pod.Name), "/leaked")
		cancel()
		if err == nil {
			return true
		}
	}
	return false
}
