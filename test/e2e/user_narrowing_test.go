//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// allows replaces spec.access.users with these prefixes for one namespace.
func allows(namespace string, prefixes ...v1alpha1.KeyPrefix) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Access.Users = []v1alpha1.UserAccess{{Namespaces: []string{namespace}, Prefixes: prefixes}}
	}
}

func TestUser_NarrowedAccessKeepsOnlyWhatIsPermitted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, permitsWithoutAuthentication(w.namespace)))
	w.createUser("shop", c)
	w.createUser("gone", c)
	c.ready()
	shop, gone := w.application("shop", c), w.application("gone", c).copied(c)
	w.kubectl("delete", "etcduser", "gone")
	c.listsUsers("refused [], withdrawn [gone]")

	shop.isNeverDenied("/shop/eu/key", func() {
		c.edit(allows(w.namespace, "/shop/"))
		c.listsUsers("refused [shop], withdrawn [gone shop]")
		c.edit(authentication(v1alpha1.AuthenticationEnabled))
		shop.losesAccess("/other/")
		c.edit(allows(w.namespace, "/shop/eu/"))
		shop.losesAccess("/shop/us/")
	})
	gone.losesAccess("/shop/eu/")
	c.listsUsers("refused [shop], withdrawn []")
	w.userIs("shop", metav1.ConditionFalse, v1alpha1.ReasonNotPermitted)
}

func TestAuth_StaysOnForEarlierWithdrawnUser(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, permitsWithoutAuthentication(w.namespace)))
	w.createUser("old", c)
	c.ready()
	old := w.application("old", c)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
	})
	old.losesAccess("/secret")
	c.edit(authentication(v1alpha1.AuthenticationDisabled))
	c.reports("set spec.tls.caRotation")
	old.cannotRead("/secret")
}

func TestUser_RefusedOnVulnerableReleaseUntilUpgrade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, version("3.5.35"), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("shop", c, may(v1alpha1.AccessReadWrite, "/shop/"))
	c.ready()
	wait := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, v1alpha1.ReasonPermissionsNotEnforced).Status.Waits[0]
	w.userIs("shop", metav1.ConditionFalse, v1alpha1.ReasonPermissionsNotEnforced)
	if _, err := w.tryKubectl("get", "secret", "shop-etcd"); err == nil {
		w.broken("a restricted user got a certificate for a release in which it can become root")
	}
	_, command, _ := strings.Cut(*wait.Action, "kubectl ")
	c.kubectl(strings.Fields(strings.ReplaceAll(command, "'", ""))...)
	w.application("shop", c).isLimitedTo("/shop/")
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
}

func TestUser_AdmittedWithWarningWherePrefixesAreNotEnforced(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, version("3.6.17"), permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled)))
	w.createUser("shop", c, may(v1alpha1.AccessReadWrite, "/shop/"))
	w.userIs("shop", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	wait := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "PrefixNotEnforced").Status.Waits[0]
	t.Log(wait.Message, *wait.Action)
	c.runs("3.6.17")
	_, command, _ := strings.Cut(*wait.Action, "kubectl ")
	c.kubectl(strings.Fields(strings.ReplaceAll(command, "'", ""))...)
	c.runs(releases.Etcd36)
	c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionFalse, v1alpha1.ReasonNone)
}

// listsUsers waits until status.users has these names.
func (c *cluster) listsUsers(want string) {
	c.t.Helper()
	names := func(notices []v1alpha1.UserNotice) (list []string) {
		for _, n := range notices {
			list = append(list, strings.TrimPrefix(n.Name, c.namespace+"/"))
		}
		return slices.Sorted(slices.Values(list))
	}
	c.await("waiting until the status lists "+want, func(obj *v1alpha1.EtcdCluster) string {
		users := ptr.Deref(obj.Status.Users, v1alpha1.UsersStatus{})
		if got := fmt.Sprintf("refused %v, withdrawn %v", names(users.Refused), names(users.Withdrawn)); got != want {
			return "it lists " + got
		}
		return ""
	})
}

// isNeverDenied writes a key continuously while something happens. etcd may ask for a retry, but must deny no write.
func (a *application) isNeverDenied(key string, during func()) {
	a.t.Helper()
	ctx, stop := context.WithCancel(a.ctx)
	defer stop()
	client, written, denied := a.etcd(), 0, make(chan error, 1)
	go func() {
		defer close(denied)
		for ; ctx.Err() == nil; time.Sleep(2 * time.Millisecond) {
			switch _, err := client.Put(ctx, key, "value"); {
			case err == nil:
				written++
			case strings.Contains(err.Error(), "permission denied"):
				denied <- err
				return
			}
		}
	}()
	during()
	stop()
	if err := <-denied; err != nil || written == 0 {
		a.t.Errorf("%s wrote %s %d times, and then got: %v", a.key.Name, key, written, err)
	}
	a.t.Logf("%s wrote %s %d times", a.key.Name, key, written)
}
