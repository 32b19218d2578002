//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
	"github.com/quorate/quorate/test/manual"
)

// The user is that of etcd's gRPC proxy. The test restarts the operator, so it does not run in parallel.
func TestDefaultAuthentication_ReinstallLocksNoOneOut(t *testing.T) {
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(1, permits(w.namespace)))
	w.createUser("proxy", c, forGateway)
	c.ready()
	writes := func() {
		t.Helper()
		_, err := w.application("proxy", c).etcd().Put(w.ctx, "key", "value")
		w.must(err)
	}
	writes()

	w.kubectl("delete", "etcduser", "proxy", "--cascade=foreground")
	const applies = "The default applies from "
	notice := c.waitSays(applies)
	t.Log(notice)
	w.restartOperator()
	w.staysSo("after a restart of the operator", 10*time.Second, func(context.Context) string {
		if c.get().Status.Authentication != nil {
			return "authentication is on"
		}
		return ""
	})
	if again := c.waitSays(applies); again != notice {
		t.Errorf("the notice has changed to %v", again)
	}

	w.createUser("proxy", c, forGateway)
	c.waitSays(w.namespace + "/proxy")
	writes()
}

func TestDefaultAuthentication_RefusesGatewayUntilChosen(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1, permits(w.namespace)))
	c.ready()
	out, err := w.tryKubectl("patch", "etcdclusters.quorate.dev", "demo", "--type=merge", "-p",
		`{"spec": {"etcd": {"extraArgs": [{"name": "enable-grpc-gateway", "value": "true"}]}}}`)
	if t.Log(out, err); err == nil || !strings.Contains(out+err.Error(), "also set access.authentication") {
		t.Fatal("the edit is not refused")
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		gateway(s)
		authentication(v1alpha1.AuthenticationDisabled)(s)
	})
	if c.ready().Status.Authentication != nil {
		t.Error("authentication is still on")
	}
}

// The cluster is applied again without its spec.access, and the user approves without reading the plan.
func TestRecovery_PlanNamesMissingAccessSpec(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	volume := w.archiveVolume()
	c := w.create("demo", spec(1, reclaim(v1alpha1.ReclaimDelete), permits(w.namespace)))
	c.ready()
	kept := c.fill()
	w.archive("demo", volume, nil)
	w.archived("demo")
	c.loseWithArchive()
	c.createAgain(spec(1))
	w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
		Namespace: w.namespace, Name: "demo",
		Spec: v1alpha1.EtcdArchiveSpec{ClusterName: "demo", Destination: volume},
	}))
	loss := c.proposes("archive/demo")
	if !strings.Contains(loss.Plan[0], "Set spec.access before you approve") {
		t.Errorf("the plan is %q", loss.Plan)
	}

	c.consent(loss.ID)
	proof := advice.Follows(t, reasons.AskForAuthentication)
	_, command, _ := strings.Cut(proof.Asked(c.await("waiting for the advice", func(obj *v1alpha1.EtcdCluster) string {
		if !proof.IsAsked(obj) {
			return "the recovery has not failed"
		}
		return ""
	})), "or run: ")
	c.runBlock(manual.Block{Page: "the status", Text: command})
	recovered := c.ready()
	proof.Resolved(recovered)
	if c.holds(kept); recovered.Status.Authentication == nil {
		t.Error("authentication is off")
	}
}
