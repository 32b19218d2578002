package access

import (
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/kubetest"
)

// world is a cluster that asks for authentication, and has no user in etcd yet. It permits namespace web the prefix
// /web/, and namespace admin everything.
func world(users ...v1alpha1.EtcdUser) *observation {
	c := kubetest.Cluster(v1alpha1.TLSManaged)
	c.Spec.Access = &v1alpha1.AccessSpec{Authentication: new(v1alpha1.AuthenticationEnabled), Users: []v1alpha1.UserAccess{
		{Namespaces: []string{"web"}, Prefixes: []v1alpha1.KeyPrefix{"/web/"}},
		{Namespaces: []string{"admin"}, AllRights: new(true)},
	}}
	return &observation{
		cluster: c, users: users, record: jobs.RootUser{Password: "secret", Seed: "seed"},
		clientCA: state.CAState{Recorded: true, Signer: ca("first")}, trusted: []string{"first"},
		store: &permissions.Store{Users: map[string][]string{}, Roles: map[string][]permissions.Range{}},
	}
}

func ca(name string) state.CA { return state.CA{ID: name, Certificates: []string{name}} }

// user is NAMESPACE.NAME. Without a prefix it asks for full access.
func user(name string, prefixes ...v1alpha1.KeyPrefix) v1alpha1.EtcdUser {
	u := v1alpha1.EtcdUser{UID: types.UID(name)}
	u.Namespace, u.Name, _ = strings.Cut(name, ".")
	u.Spec.ClusterName, u.Spec.ClusterNamespace = "demo", new("shop")
	for _, prefix := range prefixes {
		u.Spec.Permissions = append(u.Spec.Permissions, v1alpha1.Permission{Prefix: prefix, Access: v1alpha1.AccessReadWrite})
	}
	if len(prefixes) == 0 {
		u.Spec.AllRights = new(true)
	}
	return u
}

// step applies at most this many changes of a decision.
func (o *observation) step(most int) decision {
	d := decideUserChanges(*o)
	if d.record != nil {
		o.secret = jobs.RootUserSecret(o.cluster, *d.record)
		o.record = jobs.ReadRootUser(o.secret)
	}
	for _, change := range d.changes[:min(most, len(d.changes))] {
		o.store.Apply(change)
	}
	if o.cluster.Status.Authentication = nil; o.store.Enabled && o.record.Managed {
		o.cluster.Status.Authentication = new(v1alpha1.AuthenticationEnabled)
	}
	return d
}

// settled is the decision that has nothing left to do.
func (o *observation) settled() decision {
	for range 5 {
		if d := o.step(1000); !d.more && len(d.changes) == 0 {
			return d
		}
	}
	panic("the users never come to rest")
}

// has returns the permissions of a user in etcd.
func (o *observation) has(name string) string {
	u := o.store.User(name)
	if u.All {
		return "all"
	}
	var keys []string
	for _, r := range u.Ranges {
		keys = append(keys, r.Key)
	}
	return strings.Join(keys, " ")
}
