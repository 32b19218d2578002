package sim

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/test/advice"
)

func withEntry(s *v1alpha1.EtcdClusterSpec) {
	s.Access = &v1alpha1.AccessSpec{Users: []v1alpha1.UserAccess{{Namespaces: []string{"web"}, AllRights: new(true)}}}
}

// hasAuthentication waits until the cluster is Ready. etcd and the status must then agree.
func (w *advised) hasAuthentication(want bool) {
	w.t.Helper()
	w.steps(10)
	w.rest()
	if c := w.cluster(); w.tenants.users(w.formed).Enabled != want || permissions.HasAuthentication(c) != want ||
		meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionActionRequired) {
		w.t.Fatalf("want authentication %t, got %t and:\n%s", want, w.tenants.users(w.formed).Enabled, describeStatus(c))
	}
}

// renews checks that the tenant web/app is Ready, and gets a new certificate on request.
func (w *advised) renews() {
	w.t.Helper()
	certificate := func() leaf {
		s, _ := get[*corev1.Secret](w.store, "web", "app-etcd")
		return leafOf(s)
	}
	before := certificate()
	w.wait(time.Minute)
	w.annotate(v1alpha1.AnnotationRenewCertificates, w.now.Format(time.RFC3339))
	w.await("a new certificate", func() bool { return certificate() != before })
	if u, _ := get[*v1alpha1.EtcdUser](w.store, "web", "app"); !meta.IsStatusConditionTrue(u.Status.Conditions, v1alpha1.ConditionReady) {
		w.t.Errorf("the tenant is not Ready: %v", u.Status.Conditions)
	}
}

// restoresWithAuthentication runs a restore, and reports whether its data starts with authentication.
func (w *advised) restoresWithAuthentication() (with bool) {
	w.t.Helper()
	w.await("a restore", func() bool {
		return slices.ContainsFunc(view[*corev1.Pod](w.store), func(pod *corev1.Pod) bool {
			with = slices.Contains(pod.Spec.Containers[0].Command, "--authentication")
			return isRestorer(pod) && !readsMinor(pod)
		})
	})
	return with
}

func TestRestore_UserNotReadyBeforeEtcdHasIt(t *testing.T) {
	for name, restarts := range map[string]bool{"with one operator": false, "with a new operator at every step": true} {
		t.Run(name, func(t *testing.T) {
			w := watching(t, 1)
			former, sawRestoredData := w.formed, false
			w.askRestore(1, withConsent)
			w.await("the user in the restored cluster", func() bool {
				u, _ := get[*v1alpha1.EtcdUser](w.store, "web", "app")
				ready := meta.IsStatusConditionTrue(u.Status.Conditions, v1alpha1.ConditionReady)
				serves := w.formed != former && w.truth().quorate
				known := serves && !w.tenants.users(w.formed).Lacks("web.app")
				if serves && ready && !known {
					t.Fatalf("the user is Ready, but etcd lacks it:\n%s", describeStatus(w.cluster()))
				}
				sawRestoredData = sawRestoredData || (serves && !known)
				// An operator that is killed after each reconcile never reports the stop, so the restarts begin after that.
				if restarts && !known && (serves || w.conditionReason(v1alpha1.ConditionAvailable) == v1alpha1.ReasonRestoring) {
					w.restart(0)
				}
				return serves && ready
			})
			if !sawRestoredData {
				t.Error("the restored cluster never lacked the user")
			}
		})
	}
}

func TestDefaultAuthentication_NewCluster(t *testing.T) {
	start := func(t *testing.T) *advised {
		w := emptyWorld(t, 3)
		w.tenants = newTenants()
		w.apply(1, managedTLS, release("3.7.3"), withEntry)
		w.restart(0)
		return w
	}
	t.Run("is not Ready without it", func(t *testing.T) {
		w := start(t)
		if w.await("Ready", w.isReady); !w.tenants.users(w.formed).Enabled {
			t.Error("the cluster is Ready without authentication")
		}
	})
	t.Run("restores its backup with it", func(t *testing.T) {
		w := start(t)
		w.restores.fromBirth = true
		if w.askRestore(1, noConsent); !w.restoresWithAuthentication() {
			t.Error("the data starts without authentication")
		}
		w.hasAuthentication(true)
	})
}

func TestDefaultAuthentication_ReachesRunningCluster(t *testing.T) {
	t.Run("that has withdrawn a user, without a restart", func(t *testing.T) {
		w := atRestWith(t, 3, managedTLS, release("3.7.3"))
		w.admitTenants()
		w.setAuthentication(false)
		w.applyUser("web", nil)
		w.applyUser("shop", nil)
		w.steps(8)
		w.deleteUser("shop")
		w.hasAuthentication(false)
		w.unsetAuthentication()
		w.hasAuthentication(true)
		w.restartsNothing(longestDelay + time.Minute)
	})
	t.Run("once it has left a release that refuses tenants", func(t *testing.T) {
		w := atRestWith(t, 1, managedTLS, release(bypassable))
		w.admitTenants()
		w.hasAuthentication(false)
		w.edit(release("3.5.37"))
		w.hasAuthentication(true)
	})
}

func TestDefaultAuthentication_StaysOn(t *testing.T) {
	t.Run("after the last entry is removed, until the CAs are rotated", func(t *testing.T) {
		w := watching(t, 1)
		w.allow("web")
		w.allow("shop")
		w.hasAuthentication(true)
		w.askForRotation()
		w.await("the end of the rotation", func() bool { return w.unsettled() == "" })
		w.hasAuthentication(false)
	})
	t.Run("despite an exception", func(t *testing.T) {
		w := watching(t, 1)
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.PlainClients = new(true) })
		w.await("the refusal", func() bool { return w.asked() == v1alpha1.ReasonAuthChangeRefused })
		w.renews()
		w.setAuthentication(true)
		w.hasAuthentication(true)
	})
	t.Run("for a user without a common name", func(t *testing.T) {
		w := withUsers(t, true, release("3.7.3"))
		w.unsetAuthentication()
		w.addUserWithoutCommonName()
		w.hasAuthentication(true)
	})
	for name, entries := range map[string]specEdit{
		"in a resumed cluster without a record":            withEntry,
		"in a resumed cluster without a record or entries": func(s *v1alpha1.EtcdClusterSpec) { s.Access = &v1alpha1.AccessSpec{} },
	} {
		t.Run(name, func(t *testing.T) {
			w := watching(t, 1)
			w.deleteUser("web")
			w.deleteUser("shop")
			w.steps(6)
			w.deleteCluster(orphan)
			deleteNamed(w.world, "Secret", jobs.RootUserName(clusterName))
			w.now = w.now.Add(time.Minute)
			w.apply(1, managedTLS, release("3.7.3"), entries)
			w.restart(0)
			w.hasAuthentication(true)
			w.setAuthentication(false)
			w.await("the refusal", func() bool { return w.asked() == v1alpha1.ReasonAuthChangeRefused })
		})
	}
}

func TestDefaultAuthentication_RestoreNextToFormerTenantsCA(t *testing.T) {
	restoreNextToFormerTenantsCA(t)
}

func TestDefaultAuthentication_RestoreWithoutRootUserSecret(t *testing.T) {
	restoreNextToFormerTenantsCA(t, clusterName+"-root-user")
}

func restoreNextToFormerTenantsCA(t *testing.T, lostSecrets ...string) {
	t.Helper()
	w := watching(t, 1)
	w.deleteUser("web")
	w.deleteUser("shop")
	w.steps(6)
	former := w.cluster().Status.ClusterID
	w.deleteCluster(background)
	w.discard()
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		deleteNamed(w.world, "PersistentVolumeClaim", pvc.Name)
	}
	for _, name := range lostSecrets {
		deleteNamed(w.world, "Secret", name)
	}
	w.now = w.now.Add(time.Minute)
	w.apply(1, managedTLS, release("3.7.3"))
	w.setAuthentication(false)
	w.askRestore(1, noConsent)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.Restore.Replaces, s.Restore.LeasedKeys = former, new(v1alpha1.LeasedKeysDrop)
	})
	w.restart(0)
	w.await("the restored cluster", func() bool { return w.formed != 0 })
	if !w.tenants.users(w.formed).Enabled {
		t.Error("the data starts without authentication")
	}
	w.await("the refusal", func() bool { return w.asked() == v1alpha1.ReasonAuthChangeRefused })
}

func (w *advised) addUserWithoutCommonName() {
	w.applyUser("web", nil)
	u, _ := get[*v1alpha1.EtcdUser](w.store, "web", "app")
	u.Spec.Password, u.Spec.Certificate = &v1alpha1.UserPassword{}, &v1alpha1.UserCertificate{WithCommonName: new(false)}
	must(w.store.update(u, false))
}

func TestAdvice_AuthDefaultHeld(t *testing.T) {
	held := func(t *testing.T, cause func(*advised)) *advised {
		w := withUsers(t, false, release("3.7.3"))
		cause(w)
		w.unsetAuthentication()
		w.steps(10)
		w.restart(0)
		if w.steps(10); !w.isReady() || !w.hasWait(reasons.AuthDefaultHeld) || permissions.HasAuthentication(w.cluster()) {
			t.Fatalf("want Ready and a notice:\n%s", describeStatus(w.cluster()))
		}
		return w
	}
	t.Run("by a user without a common name, also in a restore", func(t *testing.T) {
		w := held(t, (*advised).addUserWithoutCommonName)
		if w.askRestore(1, withConsent); w.restoresWithAuthentication() {
			t.Error("the restore turns authentication on")
		}
		w.hasAuthentication(false)
		w.follow(advice.Follows(t, reasons.AuthDefaultHeld.Action), func(string) { w.setAuthentication(true) })
		w.hasAuthentication(true)
	})
	t.Run("until an hour after that user is deleted", func(t *testing.T) {
		w := held(t, (*advised).addUserWithoutCommonName)
		w.deleteUser("web")
		w.wait(30 * time.Minute)
		w.restart(0)
		w.wait(25 * time.Minute)
		w.hasAuthentication(false)
		w.wait(6 * time.Minute)
		w.hasAuthentication(true)
	})
	t.Run("until a pause ends", func(t *testing.T) {
		w := held(t, func(w *advised) { w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }) })
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
		w.hasAuthentication(true)
	})
	t.Run("by authentication that was enabled by hand", func(t *testing.T) {
		w := held(t, func(w *advised) {
			users, root := w.tenants.users(w.formed), []string{permissions.Root}
			users.Users[permissions.Root], users.Users[permissions.Client], users.Enabled = root, root, true
		})
		w.follow(advice.Follows(t, reasons.AuthDefaultHeld.Action), func(string) { w.setAuthentication(false) })
		if users := w.tenants.users(w.formed); !users.Enabled || len(users.Roles) > 0 {
			t.Errorf("the operator has changed etcd's users: %+v", users)
		}
	})
}
