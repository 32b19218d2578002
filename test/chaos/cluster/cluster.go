// Package cluster watches one EtcdCluster from the outside: its objects, its members' responses, and the logs. It
// caches the last known state, so that clients keep running while the API server is down.
package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/framework"
)

const (
	// Name of the EtcdCluster. Each scenario has its own namespace.
	Name = "demo"

	lookEvery  = 500 * time.Millisecond
	apiTimeout = 3 * time.Second
	// leaseAge is the age of a Lease whose operator has missed two renewals.
	leaseAge = 5 * time.Second
)

// Cluster is safe for concurrent use.
type Cluster struct {
	*framework.Environment
	Namespace string
	Epoch     time.Time

	objects atomic.Pointer[Objects]
	mu      sync.Mutex
	looks   []history.Look
	acts    []history.Act
	crashes []history.Act
	// voters are by the UID of the Pod.
	voters map[string]raftVoters
}

// Objects are what the API server last said. Nobody may change them.
type Objects struct {
	Cluster v1alpha1.EtcdCluster
	// Pods of members, by name.
	Pods corev1.PodList
	// Source has the Pods of the etcd that the cluster takes over, if any.
	Source corev1.PodList
	// OperatorNode is the node of the leading operator; empty while there is none.
	OperatorNode string
	secrets      corev1.SecretList
	lease        coordinationv1.Lease
}

// New starts the clock of a scenario.
func New(env *framework.Environment, namespace string) *Cluster {
	c := &Cluster{Environment: env, Namespace: namespace, Epoch: time.Now(), looks: []history.Look{{}}}
	c.voters = map[string]raftVoters{}
	c.objects.Store(&Objects{})
	return c
}

// Follow looks at the cluster until the context ends, and copies the logs of its Pods and of the operator to dir.
func (c *Cluster) Follow(ctx context.Context, dir string) error {
	probes := c.NewPool()
	defer probes.Close()
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { wait.UntilWithContext(ctx, c.readObjects, lookEvery) })
	running.Go(func() {
		wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) { c.look(ctx, probes) }, lookEvery)
	})
	return c.followLogs(ctx, dir)
}

func (c *Cluster) readObjects(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	o, here := &Objects{}, client.InNamespace(c.Namespace)
	err := errors.Join(
		client.IgnoreNotFound(c.Client.Get(ctx, c.Key(Name), &o.Cluster)),
		c.Client.List(ctx, &o.Source, here, client.MatchingLabels{"app": Source}),
		c.Client.List(ctx, &o.Pods, here, client.MatchingLabels(metadata.Selector(Name))),
		c.Client.List(ctx, &o.secrets, here),
		client.IgnoreNotFound(c.Client.Get(ctx,
			client.ObjectKey{Namespace: framework.OperatorNamespace, Name: metadata.OperatorLease}, &o.lease)),
	)
	operators, errOperators := c.OperatorPods(ctx) // a container's last exit stays in its status for a later read
	if leader := framework.LeaseHolder(&o.lease, operators); leader != nil {
		o.OperatorNode = leader.Spec.NodeName
	}
	if err == nil && errOperators == nil {
		c.objects.Store(o)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, crash := range framework.Crashes(operators) {
		c.noteCrash(c.Now(), crash)
	}
}

// noteCrash records a crash once. The caller holds the lock.
func (c *Cluster) noteCrash(at time.Duration, what string) {
	if !slices.ContainsFunc(c.crashes, func(known history.Act) bool { return known.What == what }) {
		c.crashes = append(c.crashes, history.Act{At: max(0, at), What: what})
	}
}

// Crashes are the panics and crashes of the operator so far.
func (c *Cluster) Crashes() []history.Act {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clip(c.crashes)
}

// Key names an object in the cluster's namespace.
func (c *Cluster) Key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: c.Namespace, Name: name}
}

// Now is the time since the scenario began.
func (c *Cluster) Now() time.Duration { return time.Since(c.Epoch) }

// Objects are the newest that could be read.
func (c *Cluster) Objects() *Objects { return c.objects.Load() }

// Pod is the Pod of a member, or nil.
func (o *Objects) Pod(member string) *corev1.Pod {
	if i := slices.IndexFunc(o.Pods.Items, func(p corev1.Pod) bool { return p.Name == member }); i >= 0 {
		return &o.Pods.Items[i]
	}
	return nil
}

// Looks are all looks so far.
func (c *Cluster) Looks() []history.Look {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clip(c.looks)
}

// Look is the newest look.
func (c *Cluster) Look() history.Look {
	looks := c.Looks()
	return looks[len(looks)-1]
}

// Acts are the steps that operators have logged so far.
func (c *Cluster) Acts() []history.Act {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clip(c.acts)
}
