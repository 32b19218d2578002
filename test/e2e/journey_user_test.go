//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestJourney_UserInOtherNamespaceSurvivesCARotation(t *testing.T) {
	t.Parallel()
	web := newWorld(t)
	c := newWorld(t).create("demo", spec(3, withTLS(clientGrace(24*time.Hour))))
	web.createUser("dns", c)
	c.ready()
	web.userIs("dns", metav1.ConditionFalse, v1alpha1.ReasonNotPermitted)
	start := time.Now()
	c.edit(permitsWithoutAuthentication(web.namespace))
	web.userIs("dns", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	t.Logf("the Secret is usable %s after the cluster permits it", time.Since(start).Round(time.Millisecond))
	writing, old := c.writeEvery(50*time.Millisecond), c.credentials()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Access.Authentication = nil }) // the default
	c.ready()
	writing.continues()
	c.noWriteFailed(writing.nothingLost(), "while authentication was switched on")
	start = time.Now()
	web.createUser("reader", c, may(v1alpha1.AccessRead, "/writer/"))
	application := web.application("reader", c)
	t.Logf("the Secret of a user on a prefix is usable %s after it was created", time.Since(start).Round(time.Millisecond))
	application.cannotRead("/other/")
	watch, err := application.members.Watch(c.ctx, "/writer/")
	c.must(err)
	t.Cleanup(watch.Stop)
	writing = c.write()
	c.edit(withTLS(caRotation("once")))
	first := c.mustLoad("")
	web.userHolds("dns", first)
	web.userHolds("reader", first)
	c.acknowledge(first)
	second := c.mustLoad(first)
	web.userHolds("dns", second)
	web.userHolds("reader", second)
	c.acknowledge(second)
	c.rotated(old)
	writing.continues()
	record := writing.nothingLost()
	ctx, cancel := c.within(settle)
	defer cancel()
	if err := watch.Saw(ctx, record.Acknowledged); err != nil {
		t.Error(err)
	}
}

// permits gives namespaces full access.
func permits(namespaces ...string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Access = &v1alpha1.AccessSpec{Users: []v1alpha1.UserAccess{{Namespaces: namespaces, AllRights: new(true)}}}
	}
}

// createUser creates an EtcdUser for a cluster, which may be in another namespace.
func (w *world) createUser(name string, c *cluster, changes ...func(*v1alpha1.EtcdUserSpec)) {
	w.t.Helper()
	u := &v1alpha1.EtcdUser{
		Namespace: w.namespace, Name: name,
		Spec: v1alpha1.EtcdUserSpec{ClusterName: c.key.Name, ClusterNamespace: &c.key.Namespace, AllRights: new(true)},
	}
	for _, change := range changes {
		change(&u.Spec)
	}
	w.must(w.Client.Create(w.ctx, u))
}

func (w *world) user(ctx context.Context, name string) (*v1alpha1.EtcdUser, error) {
	u := &v1alpha1.EtcdUser{}
	return u, w.Client.Get(ctx, types.NamespacedName{Namespace: w.namespace, Name: name}, u)
}

// userIs waits until the condition Ready has this status and reason.
func (w *world) userIs(name string, status metav1.ConditionStatus, reason string) {
	w.t.Helper()
	w.eventually("waiting until EtcdUser "+name+" is "+reason, settle, func(ctx context.Context) string {
		u, err := w.user(ctx, name)
		if err != nil {
			return err.Error()
		}
		is := meta.FindStatusCondition(u.Status.Conditions, v1alpha1.ConditionReady)
		switch {
		case is == nil || is.ObservedGeneration != u.Generation:
			return "its status is out of date"
		case is.Status != status || is.Reason != reason:
			return "it is " + is.Reason + ": " + is.Message
		default:
			return ""
		}
	})
}

// userHolds checks that the Secrets were written before clients were asked to load them.
func (w *world) userHolds(name, load string) {
	w.t.Helper()
	u, err := w.user(w.ctx, name)
	w.must(err)
	if u.Status.Issuer == nil || u.Status.Issuer.ID != load {
		w.t.Errorf("the Secrets of EtcdUser %s hold %v, but clients are asked to load %s", name, u.Status.Issuer, load)
	}
}
