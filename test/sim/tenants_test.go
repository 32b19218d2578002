package sim

import (
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
)

// What the report counts.
const (
	userEdited   = "an EtcdUser is created, edited or deleted"
	accessEdited = "spec.access is edited"
)

// admitTenants allows all namespaces everything, and starts the controllers for users.
func (w *world) admitTenants() {
	w.tenants = newTenants()
	for _, ns := range tenantNamespaces() {
		w.allow(ns, v1alpha1.UserAccess{Namespaces: []string{ns}, AllRights: new(true)})
	}
}

// Restored data once kept an authentication that was just disabled, because the status still showed it.
func TestRestore_FollowsAuthChangeNotYetInStatus(t *testing.T) {
	t.Parallel()
	w := newWorld(4)
	defer w.endOperations()
	w.tls = &v1alpha1.TLSSpec{ClientGrace: &metav1.Duration{}}
	create(w, 1, false)
	w.admitTenants()
	w.setAuthentication(true)
	w.applyUser("web", nil)
	w.steps(20)
	w.askRestore(1, withConsent)
	w.switchDuringRestore()
	w.restart(0) // which delays the next status write
	if !w.converge() {
		t.Error(w.report())
	}
}

// tenantNamespaces each have at most one EtcdUser, named app.
func tenantNamespaces() []string { return []string{"web", "shop"} }

func drawNamespace(r *draws) string {
	return pick(r, "namespace", tenantNamespaces())
}

// drawPrefixes draws nested and separate prefixes. None stands for full access.
func drawPrefixes(r *draws) []v1alpha1.KeyPrefix {
	return pick(

		r, "prefixes", [][]v1alpha1.KeyPrefix{
			nil, {"/a/"}, {"/a/", "/a/x/"}, nil, {"/a/x/"}, {"/a/", "/b/"}, {"/b/"}, {"/"},
		})

}

func drawRequest(r *draws) (list []v1alpha1.Permission) {
	access := []v1alpha1.KeyAccess{v1alpha1.AccessReadWrite, v1alpha1.AccessRead, v1alpha1.AccessWrite}
	for _, prefix := range drawPrefixes(r) {
		list = append(list, v1alpha1.Permission{Prefix: prefix, Access: pick(r, "access", access)})
	}
	return list
}

// tenantActions edit EtcdUsers and spec.access during CA rotations, restores and operator crashes.
func tenantActions(w *world) []action {
	return slices.Concat(tenantEdits(w), tenantEvents(w), tenantFaults(w))
}

func tenantEdits(w *world) []action {
	return []action{
		{"a team applies its EtcdUser", 5, withTenants, func(r *draws) { w.applyUser(drawNamespace(r), drawRequest(r)) }},
		{"the owner allows a namespace other prefixes", 5, withTenants, func(r *draws) {
			entry := v1alpha1.UserAccess{Namespaces: []string{drawNamespace(r)}, Prefixes: drawPrefixes(r)}
			if entry.Prefixes == nil {
				entry.AllRights = new(true)
			}
			w.allow(entry.Namespaces[0], entry)
		}},
		{"the owner switches authentication", 5, withTenants, func(*draws) { w.setAuthentication(!permissions.WantsAuthentication(w.cluster())) }},
		{"the owner leaves authentication to the default", 3, withTenants, func(*draws) { w.unsetAuthentication() }},
		{"the owner removes a namespace", 5, withTenants, func(r *draws) { w.allow(drawNamespace(r)) }},
		{"a team deletes its EtcdUser", 5, withTenants, func(r *draws) { w.deleteUser(drawNamespace(r)) }},
		{"a team rotates its password", 5, withTenants, func(r *draws) {
			if u, exists := get[*v1alpha1.EtcdUser](w.store, drawNamespace(r), "app"); exists {
				u.Spec.Password = &v1alpha1.UserPassword{Rotation: new(w.newToken())}
				must(w.store.update(u, false))
				w.noteEdit(userEdited)
			}
		}},
		{"the owner restricts the client Secret", 5, withTenants, func(*draws) {
			if permissions.RequiresAuthentication(w.cluster()) {
				w.editAccess("NoRights", func(s *v1alpha1.AccessSpec) { s.ClientSecret = new(v1alpha1.ClientSecretNoRights) })
			}
		}},
	}
}

func tenantEvents(w *world) []action {
	revision := func(r *draws) int64 { return number[int64](r, "revision", 1, newestRevision) }
	return []action{
		{"the CAs are rotated", 3, withTenants, func(r *draws) {
			w.askForRotation()
			w.workFor(periodOf(r, w, func() int { return pick(r, reconcileCount, []int{40, 0, 10, 20}) }))
		}},
		{"a backup is restored", 3, withTenants | notTakingOver, func(r *draws) {
			w.askRestore(revision(r), withConsent)
			w.workFor(periodOf(r, w, func() int { return pick(r, reconcileCount, []int{25, 0, 5, 10}) }))
		}},
		{"authentication is switched while a restore gets its data", 3, withTenants | notTakingOver, func(r *draws) {
			w.askRestore(revision(r), withConsent)
			w.switchDuringRestore()
		}},
		{"the owner pauses or resumes the cluster", 3, withTenants, func(r *draws) { w.pause(pick(r, "paused", []bool{false, false, true})) }},
		{"the Secret of a user cannot be written, or can be again", 3, withTenants, func(r *draws) {
			name := drawNamespace(r) + ".app"
			w.tenants.stuck[name] = !w.tenants.stuck[name]
			w.log("the Secret of %s is stuck: %t", name, w.tenants.stuck[name])
		}},
		{"the record of users is deleted", 3, withTenants, func(*draws) { w.loseUserRecord() }},
	}
}

func tenantFaults(w *world) []action {
	return []action{
		{"a fault meets an edit of a user", 3, withTenants, func(r *draws) {
			w.faults = append(w.faults, drawFault(r, w, "", 5))
			w.applyUser(drawNamespace(r), drawRequest(r))
			w.steps(3)
			w.faults = nil
		}},
		{"the operator crashes while authentication is switched", 3, withTenants, func(r *draws) {
			w.faults = append(w.faults, aim(r, w, fault{crash: true, after: true}, 20))
			w.setAuthentication(!permissions.WantsAuthentication(w.cluster()))
			w.steps(4)
			w.faults = nil
		}},
		{"the controllers run in any order on a stale cache", 3, withTenants, func(r *draws) {
			w.tenants.calm = 0
			for range number(r, "controllers", 1, 6) {
				for _, kind := range []string{"EtcdUser", "EtcdCluster", "Secret", "Pod"} {
					advanceCache(r, w.operators[0].cache, kind, 2)
				}
				run := map[string]func(int){"access": w.reconcileAccess, "secrets": w.reconcileSecrets, "cluster": w.reconcileCluster}
				run[pick(r, "controller", []string{"access", "secrets", "cluster"})](0)
			}
		}},
	}
}

// noteEdit ends the calm.
func (w *world) noteEdit(kind string) {
	w.seen.faults[kind]++
	w.tenants.calm = 0
	w.checkTenants()
}

func (w *world) editAccess(what string, do func(*v1alpha1.AccessSpec)) {
	before := w.cluster().Generation
	w.editSpec(what, func(s *v1alpha1.EtcdClusterSpec) {
		if s.Access == nil {
			s.Access = &v1alpha1.AccessSpec{}
		}
		do(s.Access)
	})
	if w.cluster().Generation != before {
		w.noteEdit(accessEdited)
	}
}

// setAuthentication cannot enable it during a takeover: the model's source has none, so the operator would refuse.
func (w *world) setAuthentication(on bool) {
	on = on && !w.takingOver()
	w.editAccess(fmt.Sprint("authentication ", on), func(s *v1alpha1.AccessSpec) {
		s.Authentication, s.ClientSecret = new(v1alpha1.AuthenticationDisabled), nil
		if on {
			s.Authentication = new(v1alpha1.AuthenticationEnabled)
		}
	})
}

func (w *world) unsetAuthentication() {
	w.editAccess("authentication unset", func(s *v1alpha1.AccessSpec) { s.Authentication, s.ClientSecret = nil, nil })
}

// switchDuringRestore switches authentication once a restore has started to read its data. Meanwhile, the controller for
// the cluster is slow, and only gets to run once.
func (w *world) switchDuringRestore() {
	readsData := func(pod *corev1.Pod) bool { return isRestorer(pod) && !readsMinor(pod) }
	w.workUntil(func() bool { return slices.ContainsFunc(view[*corev1.Pod](w.store), readsData) })
	w.setAuthentication(!permissions.WantsAuthentication(w.cluster()))
	for round := range 6 {
		w.operators[0].cache.sync()
		if round == 4 {
			w.reconcileCluster(0)
		}
		w.reconcileAccess(0)
		w.reconcileSecrets(0)
		w.tick()
	}
}

// allow replaces the entries of a namespace in spec.access.users.
func (w *world) allow(ns string, entries ...v1alpha1.UserAccess) {
	what := "nothing for " + ns
	for _, entry := range entries {
		what = fmt.Sprintf("prefixes %v for %s", entry.Prefixes, ns)
	}
	w.editAccess(what, func(s *v1alpha1.AccessSpec) {
		s.Users = append(slices.DeleteFunc(s.Users, func(e v1alpha1.UserAccess) bool { return e.Namespaces[0] == ns }), entries...)
	})
}

// applyUser creates or edits the EtcdUser of a namespace. Without permissions it asks for full access.
func (w *world) applyUser(ns string, request []v1alpha1.Permission) {
	w.log("the EtcdUser in %s asks for %v", ns, request)
	u, exists := get[*v1alpha1.EtcdUser](w.store, ns, "app")
	if !exists {
		u = &v1alpha1.EtcdUser{Namespace: ns, Name: "app"}
		u.Spec.ClusterName, u.Spec.ClusterNamespace = clusterName, new(namespace)
	}
	if u.Spec.Permissions, u.Spec.AllRights = request, nil; request == nil {
		u.Spec.AllRights = new(true)
	}
	if exists {
		must(w.store.update(u, false))
	} else {
		must(w.store.create(u))
	}
	w.noteEdit(userEdited)
}

func (w *world) deleteUser(ns string) {
	if r := (ref{"EtcdUser", ns, "app"}); w.store.objects[r] != nil {
		w.log("the EtcdUser in %s is deleted", ns)
		must(w.store.remove(r, nil, false))
		w.noteEdit(userEdited)
	}
}

// helpTenants follows the status's advice for disabling authentication. It reports whether it did anything.
func (w *world) helpTenants(status string) bool {
	switch {
	case says(status, "would otherwise get full access"):
		granted := w.granted()
		for _, ns := range tenantNamespaces() {
			if granted[ns+".app"] != everything {
				w.deleteUser(ns)
			}
		}
		return true
	case says(status, "Rotate the CAs: set spec.tls.caRotation") && w.unsettled() == "":
		w.askForRotation()
		return true
	default:
		return false
	}
}
