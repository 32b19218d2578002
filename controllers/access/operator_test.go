package access

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/kubetest"
)

// operator runs the Reconciler for the cluster of a world. Unless dial is replaced, it is also that cluster's member,
// on a clock that only advances while etcd hashes a password.
type operator struct {
	*Reconciler

	t       *testing.T
	api     *kubetest.API
	cluster *v1alpha1.EtcdCluster
	users   []v1alpha1.EtcdUser
	dial    func(etcd.Target) (Etcd, error)

	store    *permissions.Store
	now      time.Time
	hashTime time.Duration
	hashes   int
	// afterChange is called after each change in etcd.
	afterChange func(permissions.Change)
}

func startOperator(t *testing.T, w *observation) *operator {
	t.Helper()
	o := &operator{
		t: t, cluster: w.cluster, users: w.users, store: w.store, now: time.Now().Truncate(time.Second),
		hashTime: 100 * time.Millisecond, afterChange: func(permissions.Change) {},
	}
	o.dial = func(etcd.Target) (Etcd, error) { return o, nil }
	o.cluster.Status.ClusterID = new(metadata.FormatID(o.store.ClusterID))
	o.setAvailable(metav1.ConditionTrue, v1alpha1.ReasonQuorate)
	tls := kubetest.NewTLS(t, o.cluster, o.now)
	start := state.Start{InitialCluster: "demo-0", Voter: true, Trust: tls.Trust().Name}
	pod := member.Pod(o.cluster, spectest.Bootstrapped(o.cluster, 0, "3.7.5"), start)
	pod.Status.PodIP = "127.0.0.1"
	o.api = kubetest.New(t, append(tls.Objects(), pod)...)
	o.restart()
	return o
}

// restart replaces the process. Its cache shows the cluster and the users as the test has them.
func (o *operator) restart() {
	cached := interceptor.NewClient(o.api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
			if cluster, is := obj.(*v1alpha1.EtcdCluster); is {
				o.cluster.DeepCopyInto(cluster)
				return nil
			}
			return c.Get(ctx, key, obj)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if users, is := list.(*v1alpha1.EtcdUserList); is {
				users.Items = append(users.Items, o.users...)
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	})
	o.Reconciler = &Reconciler{
		Client: cached, Live: cached, Ledger: &Ledger{}, Events: &events.FakeRecorder{}, Now: func() time.Time { return o.now },
		Dial:        func(t etcd.Target) (Etcd, error) { return o.dial(t) },
		WakeCluster: func(string) {}, WakeUser: func(context.Context, client.ObjectKey) {},
	}
}

func (o *operator) setAvailable(status metav1.ConditionStatus, reason string) {
	o.cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: status, Reason: reason}}
}

// reconcile runs once, and then writes the status as the cluster's controller would. It returns the requeue delay.
func (o *operator) reconcile() time.Duration {
	o.t.Helper()
	result, err := o.Reconcile(o.t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(o.cluster)})
	a := o.Ledger.Authentication(o.cluster)
	if err != nil || a.Failure != "" {
		o.t.Fatal(err, a.Failure)
	}
	if a.Enabled {
		o.cluster.Status.Authentication = new(v1alpha1.AuthenticationEnabled)
	}
	return result.RequeueAfter
}

// settle reconciles until no batch follows, and once more for the status.
func (o *operator) settle() time.Duration {
	o.t.Helper()
	for range 1000 {
		if o.reconcile() != next {
			return o.reconcile()
		}
	}
	panic("the users never come to rest")
}

func (o *operator) addTenants(count int) {
	for i := range count {
		o.users = append(o.users, user(fmt.Sprint("web.new-", i), v1alpha1.KeyPrefix(fmt.Sprintf("/web/%d/", i))))
	}
}

func (o *operator) Read(context.Context, *permissions.Store) (*permissions.Store, error) {
	read := *o.store
	read.Users, read.Roles = cloneLists(o.store.Users), cloneLists(o.store.Roles)
	return &read, nil
}

func cloneLists[T any](lists map[string][]T) map[string][]T {
	lists = maps.Clone(lists)
	for key, list := range lists {
		lists[key] = append([]T(nil), list...)
	}
	return lists
}

func (o *operator) Do(_ context.Context, change permissions.Change) error {
	if change.Kind == permissions.AddUser || change.Kind == permissions.SetPassword {
		o.hashes, o.now = o.hashes+1, o.now.Add(o.hashTime)
	}
	o.store.Apply(change)
	o.afterChange(change)
	return nil
}

func (*operator) Close() {}
