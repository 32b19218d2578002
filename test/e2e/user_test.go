//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// It does not run in parallel, because other tests cause requests.
func TestUser_ThousandAtRestCostNoRequest(t *testing.T) {
	const users, rest = 1000, 70 * time.Second
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, permits(w.namespace), authentication(v1alpha1.AuthenticationEnabled),
		func(s *v1alpha1.EtcdClusterSpec) { // etcd hashes a password for each user
			s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "bcrypt-cost", Value: "4"}}}
		}))
	c.ready()
	start := time.Now()
	for i := range users {
		w.createUser(fmt.Sprintf("user-%d", i), c, may(v1alpha1.AccessReadWrite, fmt.Sprintf("/%d/", i)))
	}
	t.Logf("%d EtcdUsers were created in %s", users, time.Since(start).Round(time.Second))
	w.eventually("waiting until all users have access", settle, func(ctx context.Context) string {
		var list v1alpha1.EtcdUserList
		if err := w.Client.List(ctx, &list, client.InNamespace(w.namespace)); err != nil {
			return err.Error()
		}
		ready := 0
		for _, u := range list.Items {
			if meta.IsStatusConditionTrue(u.Status.Conditions, v1alpha1.ConditionReady) {
				ready++
			}
		}
		if ready < users {
			return fmt.Sprintf("%d of %d have it", ready, users)
		}
		return ""
	})
	t.Logf("all have access %s after the first was created", time.Since(start).Round(time.Second))
	w.atRest()
	member, err := c.members.Client(c.ctx, "demo-0")
	c.must(err)
	entries := func() uint64 { // each request about users goes through raft
		status, err := member.Status(c.ctx, member.Endpoints()[0])
		c.must(err)
		return status.RaftIndex
	}
	rested, before := time.Now(), entries()
	<-time.After(rest)
	if asked := entries() - before; asked > 10 {
		t.Errorf("at rest etcd's log grew by %d entries", asked)
	}
	requests, err := w.Requests(framework.OperatorUser, rested)
	w.must(err)
	for _, r := range requests {
		if r.Namespace == w.namespace && !r.Lease() {
			t.Errorf("at rest the operator asked for %s", r)
		}
	}
}

// A rotation names the users whose Secrets it waits for, and continues once they are written.
func TestCARotation_NamesUserWhoseSecretIsTaken(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, permits(w.namespace), withTLS(clientGrace(0))))
	w.createUser("dns", c)
	c.ready()
	w.userIs("dns", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	w.kubectl("delete", "secret", "dns-etcd")
	w.kubectl("wait", "--for=create", "secret/dns-etcd", "--timeout="+settle.String()) // the status may be from before
	w.userIs("dns", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	w.kubectl("patch", "secret", "dns-etcd", "--type=merge", "-p", `{"metadata": {"ownerReferences": null, "labels": null}}`)
	w.userIs("dns", metav1.ConditionFalse, v1alpha1.ReasonOwnershipConflict)
	old := c.credentials()
	c.edit(withTLS(caRotation("once")))
	c.pending("have not been updated yet: " + w.namespace + "/dns")
	held := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, "UsersHoldRotation").Status.Waits[0]
	if !strings.Contains(held.Message, w.namespace+"/dns") {
		t.Errorf("the status does not name the user: %s", held.Message)
	}
	w.kubectl("delete", "secret", "dns-etcd")
	w.userIs("dns", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.rotated(old)
}
