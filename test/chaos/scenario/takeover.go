package scenario

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/framework"
)

//go:embed source.yaml
var sourceManifest string

// Takeover takes over a hand-written etcd 3.5. The first attempt runs out of time, and the second succeeds. Clients and
// watches begin at the source, and all of it is one chapter, so no revision may be lost, repeated or skipped.
func Takeover(seed uint64) Plan {
	random := rand.New(rand.NewPCG(seed, 0))
	within := func(d time.Duration) time.Duration {
		return time.Duration(random.Int64N(int64(d))).Round(time.Second / 10)
	}
	operatorKilled := fault.Fault{Kind: fault.BetweenSteps, Length: busyFault}
	ready, copied := hasReason(v1alpha1.ReasonTakeOverReady), hasReason(v1alpha1.ReasonStopSource)
	return Plan{Name: fmt.Sprint("move-", seed), Seed: seed, Steps: []Step{
		{Name: "source", begin: (*scenario).createSource, meanwhile: (*scenario).useSource, early: true},
		beforeSwitch("trial", (*scenario).adopt, ready).with(fault.Fault{Kind: fault.TrialKilled}),
		beforeSwitch("time out", consent("10s"), (*scenario).canceled).fenced().with(
			operatorKilled, fault.Fault{Kind: fault.SourceKilled, Start: within(busyFault)}),
		beforeSwitch("trial again", edit(`{"adopt": {"takeOver": null}}`), ready).with(fault.Fault{Kind: fault.CopyDeleted}),
		beforeSwitch("fence", consent("10m"), copied).fenced().with(fault.Fault{Kind: fault.CopyKilled}),
		beforeSwitch("pause", nil, copied).fenced().with(fault.Fault{Kind: fault.SourceKilled}),
		Step{Name: "switch", begin: (*scenario).stopSource}.fenced().with(operatorKilled),
		serve().with(fault.Fault{Kind: fault.EtcdKilled, Target: fault.Leader, Start: within(4 * time.Second)}),
	}}
}

func beforeSwitch(name string, begin, done action) Step {
	return Step{Name: name, begin: begin, done: done, early: true}
}

// fenced marks a step in which the user has agreed to a pause of writes.
func (s Step) fenced() Step {
	s.stopsAll = true
	return s
}

func (s *scenario) createSource(ctx context.Context) error {
	manifest := strings.Replace(sourceManifest, "IMAGE", member.DefaultImageRepository+":v"+etcd35, 1)
	for document := range strings.SplitSeq(manifest, "\n---\n") {
		obj := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(document), &obj.Object); err != nil {
			return err
		}
		obj.SetNamespace(s.Namespace)
		err := s.Client.Create(ctx, obj, client.FieldValidation(metav1.FieldValidationStrict))
		if client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}
	return nil
}

// useSource starts the clients once all members of the source run, and respond at their names. They have looked each
// other up before those existed, DNS remembers that for 30 s, and a trial refuses a member that it cannot reach.
func (s *scenario) useSource(ctx context.Context) error {
	var source appsv1.StatefulSet
	if err := s.Client.Get(ctx, s.Key(cluster.Source), &source); err != nil {
		return err
	}
	if ready := source.Status.ReadyReplicas; ready < *source.Spec.Replicas {
		return fmt.Errorf("%d members of the source are ready", ready)
	}
	var nodes corev1.NodeList
	if err := s.Client.List(ctx, &nodes); err != nil {
		return err
	}
	for _, node := range nodes.Items { // each has its own DNS cache
		if err := s.reachSource(ctx, node.Name, &source); err != nil {
			return err
		}
	}
	return s.beginChapter(ctx)
}

// reachSource connects from the node to each member of the source, by its name.
func (s *scenario) reachSource(ctx context.Context, node string, source *appsv1.StatefulSet) error {
	network, err := s.NodeNetwork(ctx, node)
	if err != nil {
		return err
	}
	for i := range *source.Spec.Replicas {
		address := fmt.Sprintf("%s-%d.%s.%s.svc:2379", source.Name, i, source.Spec.ServiceName, s.Namespace)
		conn, err := network.Dial(ctx, address)
		if err != nil {
			return fmt.Errorf("member %d of the source, from %s: %w", i, node, err)
		}
		_ = conn.Close()
	}
	return nil
}

func (s *scenario) adopt(ctx context.Context) error {
	return s.create(ctx, &v1alpha1.EtcdCluster{}, fmt.Sprintf(`{"replicas": 3, "version": %q,
		"storage": {"size": "512Mi", "reclaimPolicy": "Delete"}, "adopt": {"endpoints": ["http://%s.%s.svc:2379"]}}`,
		etcd36, cluster.Source, s.Namespace))
}

// consent copies the source's ID from the status.
func consent(maxPause string) action {
	return func(s *scenario, ctx context.Context) error {
		status := s.Objects().Cluster.Status.TakeOver
		if status == nil {
			return errors.New("the status has no takeOver")
		}
		return edit(fmt.Sprintf(`{"adopt": {"takeOver": %q, "maxPause": %q}}`, status.SourceID, maxPause))(s, ctx)
	}
}

// hasReason waits until the status asks for an administrator with this reason.
func hasReason(reason string) action {
	return func(s *scenario, _ context.Context) error {
		c := &s.Objects().Cluster
		missing := framework.HasCondition(c, v1alpha1.ConditionActionRequired, metav1.ConditionTrue, reason)
		if missing != "" {
			return errors.New(missing)
		}
		return nil
	}
}

// canceled fails until the status says that the takeover was canceled, and the source confirms that its fence is gone.
func (s *scenario) canceled(ctx context.Context) error {
	if err := hasReason(v1alpha1.ReasonTakeOverCanceled)(s, ctx); err != nil {
		return err
	}
	alarms, err := s.pool.SourceAlarms(ctx)
	if err == nil && alarms > 0 {
		return errors.New("the takeover was canceled, but the source is still fenced")
	}
	return err
}

// stopSource scales it to zero. Its members get their full grace period, in which they still serve open connections.
func (s *scenario) stopSource(ctx context.Context) error {
	source := &appsv1.StatefulSet{Namespace: s.Namespace, Name: cluster.Source}
	return s.Client.Patch(ctx, source, client.RawPatch(types.MergePatchType, []byte(`{"spec": {"replicas": 0}}`)))
}
