//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/framework/source"
	"github.com/quorate/quorate/test/verdict"
)

const (
	sourceImage = member.DefaultImageRepository + ":v" + releases.Etcd36
	// sessionTTL is the default of etcd's sessions, which locks and elections use.
	sessionTTL = time.Minute
	// safeTTL is above the default maxPause, so it gets no ShortLease warning. Next to other tests, taking over three
	// members can take a minute, and a holder that reaches no member for its TTL gives up the lease.
	safeTTL = 2 * time.Minute
)

// oldEtcd is an etcd that Quorate does not manage, with a writer, a watcher and a lease holder.
type oldEtcd struct {
	*world
	source  *source.Source
	clients *source.Clients
	before  source.State
}

// bitnami starts a StatefulSet modeled on Bitnami's chart, and its clients.
func (w *world) bitnami(image string, replicas int, leaseTTL time.Duration) *oldEtcd {
	w.t.Helper()
	w.localOnly()
	ctx, cancel := w.within(settle)
	defer cancel()
	s, err := source.Bitnami(ctx, w.Environment, w.namespace, image, replicas)
	w.must(err)
	return w.inUse(s, leaseTTL)
}

func (w *world) inUse(s *source.Source, leaseTTL time.Duration) *oldEtcd {
	w.t.Helper()
	clients, err := s.StartClients(w.ctx, leaseTTL)
	w.must(err)
	w.t.Cleanup(clients.Close)
	o := &oldEtcd{world: w, source: s, clients: clients}
	o.before = o.stateAt(s.Endpoint)
	return o
}

func (o *oldEtcd) stateAt(endpoint string) (state source.State) {
	o.t.Helper()
	o.eventually("asking "+endpoint, settle, func(ctx context.Context) string {
		var err error
		state, err = o.source.State(ctx, endpoint)
		return errorText(err)
	})
	return state
}

// adopting is the spec that takes over the StatefulSet.
func (o *oldEtcd) adopting(s *v1alpha1.EtcdClusterSpec) {
	s.Adopt = &v1alpha1.AdoptSpec{
		Endpoints:    []string{o.source.Endpoint},
		ClientSecret: &v1alpha1.AdoptSecret{Name: source.Name, PasswordKey: new("etcd-root-password")},
	}
	s.TLS = &v1alpha1.TLSSpec{PlainClients: new(true)}
	s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{source.Name}}
	s.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled)}
}

func takeOver(id string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.TakeOver = &id }
}

func maxPause(d time.Duration) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Adopt.MaxPause = &metav1.Duration{Duration: d} }
}

// imported applies what `kubectl quorate import` prints.
func (o *oldEtcd) imported(plugin string) *cluster {
	o.t.Helper()
	c := &cluster{world: o.world, key: types.NamespacedName{Namespace: o.namespace, Name: "demo"}}
	c.members = o.Members(c.key)
	o.t.Cleanup(c.members.Close)
	manifest, err := o.source.Import(o.ctx, plugin, c.key.Name)
	o.must(err)
	o.t.Logf("kubectl quorate import:\n%s", manifest)
	return c
}

// asksFor waits until ActionRequired has the reason, and returns its message.
func (c *cluster) asksFor(reason string) string {
	c.t.Helper()
	obj := c.condition(v1alpha1.ConditionActionRequired, metav1.ConditionTrue, reason)
	message := meta.FindStatusCondition(obj.Status.Conditions, v1alpha1.ConditionActionRequired).Message
	c.t.Logf("%s: %s", reason, message)
	return message
}

// tried waits for the trial copy, which must describe the source and leave it alone.
func (o *oldEtcd) tried(c *cluster) {
	o.t.Helper()
	c.asksFor(v1alpha1.ReasonTakeOverReady)
	trial := c.get().Status.TakeOver
	if trial == nil || strings.TrimLeft(trial.SourceID, "0") != o.before.ID() || trial.SourceVersion == nil ||
		trial.Size == nil || trial.ExpectedPause == nil || trial.ShortestLease == nil || trial.NextCommand == nil {
		o.t.Fatalf("status.takeOver is %s, want the ID %s, a version, size, pause, lease and command", asJSON(trial), o.before.ID())
	}
	o.isNotFenced()
}

func asJSON(v any) string {
	text, _ := json.Marshal(v) // plain data
	return string(text)
}

// isNotFenced checks that the Service leads to the source, and that the source accepts writes.
func (o *oldEtcd) isNotFenced() {
	o.t.Helper()
	if now := o.stateAt(o.source.Endpoint); now.ClusterID != o.before.ClusterID || len(now.Alarms) > 0 {
		verdict.Broken(o.t, "the Service leads to cluster %s with the alarms %v, want %s without any", now.ID(), now.Alarms, o.before.ID())
	}
	ctx, cancel := o.within(settle)
	defer cancel()
	o.must(o.clients.Writing(ctx))
}

// adopt runs `kubectl quorate adopt`.
func (o *oldEtcd) adopt(plugin string, c *cluster, flags ...string) {
	o.t.Helper()
	ctx, cancel := o.within(2 * settle)
	defer cancel()
	output, err := o.source.Adopt(ctx, plugin, c.key.Name, flags...)
	o.must(err)
	o.t.Logf("kubectl quorate adopt:\n%s", output)
}

// leadServiceTo replaces the selector of the source's Service.
func (o *oldEtcd) leadServiceTo(selector map[string]string) {
	o.t.Helper()
	o.kubectl("patch", "service", source.Name, "--type=json",
		fmt.Sprintf(`--patch=[{"op":"replace","path":"/spec/selector","value":%s}]`, asJSON(selector)))
}

// takenOverBy checks that the old Service name leads to the Ready cluster, and that the clients lost nothing.
func (o *oldEtcd) takenOverBy(c *cluster) {
	o.t.Helper()
	obj := c.ready()
	if now := o.stateAt(o.source.Endpoint); now.ClusterID == o.before.ClusterID || len(now.Alarms) > 0 ||
		now.ID() != strings.TrimLeft(*obj.Status.ClusterID, "0") {
		o.broken("the Service leads to cluster %s with the alarms %v, want %s without any", now.ID(), now.Alarms, *obj.Status.ClusterID)
	}
	if why := takeOverResult(obj, v1alpha1.TakeOverSwitched); why != "" {
		o.t.Error(why)
	}
	o.clientsLostNothing()
}

func takeOverResult(obj *v1alpha1.EtcdCluster, want v1alpha1.TakeOverResult) string {
	if s := obj.Status.TakeOver; s == nil || s.Result == nil || *s.Result != want {
		return fmt.Sprintf("status.takeOver is %s, want the result %s: %s", asJSON(s), want, framework.ShortStatus(obj))
	}
	return ""
}

func (o *oldEtcd) clientsLostNothing() source.Report {
	o.t.Helper()
	ctx, cancel := o.within(settle)
	defer cancel()
	report, err := o.clients.Finish(ctx)
	o.must(err)
	o.t.Log(report)
	if err := report.Err(); err != nil {
		o.broken("%v", err)
	}
	return report
}

// keysAt says which cluster responds to a new connection, and lists its keys, except for those of source.Clients.
func keysAt(ctx context.Context, s *source.Source, endpoint string) (text string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	err = s.AsRoot(ctx, endpoint, func(ctx context.Context, etcd *clientv3.Client) error {
		answer, err := etcd.Get(ctx, "a", clientv3.WithFromKey())
		if err != nil {
			return err
		}
		text = fmt.Sprintf("cluster %x has:", answer.Header.ClusterId)
		for _, kv := range answer.Kvs {
			text += " " + string(kv.Key)
		}
		return nil
	})
	return text, err
}
