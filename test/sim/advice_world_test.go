package sim

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/advice"
)

// advised is a world in which a test causes one problem, and then does only what the status says.
type advised struct {
	*world

	t *testing.T
	// platform runs after every tick, for what only one test needs to model.
	platform func()
	// subject is the object whose status is followed.
	subject func() runtime.Object
}

type specEdit = func(*v1alpha1.EtcdClusterSpec)

// defaultClass is the StorageClass that exists, and that the specs of these tests name.
const defaultClass = "standard"

// emptyWorld has no cluster yet. The test runs in parallel, and fails if an invariant breaks.
func emptyWorld(t *testing.T, nodes int) *advised {
	t.Helper()
	t.Parallel()
	w := &advised{world: newWorld(nodes), t: t, platform: func() {}}
	w.subject = func() runtime.Object { return w.cluster() }
	w.tls = plainText()
	w.addClass(defaultClass)
	t.Cleanup(func() {
		w.endOperations()
		if w.failed() {
			t.Errorf("an invariant is broken: %s", w.failures[0])
		}
		if t.Failed() {
			t.Log("the end of the trace:\n" + strings.Join(w.trace[max(0, len(w.trace)-25):], "\n"))
		}
	})
	return w
}

// atRestWith has a Ready cluster with data, in plain text unless an edit says otherwise, and five nodes.
func atRestWith(t *testing.T, replicas int32, edits ...specEdit) *advised {
	t.Helper()
	w := emptyWorld(t, 5)
	w.apply(replicas, edits...)
	w.rest()
	return w
}

// apply creates the EtcdCluster.
func (w *advised) apply(replicas int32, edits ...specEdit) {
	create(w.world, replicas, false, append([]specEdit{inClass(defaultClass)}, edits...)...)
}

func (w *advised) addClass(name string) {
	must(w.store.create(&storagev1.StorageClass{Name: name}))
}

// rest waits until the cluster is Ready, and writes to it.
func (w *advised) rest() {
	w.t.Helper()
	w.await("Ready", func() bool {
		c := w.cluster()
		ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
		return ready != nil && ready.Status == metav1.ConditionTrue && ready.ObservedGeneration == c.Generation
	})
	w.steps(2)
}

// runUntil lets the operator work until done is true, or for two hours. Time passes faster while the operator is idle,
// and the longer it takes.
func (w *advised) runUntil(done func() bool) bool {
	defer func() { w.pace = tickLength }()
	for n, end := 0, w.now.Add(2*time.Hour); w.now.Before(end) && !w.failed(); n++ {
		writes := w.writes
		if w.step(0); w.writes != writes {
			w.pace = max(tickLength, time.Duration(n-20)*time.Second/2)
		} else {
			w.pace *= 2
		}
		if w.pace = min(w.pace, time.Minute); w.slow != nil {
			w.pace = min(w.pace, 15*time.Second) // the operator would ask for a reconcile even sooner
		}
		if w.platform(); done() {
			return true
		}
	}
	return false
}

func (w *advised) await(what string, done func() bool) {
	w.t.Helper()
	if !w.runUntil(done) {
		w.t.Fatalf("not reached: %s\n%s", what, describeStatus(w.cluster()))
	}
}

// wait lets the operator work for that long.
func (w *advised) wait(d time.Duration) {
	defer func() { w.pace = tickLength }()
	w.pace = min(d, 20*time.Second)
	for range d / w.pace {
		w.step(0)
		w.platform()
	}
}

// follow waits until the status asks for the action, and checks that the problem does not end by itself. It then calls
// fix with the advice, and waits for the recovery. Any further proofs are for other parts of the same advice.
func (w *advised) follow(proof *advice.Proof, fix func(text string), parts ...*advice.Proof) {
	w.t.Helper()
	text := w.asks(proof)
	for _, part := range parts {
		w.asks(part)
	}
	if w.wait(time.Minute); proof.IsResolved(w.subject()) {
		w.t.Fatalf("the problem ended without the action: %s", text)
	}
	w.log("the user follows the advice: %s", text)
	fix(text)
	w.recovers(append(parts, proof)...)
}

// asks waits until the status asks for the action, and returns the advice.
func (w *advised) asks(proof *advice.Proof) string {
	w.t.Helper()
	w.runUntil(func() bool { return proof.IsAsked(w.subject()) })
	return proof.Asked(w.subject())
}

// recovers waits until the cluster has recovered from the problems that the proofs are about.
func (w *advised) recovers(proofs ...*advice.Proof) {
	w.t.Helper()
	for _, proof := range proofs {
		w.runUntil(func() bool { return proof.IsResolved(w.subject()) })
		proof.Resolved(w.subject())
	}
}

// tolerate drops the failures of an invariant that the test itself breaks.
func (w *advised) tolerate(words string) {
	w.always(func() {
		w.failures = slices.DeleteFunc(w.failures, func(failure string) bool { return strings.Contains(failure, words) })
	})
}

// always adds to what happens after every tick.
func (w *advised) always(do func()) {
	before := w.platform
	w.platform = func() { before(); do() }
}

// modify edits an object as a user would.
func modify[T client.Object](w *advised, name string, edit func(T)) {
	w.t.Helper()
	obj := existing[T](w, name)
	edit(obj)
	w.store.put(obj)
}

// putBack recreates an object that was deleted or changed.
func (w *advised) putBack(obj client.Object) { w.store.put(clone(obj)) }

func (w *advised) deletePods(names ...string) {
	for _, name := range names {
		deleteNamed(w.world, "Pod", name)
	}
}

// named returns the name or value that follows these words in the advice.
func (w *advised) named(text, words string) string {
	w.t.Helper()
	found := regexp.MustCompile(`(?i)` + words + `([\w.-]*\w)`).FindStringSubmatch(text)
	if found == nil {
		w.t.Fatalf("nothing follows %q in the advice: %s", words, text)
	}
	return found[1]
}

// replaceAs runs the command in the advice that requests a replacement.
func (w *advised) replaceAs(text string) {
	w.t.Helper()
	w.annotate(v1alpha1.AnnotationReplaceMember, w.named(text, v1alpha1.AnnotationReplaceMember+"="))
}

// replace is kubectl quorate replace.
func (w *advised) replace(name string) {
	w.t.Helper()
	id := w.memberID(name)
	w.annotate(v1alpha1.AnnotationReplaceMember, id)
	w.await(name+" is replaced", func() bool {
		t := w.truth()
		voters, healthy := standing(t.members)
		_, surge := get[*corev1.Pod](w.store, namespace, "demo-"+map[int]string{1: "1", 3: "3"}[voters])
		return !surge && voters == int(*w.cluster().Spec.Replicas) && healthy == voters && w.memberID(name) != id
	})
}

func (w *advised) memberID(name string) string {
	for _, m := range w.cluster().Status.Members {
		if m.Name == name {
			return *m.ID
		}
	}
	return ""
}

func (w *advised) pod(name string) *corev1.Pod { return existing[*corev1.Pod](w, name) }

// existing returns an object of the cluster's namespace that must exist.
func existing[T client.Object](w *advised, name string) T {
	w.t.Helper()
	obj, exists := get[T](w.store, namespace, name)
	if !exists {
		w.t.Fatalf("there is no %s %s", kindOf(obj), name)
	}
	return obj
}

func (w *advised) edit(edits ...specEdit) {
	w.editSpec("for the test", func(s *v1alpha1.EtcdClusterSpec) {
		for _, edit := range edits {
			edit(s)
		}
	})
}

// editing is a fix that edits the spec.
func (w *advised) editing(edits ...specEdit) func(string) {
	return func(string) { w.edit(edits...) }
}

func inClass(name string) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = &name }
}

func inMemory(s *v1alpha1.EtcdClusterSpec) {
	s.Storage = v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}}
}

func managedTLS(s *v1alpha1.EtcdClusterSpec) {
	s.TLS = &v1alpha1.TLSSpec{ClientGrace: &metav1.Duration{}}
}

func manualRepair(s *v1alpha1.EtcdClusterSpec) {
	s.Repair = &v1alpha1.RepairSpec{Mode: new(v1alpha1.RepairManual)}
}

func release(version string) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Version = &version }
}

func sized(size string) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Size = new(resource.MustParse(size)) }
}

func inPod(edit func(*v1alpha1.PodSpec)) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		if s.PodTemplate == nil {
			s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{}}
		}
		edit(s.PodTemplate.Spec)
	}
}

func inEtcd(edit func(*v1alpha1.EtcdOptions)) specEdit {
	return func(s *v1alpha1.EtcdClusterSpec) {
		if s.Etcd == nil {
			s.Etcd = &v1alpha1.EtcdOptions{}
		}
		edit(s.Etcd)
	}
}
