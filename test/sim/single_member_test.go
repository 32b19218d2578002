package sim

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// readyBehind names the ready Pods that the Service leads to.
func (w *advised) readyBehind(service string) (names []string) {
	for _, pod := range w.podsWithoutHelpers() {
		if podReady(pod) && pod.DeletionTimestamp == nil && w.selects(service, pod) {
			names = append(names, pod.Name)
		}
	}
	return names
}

// keepsFirstEndpoint fails the test whenever the endpoints change, or demo-0 serves less than the client Service.
func (w *advised) keepsFirstEndpoint() {
	before := w.cluster().Status
	w.always(func() {
		now := w.cluster().Status
		if !slices.Equal(now.Endpoints, before.Endpoints) || !slices.Equal(now.HTTPEndpoints, before.HTTPEndpoints) {
			w.fail("the endpoints are %v and %v", now.Endpoints, now.HTTPEndpoints)
		}
		if serving := w.readyBehind(metadata.ClientServiceName(clusterName)); len(serving) > 0 && len(w.readyBehind("demo-0")) == 0 {
			w.fail("the Service demo-0 leads nowhere, although %v serves", serving)
		}
	})
}

// standsInForGood relocates the single member where its successor gets no node.
func (w *advised) standsInForGood() {
	w.cannotSchedule("1 node(s) didn't match pod anti-affinity rules", func(p *corev1.Pod) bool { return p.Name == "demo-0" })
	w.annotate(v1alpha1.AnnotationReplaceMember, w.memberID("demo-0"))
	w.await("only the extra member serves", func() bool { return slices.Equal(w.readyBehind("demo-0"), []string{"demo-1"}) })
	w.wait(5 * time.Minute)
}

func TestSingleMember_EndpointServesDuringRelocation(t *testing.T) {
	withHTTPPort := inEtcd(func(e *v1alpha1.EtcdOptions) { e.HTTPPort = new(int32(2382)) })
	for name, edit := range map[string]specEdit{"on a volume": withHTTPPort, "ephemeral": inMemory} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 1, edit)
			w.keepsFirstEndpoint()
			w.replace("demo-0")
			w.rest()
			if existing[*corev1.Service](w, "demo-0").Spec.Selector[metadata.LabelMember] != "demo-0" {
				t.Error("the Service still selects every member")
			}
		})
	}
	t.Run("without room for the successor", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.keepsFirstEndpoint()
		w.standsInForGood()
		w.clearObstacles("")
		w.rest()
	})
	t.Run("with a scale-up meanwhile", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.standsInForGood()
		scale(w.world, 3)
		w.wait(time.Minute)
		if got := w.readyBehind("demo-0"); len(got) == 0 {
			t.Error("the Service demo-0 leads nowhere")
		}
		w.clearObstacles("")
		w.rest()
		if got := w.readyBehind("demo-0"); !slices.Equal(got, []string{"demo-0"}) {
			t.Errorf("with three members, the Service demo-0 leads to %v", got)
		}
	})
}

func TestSingleMember_EndpointIsNotSharedDuringScaleDown(t *testing.T) {
	w := atRestWith(t, 3)
	w.always(func() {
		if got := w.readyBehind("demo-0"); !slices.Equal(got, []string{"demo-0"}) {
			w.fail("the Service demo-0 leads to %v", got)
		}
	})
	scale(w.world, 1)
	w.rest()
}

func TestSingleMember_DoNotDisrupt(t *testing.T) {
	given := func(value string) specEdit {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate = &v1alpha1.PodTemplate{Metadata: &v1alpha1.PodMetadata{
				Annotations: map[string]string{member.AnnotationDoNotDisrupt: value},
			}}
		}
	}
	annotate := func(edit func(map[string]string)) func(*advised) {
		return func(w *advised) { modify(w, "demo-0", func(p *corev1.Pod) { edit(p.Annotations) }) }
	}
	for name, row := range map[string]struct {
		edits []specEdit
		// then happens to the cluster of three.
		then             func(*advised)
		ofOne, ofSeveral string
	}{
		"ephemeral":                              {edits: []specEdit{inMemory}, ofOne: "true"},
		"on a local volume":                      {ofOne: "true"},
		"on a network disk":                      {then: func(w *advised) { w.kube.enterCloud(cloud{}, true) }},
		"the user says false for a local volume": {edits: []specEdit{given("false")}, ofOne: "false", ofSeveral: "false"},
		"the user says false":                    {edits: []specEdit{inMemory, given("false")}, ofOne: "false", ofSeveral: "false"},
		"the user says true":                     {edits: []specEdit{inMemory, given("true")}, ofOne: "true", ofSeveral: "true"},
		"someone else has set it": {
			edits: []specEdit{inMemory}, ofOne: "true", ofSeveral: "true",
			then: annotate(func(a map[string]string) { a[member.AnnotationDoNotDisrupt] = "true" }),
		},
		"a Pod of an earlier release": {
			edits: []specEdit{inMemory}, then: annotate(func(a map[string]string) { delete(a, metadata.AnnotationKeepsNode) }),
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := atRestWith(t, 3, row.edits...)
			if row.then != nil {
				row.then(w)
			}
			uid := w.pod("demo-0").UID
			for i, want := range []string{row.ofOne, row.ofSeveral} {
				scale(w.world, int32(1+2*i))
				w.rest()
				if p := w.pod("demo-0"); p.Annotations[member.AnnotationDoNotDisrupt] != want || p.UID != uid {
					t.Errorf("with %d members, the Pod %s has the annotations %v, want %s with %q", 1+2*i, p.UID, p.Annotations, uid, want)
				} else if record := p.Annotations[metadata.AnnotationKeepsNode]; row.ofOne == "" && record != "" {
					t.Errorf("the Pod has the record %q, for which an earlier release would keep its node", record)
				}
			}
		})
	}
	t.Run("a running Pod of an earlier release on a local volume", func(t *testing.T) {
		w := atRestWith(t, 1)
		uid := w.pod("demo-0").UID
		annotate(func(a map[string]string) {
			delete(a, metadata.AnnotationKeepsNode)
			delete(a, member.AnnotationDoNotDisrupt)
		})(w)
		w.wait(time.Minute)
		if p := w.pod("demo-0"); p.Annotations[member.AnnotationDoNotDisrupt] != "true" || p.UID != uid {
			t.Errorf("the Pod %s has the annotations %v, want %s with do-not-disrupt", p.UID, p.Annotations, uid)
		}
	})
	t.Run("the user overrides it later, and reverts that", func(t *testing.T) {
		w := atRestWith(t, 1, inMemory)
		for _, step := range []struct {
			edit specEdit
			want string
		}{{inMemory, "true"}, {given("false"), "false"}, {func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate = nil }, "true"}} {
			w.edit(step.edit)
			w.rest()
			if got := w.pod("demo-0").Annotations[member.AnnotationDoNotDisrupt]; got != step.want {
				t.Errorf("the annotation is %q, want %q", got, step.want)
			}
		}
	})
}
