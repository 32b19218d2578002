package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers/access"
	"github.com/quorate/quorate/controllers/etcduser"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdmodel"
)

// tenants is etcd's authentication, and everyone who has a certificate. It is nil in schedules without EtcdUsers.
type tenants struct {
	// stores are etcd's users, by cluster ID. A change is committed on all members at once.
	stores map[uint64]*permissions.Store
	// restorers are the Pods whose database is in stores.
	restorers map[types.UID]bool
	// stuck are the EtcdUsers, by etcd name, whose Secrets the operator does not get to write.
	stuck map[string]bool
	// calm counts the undisturbed rounds since the last edit; see calmRounds. cluster is the ID that the count is for.
	calm    int
	cluster uint64
	// restored reports whether restored data has replaced the cluster since the last calm.
	restored bool
	// recent is what the specs have permitted at any time since the last calm, by etcd name.
	recent      map[string]permitted
	credentials []*credential
	apps        map[types.UID]*application
	watches     watches
}

func newTenants() *tenants {
	return &tenants{
		stores: map[uint64]*permissions.Store{}, restorers: map[types.UID]bool{}, stuck: map[string]bool{},
		recent: map[string]permitted{}, apps: map[types.UID]*application{},
	}
}

// users returns the users of an etcd cluster.
func (t *tenants) users(cluster uint64) *permissions.Store {
	if t.stores[cluster] == nil {
		t.stores[cluster] = &permissions.Store{
			ClusterID: cluster, Users: map[string][]string{}, Roles: map[string][]permissions.Range{},
		}
	}
	return t.stores[cluster]
}

// addUserControllers gives a new operator process its controllers for users, wired as in production. The Secrets of
// EtcdUsers are read without a cache.
func (w *world) addUserControllers(op *operator) {
	c, live, ledger := op.reconciler.Client, op.reconciler.Observer.Live, &access.Ledger{}
	op.secrets = &etcduser.Reconciler{
		Client: c, Secrets: reader(w.store.objects), Live: live, Ledger: ledger, Now: op.reconciler.Observer.Now,
		APITime: op.reconciler.Observer.APITime, Events: op.reconciler.Events,
	}
	op.access = &access.Reconciler{
		Client: c, Live: live, Ledger: ledger, WakeCluster: func(string) {},
		Now: op.reconciler.Observer.Now, Events: op.reconciler.Events,
		WakeUser: func(context.Context, client.ObjectKey) {},
		Dial:     func(t etcd.Target) (access.Etcd, error) { return authClient{w, op, t}, nil },
	}
	op.reconciler.Observer.Authentication = ledger.Authentication
	op.reconciler.Observer.Users = func(ctx context.Context, obj *v1alpha1.EtcdCluster) ([]state.User, error) {
		return etcduser.Of(ctx, c, obj)
	}
}

// reconcileTenants runs the controllers for users, after the one for the cluster.
func (w *world) reconcileTenants(i int) {
	undisturbed := w.undisturbed(w.operators[i])
	w.reconcileAccess(i)
	w.reconcileSecrets(i)
	if w.tenants.calm++; !undisturbed {
		w.tenants.calm = 0
	}
}

func (w *world) reconcileAccess(i int) {
	w.runBeside(i, objectKey(clusterName), w.operators[i].access.Reconcile)
}

func (w *world) reconcileSecrets(i int) {
	for _, u := range view[*v1alpha1.EtcdUser](w.store) {
		if !w.tenants.stuck[permissions.Name(u)] {
			w.runBeside(i, client.ObjectKeyFromObject(u), w.operators[i].secrets.Reconcile)
		}
	}
}

// runBeside runs a controller for users. Unlike the cluster's, it does not wait for the cache to show its writes.
func (w *world) runBeside(i int, key client.ObjectKey, do reconcile.Func) {
	op := w.operators[i]
	own := op.own
	op.own = map[ref]written{}
	w.runController(i, key, do)
	op.own = own
	w.checkTenants()
}

// undisturbed reports whether nothing keeps the operator from updating etcd's users: its cache shows the specs, no
// fault is due, and the cluster serves and is not paused.
func (w *world) undisturbed(op *operator) bool {
	c := w.cluster()
	cached, _ := op.cache.view[refOf(c)].(*v1alpha1.EtcdCluster)
	return cached != nil && cached.Generation == c.Generation && !ptr.Deref(c.Spec.Paused, false) &&
		op.cache.seen["EtcdUser"] == len(w.store.history["EtcdUser"]) && op.freshFor(w.store) && len(w.faults) == 0 &&
		meta.IsStatusConditionTrue(cached.Status.Conditions, v1alpha1.ConditionAvailable) &&
		ptr.Deref(cached.Status.ClusterID, "") == metadata.FormatID(w.formed) && w.truth().quorate
}

// freshFor reports whether the cache has all changes from before this second.
func (op *operator) freshFor(s *store) bool {
	for kind, history := range s.history {
		if seen := op.cache.seen[kind]; seen < len(history) && history[seen].at.Before(s.now()) {
			return false
		}
	}
	return true
}

// noteRestoredUsers gives the database of a finished restore the users that its Pod's flags ask for, as package salvage
// does.
func (w *world) noteRestoredUsers() {
	for _, pod := range view[*corev1.Pod](w.store) {
		if !hasRestored(pod) || w.tenants.restorers[pod.UID] {
			continue
		}
		w.tenants.restorers[pod.UID] = true
		pvc, _ := get[*corev1.PersistentVolumeClaim](w.store, pod.Namespace, pvcsOf(pod)[0])
		cluster := w.kube.disks[pvc.Spec.VolumeName].dir.ClusterID()
		delete(w.tenants.stores, cluster)
		s := w.tenants.users(cluster)
		s.Enabled = slices.Contains(pod.Spec.Containers[0].Command, "--authentication")
		for _, name := range []string{permissions.Root, permissions.Client} {
			if s.Enabled && (name == permissions.Root || option(pod, "--client-has-all-rights=") == "true") {
				s.Users[name], s.Roles[permissions.RolePrefix+name] = []string{permissions.RolePrefix + name, permissions.Root}, nil
			}
		}
	}
}

// authClient is etcd's auth API on one member.
type authClient struct {
	world  *world
	op     *operator
	target etcd.Target
}

// users fails unless the member can be reached and has a quorum.
func (a authClient) users(ctx context.Context) (*permissions.Store, error) {
	member, err := a.op.reconciler.Etcd.Client(a.target)
	if err != nil {
		return nil, err
	}
	if _, err := member.Members(ctx); err != nil {
		return nil, err
	}
	process, _ := a.world.etcd.State(a.target.PodUID)
	return a.world.tenants.users(process.ClusterID), nil
}

func (a authClient) Read(ctx context.Context, known *permissions.Store) (*permissions.Store, error) {
	s, err := a.users(ctx)
	if err != nil {
		return nil, err
	}
	if known != nil && known.ClusterID == s.ClusterID && known.Revision == s.Revision && known.Enabled == s.Enabled {
		return known, nil
	}
	read := *s
	read.Users, read.Roles = cloneLists(s.Users), cloneLists(s.Roles)
	return &read, nil
}

func cloneLists[T any](m map[string][]T) map[string][]T {
	copied := make(map[string][]T, len(m))
	for key, list := range m {
		copied[key] = slices.Clone(list)
	}
	return copied
}

func (a authClient) Do(ctx context.Context, change permissions.Change) error {
	w := a.world
	s, err := a.users(ctx)
	if err != nil {
		return err
	}
	outcome, refusal := w.faultAt(a.op, fmt.Sprint(usersCall, change.Kind, " ", change.User, change.Range.Key))
	if refusal != "" || outcome == etcdmodel.DropRequest {
		return errors.New("the request to etcd is lost")
	}
	if !accepts(s, change) {
		w.fail("etcd rejects the call %s", change)
		return errors.New("etcd rejects the call")
	}
	w.applyUserChange(s, change)
	w.writes++
	w.seen.steps["etcd: "+string(change.Kind)]++
	w.checkTenants()
	w.crashAfter(a.op)
	if outcome == etcdmodel.LoseReply {
		return errors.New("the reply from etcd is lost")
	}
	return nil
}

func (authClient) Close() {}

// usersCall is how faults name the calls to etcd's auth API.
const usersCall = "etcd users: "

// accepts reports whether etcd would apply the change (server/auth/store.go).
func accepts(s *permissions.Store, c permissions.Change) bool {
	_, user := s.Users[c.User]
	_, role := s.Roles[c.Role]
	switch c.Kind {
	case permissions.Enable:
		return slices.Contains(s.Users[permissions.Root], permissions.Root)
	case permissions.AddRole:
		return !role
	case permissions.AddUser:
		return !user
	case permissions.DeleteRole, permissions.GrantRange, permissions.RevokeRange:
		return role
	case permissions.DeleteUser:
		return user && (c.User != permissions.Root || !s.Enabled)
	case permissions.SetPassword, permissions.GrantRole, permissions.RevokeRole:
		return user
	default:
		return true
	}
}
