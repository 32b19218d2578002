package sim

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
)

// calmRounds defines the lag that the invariants allow. A calm is reached when, since the last edit of a spec, the
// controllers have run this many times in a row undisturbed (world.undisturbed). Enabling authentication takes that
// long: create the users, enable it, report it, and add the remaining users.
const calmRounds = 4

// permitted is a set of probes: reading and writing each of probedKeys, and administering etcd. The invariants use
// them instead of package rights, so that they do not share its mistakes.
type permitted uint

const (
	administer permitted = 1 << 6
	everything           = administer<<1 - 1
)

func probedKeys() []string { return []string{"/a/key", "/a/x/key", "/b/key"} }

// on returns the permissions that an access to some keys includes.
func on(includes func(key string) bool, access v1alpha1.KeyAccess) (p permitted) {
	bits := map[v1alpha1.KeyAccess]permitted{
		v1alpha1.AccessRead: 1, v1alpha1.AccessWrite: 2, v1alpha1.AccessReadWrite: 3,
	}
	for i, key := range probedKeys() {
		if includes(key) {
			p |= bits[access] << (2 * i)
		}
	}
	return p
}

func onPrefix(prefix v1alpha1.KeyPrefix, access v1alpha1.KeyAccess) permitted {
	return on(func(key string) bool { return strings.HasPrefix(key, string(prefix)) }, access)
}

func (p permitted) String() string {
	var list []string
	for i, key := range probedKeys() {
		for j, verb := range []string{"read ", "write "} {
			if p&(1<<(2*i+j)) != 0 {
				list = append(list, verb+key)
			}
		}
	}
	if p&administer != 0 {
		list = append(list, "administer")
	}
	return "[" + strings.Join(list, ", ") + "]"
}

func requested(u *v1alpha1.EtcdUser) (p permitted) {
	if u.Spec.AllRights != nil {
		return everything
	}
	for _, asked := range u.Spec.Permissions {
		p |= onPrefix(asked.Prefix, asked.Access)
	}
	return p
}

// granted returns what both specs grant to each etcd user.
func (w *world) granted() map[string]permitted {
	spec, all := w.cluster().Spec.Access, map[string]permitted{}
	if spec.ClientSecret == nil {
		all[permissions.Client] = everything
	}
	for _, u := range view[*v1alpha1.EtcdUser](w.store) {
		all[permissions.Name(u)] = requested(u) & allowedIn(spec, u.Namespace)
	}
	return all
}

// allowedIn returns the most that spec.access allows the users of a namespace.
func allowedIn(spec *v1alpha1.AccessSpec, namespace string) (allowed permitted) {
	for _, entry := range spec.Users {
		if entry.Namespaces[0] != namespace {
			continue
		}
		if entry.AllRights != nil {
			allowed = everything
		}
		for _, prefix := range entry.Prefixes {
			allowed |= onPrefix(prefix, v1alpha1.AccessReadWrite)
		}
	}
	return allowed
}

// enforced returns what etcd lets a user do.
func enforced(s *permissions.Store, name string) (p permitted) {
	if !s.Enabled || slices.Contains(s.Users[name], permissions.Root) {
		return everything
	}
	for _, role := range s.Users[name] {
		for _, r := range s.Roles[role] {
			p |= on(func(key string) bool { return r.Key <= key && key < r.End }, r.Access)
		}
	}
	return p
}

// credential is a certificate that was once in a Secret. Its holder keeps it forever.
type credential struct {
	name string
	leaf leaf
	// allowed is the most that it may open.
	allowed permitted
}

// application is a program that uses the Secret of an EtcdUser, and reloads it at once.
type application struct {
	leaf  leaf
	trust string
	// relies is what it had at a calm, and both specs have granted ever since.
	relies permitted
}

// checkTenants checks both invariants. It runs after every action, tick, reconcile and change to etcd's users.
func (w *world) checkTenants() {
	t := w.tenants
	if t == nil {
		return
	}
	w.noteRestoredUsers()
	if t.cluster != w.formed {
		t.cluster, t.calm, t.restored = w.formed, 0, true
	}
	granted, calm := w.granted(), t.calm >= calmRounds
	if calm {
		clear(t.recent)
		t.restored = false
	}
	for name, p := range granted {
		t.recent[name] |= p
	}
	members := w.runningMembers()
	w.noteCredential(permissions.Client, w.user.secret())
	for _, u := range view[*v1alpha1.EtcdUser](w.store) {
		if app := w.applicationOf(u); app != nil {
			w.checkNothingIsLost(u, app, granted[permissions.Name(u)], members)
		}
	}
	for _, c := range t.credentials {
		w.checkNothingExtra(c, granted[c.name], members)
	}
}

func leafOf(s *corev1.Secret) leaf {
	return leaf{string(s.Data[corev1.TLSCertKey]), string(s.Data[corev1.TLSPrivateKeyKey])}
}

func (w *world) noteCredential(name string, s *corev1.Secret) {
	t := w.tenants
	if s != nil && !slices.ContainsFunc(t.credentials, func(c *credential) bool { return c.leaf == leafOf(s) }) {
		c := &credential{name: name, leaf: leafOf(s), allowed: t.recent[name]}
		if name == permissions.Client { // it exists before authentication does
			c.allowed = everything
		}
		t.credentials = append(t.credentials, c)
	}
}

// applicationOf reloads the user's application. It is nil until the user has a Secret.
func (w *world) applicationOf(u *v1alpha1.EtcdUser) *application {
	t := w.tenants
	s, exists := get[*corev1.Secret](w.store, u.Namespace, u.Name+"-etcd")
	if !exists || s.OwnerReferences[0].UID != u.UID {
		return t.apps[u.UID]
	}
	if t.apps[u.UID] == nil {
		t.apps[u.UID] = &application{}
		if w.firstVersion == bypassable && t.recent[permissions.Name(u)] != everything {
			w.fail("the restricted user %s gets its first certificate on etcd %s", permissions.Name(u), bypassable)
		}
	}
	w.noteCredential(permissions.Name(u), s)
	app := t.apps[u.UID]
	app.leaf, app.trust = leafOf(s), string(s.Data["ca.crt"])
	return app
}

// bypassable is a release in which a restricted user can become root.
const bypassable = "3.5.35"

// checkNothingExtra checks that a credential opens only what the specs have permitted at some time since the last calm.
// A calm counts only if authentication is enabled or asked for, because nothing else can restrict a certificate.
func (w *world) checkNothingExtra(c *credential, granted permitted, members []running) {
	s := w.tenants.users(w.formed)
	if w.tenants.calm >= calmRounds && (s.Enabled || permissions.WantsAuthentication(w.cluster())) {
		c.allowed = 0
	}
	c.allowed |= granted
	if extra := enforced(s, c.name) &^ c.allowed; extra != 0 && w.admitted(c.leaf, members) > 0 {
		w.fail("a certificate of %s can %v, which the specs do not permit", c.name, extra)
	}
}

// admitted counts the members that accept a client certificate.
func (w *world) admitted(l leaf, members []running) (n int) {
	for _, m := range members {
		if w.verifier.judge(m.c.clientTrust, l, w.now).problem == "" {
			n++
		}
	}
	return n
}

// checkNothingIsLost checks that an application keeps, on every member, each permission that it had at a calm and that
// both specs have granted ever since. There are two exceptions. Restored data has no users until the next calm. And a
// CA rotation leaves a restricted user behind while the spec does not ask for authentication. At a calm, etcd must
// also allow all that the specs grant.
func (w *world) checkNothingIsLost(u *v1alpha1.EtcdUser, app *application, granted permitted, members []running) {
	t, name := w.tenants, permissions.Name(u)
	has := enforced(t.users(w.formed), name)
	if missing := granted &^ has; missing != 0 && t.calm >= calmRounds && u.Status.Issuer != nil {
		w.fail("at a calm, etcd does not let %s %v, which both specs grant", name, missing)
	}
	for _, m := range members {
		if w.verifier.judge(app.trust, m.c.serverLeaf(), w.now).problem != "" {
			has = 0
		}
	}
	if w.admitted(app.leaf, members) < len(members) {
		has = 0
	}
	if t.calm >= calmRounds && u.Status.Issuer != nil && w.upToDate(app) {
		app.relies |= has
	}
	app.relies &= granted
	if app.relies != 0 && granted != everything && !permissions.WantsAuthentication(w.cluster()) && w.rotating() {
		app.relies = 0
	}
	if lost := app.relies &^ has; lost != 0 && !t.restored && len(members) > 0 {
		w.fail("the application of %s can no longer %v, which both specs still grant", name, lost)
	}
}

// upToDate reports whether the application has the same CAs and issuer as the cluster's client Secret.
func (w *world) upToDate(app *application) bool {
	s := w.user.secret()
	if s == nil {
		return false
	}
	trust := string(s.Data["ca.crt"])
	return w.verifier.bundle(trust).Hash() == w.verifier.bundle(app.trust).Hash() &&
		w.verifier.issuer(trust, app.leaf.cert).Equal(w.verifier.issuer(trust, leafOf(s).cert))
}

// rotating reports whether a rotation of the CAs is asked for or under way.
func (w *world) rotating() bool { return w.rotations > 0 && w.unsettled() != "" }

// checkTenantsAtRest checks that everyone has exactly what the specs grant, and that the status lists the exceptions.
func (w *world) checkTenantsAtRest() {
	c, s, granted, members := w.cluster(), w.tenants.users(w.formed), w.granted(), w.runningMembers()
	status := ptr.Deref(c.Status.Users, v1alpha1.UsersStatus{})
	w.checkAuthenticationAtRest()
	bypass := w.firstVersion == bypassable
	warned := bypass
	for name := range s.Users { // the default release does not enforce prefixes
		warned = warned || w.firstVersion == "" && enforced(s, name) != 0 && enforced(s, name) != everything
	}
	w.checkWarned(warned && s.Enabled)
	for _, u := range view[*v1alpha1.EtcdUser](w.store) {
		name, app := permissions.Name(u), w.tenants.apps[u.UID]
		want := granted[name]
		if want != everything && (!s.Enabled || bypass && app == nil) {
			want = 0
		}
		if want != 0 && (app == nil || w.admitted(app.leaf, members) < len(members) || enforced(s, name) != want) {
			w.fail("%s has no working certificate, or can %v instead of %v", name, enforced(s, name), want)
		}
		if want != requested(u) && !lists(status.Refused, name) {
			w.fail("%s gets less than it requests, but the status has %+v", name, status)
		}
	}
	w.checkWithdrawnAreListed(status.Withdrawn, granted)
	w.checkWatchesAreNamed()
}

func (w *world) checkAuthenticationAtRest() {
	c, s := w.cluster(), w.tenants.users(w.formed)
	staysOn := s.Enabled && permissions.AcceptsAuthentication(c)
	if (s.Enabled != permissions.WantsAuthentication(c) && !staysOn) || s.Enabled != permissions.HasAuthentication(c) {
		w.fail("authentication is enabled: %t, unlike in the spec or the status", s.Enabled)
	}
}

func (w *world) checkWithdrawnAreListed(withdrawn []v1alpha1.UserNotice, granted map[string]permitted) {
	s := w.tenants.users(w.formed)
	for _, c := range w.tenants.credentials {
		if enforced(s, c.name) != granted[c.name] && !s.Enabled && w.admitted(c.leaf, w.runningMembers()) > 0 &&
			!lists(withdrawn, c.name) {
			w.fail("%s is withdrawn and still has access, but the status lists %+v", c.name, withdrawn)
		}
	}
}

func lists(notices []v1alpha1.UserNotice, name string) bool {
	return slices.ContainsFunc(notices, func(n v1alpha1.UserNotice) bool {
		return strings.Replace(n.Name, "/", ".", 1) == name
	})
}

// loseUserRecord deletes the Secret in which the operator records its users. Without authentication that would also
// lose the list of withdrawn users, which nothing can rebuild.
func (w *world) loseUserRecord() {
	if c := w.cluster(); w.tenants.calm >= calmRounds && permissions.WantsAuthentication(c) &&
		permissions.HasAuthentication(c) {
		w.tenants.calm, w.tenants.watches.open = 0, nil // an operator that restarts now forgets them
		w.tenants.watches.lostRecords++
		deleteNamed(w, "Secret", jobs.RootUserName(clusterName))
	}
}

// checkWarned checks that action is required only for a weak release, or for a kept volume.
func (w *world) checkWarned(weakRelease bool) {
	c := w.cluster()
	kept := slices.ContainsFunc(c.Status.Waits, func(w v1alpha1.Wait) bool { return w.Reason == "WritesOnKeptVolume" })
	if meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionActionRequired) != (weakRelease || kept) {
		w.fail("ActionRequired is wrong for etcd %q: %s", w.firstVersion, describeStatus(c))
	}
}
