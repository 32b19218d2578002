package access

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func withPassword(u v1alpha1.EtcdUser) v1alpha1.EtcdUser {
	u.Spec.Password = &v1alpha1.UserPassword{}
	return u
}

// The user is withdrawn while etcd hashes the 20th of 500 new passwords. It comes last in the list of EtcdUsers.
func TestBatch_WithdrawalDoesNotWaitForNewUsers(t *testing.T) {
	t.Parallel()
	const newUsers, mostHashes = 500, 12
	for name, withdraw := range map[string]func(o *operator, last int){
		"it is deleted":            func(o *operator, last int) { o.users = o.users[:last] },
		"it asks for a prefix":     func(o *operator, last int) { o.users[last] = user("admin.old", "/x/") },
		"its namespace is removed": func(o *operator, _ int) { o.cluster.Spec.Access.Users = o.cluster.Spec.Access.Users[:1] },
		"its password is rotated":  func(o *operator, last int) { o.users[last].Spec.Password = &v1alpha1.UserPassword{Rotation: new("1")} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := startOperator(t, world(withPassword(user("admin.old"))))
			o.settle()
			old, _ := o.Ledger.Grant(o.cluster, &o.users[0])
			o.addTenants(newUsers)
			slices.Reverse(o.users)
			o.hashes = 0
			withdrawnAt, waited := 0, 0
			o.afterChange = func(permissions.Change) {
				if o.hashes == 20 && withdrawnAt == 0 {
					withdrawnAt = o.hashes
					withdraw(o, newUsers)
				}
				if withdrawnAt > 0 && o.store.User("admin.old").All && o.store.HasPassword("admin.old", old.Password) {
					waited = o.hashes - withdrawnAt
				}
			}
			o.settle()
			if t.Logf("the user kept its access for %d hashes", waited); withdrawnAt == 0 || waited > mostHashes {
				t.Errorf("want at most %d", mostHashes)
			}
			if o.hashes > newUsers+1 || len(o.Ledger.ledgerEntry(o.cluster).grants) < newUsers {
				t.Errorf("etcd has hashed %d passwords for %d grants", o.hashes, len(o.Ledger.ledgerEntry(o.cluster).grants))
			}
		})
	}
}

func TestBatch_SlowMemberHashesEachPasswordOnce(t *testing.T) {
	t.Parallel()
	o := startOperator(t, world(withPassword(user("web.a", "/web/")), withPassword(user("admin.b"))))
	o.hashTime = 4 * time.Second
	if o.settle(); o.hashes != len(o.store.Users) || len(o.store.Users) != 4 {
		t.Errorf("etcd has hashed %d passwords for the users %v", o.hashes, o.store.Users)
	}
}

// countGrants checks that exactly the users that etcd can serve have a grant, and that those it lacks are absent.
func (o *operator) countGrants() (granted int) {
	o.t.Helper()
	for i := range o.users {
		u := &o.users[i]
		g, held := o.Ledger.Grant(o.cluster, u)
		known := slices.Contains(o.store.Users[permissions.Name(u)], permissions.RolePrefix+permissions.Name(u))
		if absent := o.Ledger.Absent(o.cluster, u); (g != nil) != known || absent == known || (absent && held == "") {
			o.t.Fatalf("%s: known to etcd: %t, absent: %t, grant: %v, held: %q", u.Name, known, absent, g, held)
		}
		if g != nil {
			granted++
		}
	}
	return granted
}

func TestRestore_NoGrantBeforeEtcdHasUser(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		reason              string
		recovering, restart bool
	}{
		"a restore":                             {reason: v1alpha1.ReasonRestoring},
		"a restore that a new operator finds":   {reason: v1alpha1.ReasonRestoring, restart: true},
		"a recovery that a new operator finds":  {reason: v1alpha1.ReasonQuorumLost, recovering: true, restart: true},
		"a cluster that has another ID already": {reason: v1alpha1.ReasonQuorumLost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := startOperator(t, world())
			o.addTenants(50)
			o.settle()
			restored := world()
			restored.settled()
			o.store, restored.store.ClusterID = restored.store, 2
			o.cluster.Status.ClusterID = new(metadata.FormatID(2))
			o.cluster.Status.QuorumLoss = &v1alpha1.QuorumLossStatus{Recovering: &tt.recovering}
			o.setAvailable(metav1.ConditionFalse, tt.reason)
			if tt.restart {
				o.restart()
			}
			o.reconcile()
			o.countGrants()

			o.cluster.Status.QuorumLoss = nil
			o.setAvailable(metav1.ConditionTrue, v1alpha1.ReasonQuorate)
			for granted := 0; o.reconcile() == next; {
				before := granted
				if granted = o.countGrants(); granted <= before {
					t.Fatalf("a batch leaves %d of %d grants", granted, before)
				}
				if a := o.Ledger.Authentication(o.cluster); a.ClusterID == *o.cluster.Status.ClusterID && !a.Outdated {
					t.Fatalf("the cluster may be Ready with %d users", granted)
				}
				if tt.restart {
					o.restart()
				}
			}
			if granted := o.countGrants(); granted != len(o.users) {
				t.Errorf("%d users have a grant", granted)
			}
		})
	}
}

func TestRestart_FindsNoUserAbsent(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*operator){
		"at rest":          func(*operator) {},
		"during a pause":   func(o *operator) { o.cluster.Spec.Paused = new(true) },
		"during an outage": func(o *operator) { o.setAvailable(metav1.ConditionFalse, v1alpha1.ReasonQuorumLost) },
		"during a batch":   func(o *operator) { o.addTenants(50) },
	} {
		o := startOperator(t, world(withPassword(user("web.a", "/web/"))))
		o.settle()
		change(o)
		o.reconcile()
		writes := len(o.api.Writes)
		o.restart()
		if o.reconcile(); o.Ledger.Absent(o.cluster, &o.users[0]) || len(o.api.Writes) > writes {
			t.Errorf("%s, the user is absent, or there are writes: %v", name, o.api.Writes[writes:])
		}
	}
}
