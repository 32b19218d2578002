package access

import (
	"maps"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Adding hundreds of users takes many batches, and so does a restore, which starts without any. This file says which
// EtcdUsers etcd has in the meantime.

// grantsAfterBatch returns the grants once a part of the decision is applied. A user with unapplied changes keeps its
// earlier grant, if it has one.
func (o observation) grantsAfterBatch(
	d decision, earlier map[types.NamespacedName]Grant,
) map[types.NamespacedName]Grant {
	waiting := map[string]bool{}
	for _, change := range o.unapplied {
		waiting[change.Subject()] = true
	}
	grants := o.grants(d)
	for key, g := range grants {
		if !waiting[etcdName(key.String())] && !waiting[g.UserName] {
			continue
		}
		delete(grants, key)
		if g, found := earlier[key]; found {
			grants[key] = g
		}
	}
	return grants
}

// absentUsers returns the permitted EtcdUsers that etcd would deny because it does not have them. While etcd's users
// are unknown, the earlier answer stays.
// Invariant: after a restore or recovery, an EtcdUser is not Ready before etcd has it.
func (o observation) absentUsers(earlier map[types.NamespacedName]bool) map[types.NamespacedName]bool {
	replaced := o.dataIsReplaced()
	switch {
	case !o.managesEtcdUsers():
		return nil
	case o.store == nil && !replaced:
		return earlier
	}
	absent := map[types.NamespacedName]bool{}
	for i := range o.users {
		u := &o.users[i]
		isLacking := replaced || (o.store.Enabled && o.store.Lacks(permissions.Name(u)))
		if isLacking && o.wantedEtcdUser(u).HasPermissions() {
			absent[types.NamespacedName{Namespace: u.Namespace, Name: u.Name}] = true
		}
	}
	return absent
}

// dataIsReplaced reports whether a restore or recovery is replacing etcd's data, or has done so since its users were
// last read. A restarted operator has read none, and so relies on the status.
func (o observation) dataIsReplaced() bool {
	s := o.cluster.Status
	available := ptr.Deref(meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionAvailable), metav1.Condition{})
	recovering := s.QuorumLoss != nil && ptr.Deref(s.QuorumLoss.Recovering, false)
	if available.Reason == v1alpha1.ReasonRestoring || recovering {
		return true
	}
	return o.store != nil && metadata.FormatID(o.store.ClusterID) != ptr.Deref(s.ClusterID, "")
}

// withoutUsers returns a copy of the grants, because other controllers read the ledger's.
func withoutUsers(
	grants map[types.NamespacedName]Grant, users map[types.NamespacedName]bool,
) map[types.NamespacedName]Grant {
	grants = maps.Clone(grants)
	maps.DeleteFunc(grants, func(key types.NamespacedName, _ Grant) bool { return users[key] })
	return grants
}
