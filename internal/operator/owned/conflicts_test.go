package owned

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// contest is a Service that someone else changes, too.
type contest struct {
	Reconciler
	t             *testing.T
	clock         time.Time
	manifest      corev1.ConfigMap
	live, desired *corev1.Service
}

func newContest(t *testing.T) *contest {
	t.Helper()
	c := &contest{t: t, desired: parse[corev1.Service](t,
		"{metadata: {name: demo, labels: {team: a, tier: a}}, spec: {selector: {a: x}, ports: [{name: a, port: 1}, {name: b, port: 2}]}}")}
	c.live = c.desired.DeepCopy()
	Record(c.live)
	return c
}

// play makes the change before each of ten reconciles, and checks how many of them write.
func (c *contest) play(every time.Duration, change func(*corev1.Service), want int) {
	c.t.Helper()
	got := 0
	for range 10 {
		change(c.live)
		c.live.ResourceVersion = hashOf([]any{c.live.Labels, c.live.Annotations, c.live.Spec})
		c.clock = c.clock.Add(every)
		desired := c.desired.DeepCopy()
		Record(desired)
		c.Begin(&c.manifest, c.clock)
		if _, err := c.Keep(c.live, desired, func(_, wanted client.Object) error {
			got, c.live = got+1, wanted.(*corev1.Service)
			c.live.ResourceVersion = "written"
			return nil
		}); err != nil {
			c.t.Fatal(err)
		}
	}
	if got != want {
		c.t.Fatalf("%d writes, want %d; the status would say %q", got, want, c.Overridden())
	}
}

func relabel(s *corev1.Service) { s.Labels["team"] = "theirs" }

func leaveAlone(*corev1.Service) {}

func TestKeep_ConcedesAfterThreeReverts(t *testing.T) {
	for key, change := range map[string]func(*corev1.Service){
		"metadata.labels.team": relabel,
		"spec.ports[a].port":   func(s *corev1.Service) { s.Spec.Ports[0].Port = 9 },
		"spec.ports[b]":        func(s *corev1.Service) { s.Spec.Ports = s.Spec.Ports[:1] },
		recordKey:              func(s *corev1.Service) { s.Annotations = nil },
	} {
		t.Run(key, func(t *testing.T) {
			c := newContest(t)
			c.play(time.Second, change, 3)
			c.play(20*time.Second, change, 0)
			delete(c.live.Labels, "tier") // which is still reverted, and nothing else with it
			c.play(time.Second, leaveAlone, 1)
			if said := c.Overridden(); !strings.Contains(said, " "+key+" on Service demo") || strings.Contains(said, "admission") {
				t.Errorf("the status would say %q", said)
			}
			c.manifest.Generation++
			if c.play(time.Second, leaveAlone, 1); c.Overridden() != "" {
				t.Errorf("after an edit, the status would say %q", c.Overridden())
			}
		})
	}
}

func TestKeep_RetriesConcededField(t *testing.T) {
	t.Run("it is repaired once the other owner has stopped", func(t *testing.T) {
		c := newContest(t)
		c.play(time.Second, relabel, 3)
		c.play(time.Minute, leaveAlone, 1)
		if c.live.Labels["team"] != "a" || c.Overridden() != "" {
			t.Errorf("the labels are %v, and the status would say %q", c.live.Labels, c.Overridden())
		}
	})
	t.Run("the pause doubles, and levels off at a day", func(t *testing.T) {
		c := newContest(t)
		c.play(time.Millisecond, relabel, 3)
		for _, minutes := range []time.Duration{5, 10, 20, 40, 80, 160, 320, 640, 1280} {
			c.play(minutes*time.Minute/10, relabel, 1)
		}
		for range 100 {
			c.play(24*time.Hour/10, relabel, 1)
		}
	})
}

func TestKeep_NoRetryRestartsPod(t *testing.T) {
	const manifest = "{spec: {replicas: %d, minReadySeconds: %d, template: {spec: {containers: [{name: a, image: %s}]}}}}"
	for name, tt := range map[string]struct {
		changed string
		reverts int
	}{
		"the template":  {fmt.Sprintf(manifest, 1, 1, "theirs"), 3},
		"the replicas":  {fmt.Sprintf(manifest, 2, 1, "ours"), 3},
		"another field": {fmt.Sprintf(manifest, 1, 2, "ours"), 10},
	} {
		desired := parse[appsv1.Deployment](t, fmt.Sprintf(manifest, 1, 1, "ours"))
		Record(desired)
		live := parse[appsv1.Deployment](t, tt.changed)
		live.Annotations = desired.Annotations
		reconciler, reverts := Reconciler{}, 0
		for i := range 10 {
			live.ResourceVersion = fmt.Sprint(i)
			reconciler.Begin(&corev1.ConfigMap{}, time.Time{}.Add(time.Duration(i)*12*time.Hour))
			if _, err := reconciler.Keep(live, desired, func(_, _ client.Object) error { reverts++; return nil }); err != nil {
				t.Fatal(err)
			}
		}
		if reported := len(reconciler.Notices()) > 0; reverts != tt.reverts || reported != (reverts == 3) {
			t.Errorf("%s: %d reverts, want %d; the status would say %q", name, reverts, tt.reverts, reconciler.Overridden())
		}
	}
}

func TestKeep_NoRetryReleasesAddress(t *testing.T) {
	for _, types := range [][2]corev1.ServiceType{{"ClusterIP", "LoadBalancer"}, {"ClusterIP", "NodePort"}, {"NodePort", "LoadBalancer"}} {
		ours, theirs := types[0], types[1]
		t.Run(fmt.Sprint(theirs, " instead of ", ours), func(t *testing.T) {
			c := newContest(t)
			c.desired.Spec.Type = ours
			expose := func(s *corev1.Service) {
				s.Spec.Type, s.Spec.Ports[0].NodePort = theirs, 30001
				if theirs == corev1.ServiceTypeLoadBalancer {
					s.Spec.LoadBalancerSourceRanges = []string{"192.0.2.0/24"}
				}
			}
			c.play(time.Second, expose, 3)
			exposed := c.live.Spec.DeepCopy()
			c.play(12*time.Hour, leaveAlone, 0)
			if said := c.Overridden(); !strings.Contains(said, "changing spec.type on Service demo, which exposes etcd") {
				t.Errorf("the status would say %q", said)
			}

			wrongPort := func(s *corev1.Service) { s.Spec.Ports[0].Port = 9 }
			c.play(time.Second, wrongPort, 3)
			c.play(time.Minute, leaveAlone, 1)
			if diff := cmp.Diff(*exposed, c.live.Spec); diff != "" {
				t.Errorf("a retry must repair the port, and nothing else (-want +got):\n%s", diff)
			}

			c.manifest.Generation++
			c.play(time.Second, leaveAlone, 1)
			if c.live.Spec.Type != ours || c.live.Spec.LoadBalancerSourceRanges != nil || c.Overridden() != "" {
				t.Errorf("after an edit, the Service has %+v, and the status would say %q", c.live.Spec, c.Overridden())
			}
		})
	}
	t.Run("a missing load balancer is still retried", func(t *testing.T) {
		c := newContest(t)
		c.desired.Spec.Type = corev1.ServiceTypeLoadBalancer
		c.play(time.Second, func(s *corev1.Service) { s.Spec.Type = corev1.ServiceTypeNodePort }, 3)
		c.play(time.Minute, leaveAlone, 1)
	})
}

func TestKeep_NoConflict(t *testing.T) {
	t.Run("occasional changes do not add up", func(t *testing.T) { newContest(t).play(25*time.Hour, relabel, 10) })
	t.Run("nor do the operator's own", func(t *testing.T) {
		c := newContest(t)
		c.play(time.Second, func(*corev1.Service) { c.desired.Labels["team"] = fmt.Sprint(c.clock.Second() % 2) }, 10)
	})
	t.Run("a new value is tried", func(t *testing.T) {
		c := newContest(t)
		c.play(time.Second, relabel, 3)
		c.desired.Labels["team"] = "b"
		c.play(time.Second, relabel, 3)
	})
}

func TestKeep_ExclusiveFieldIsOnlyPaused(t *testing.T) {
	c, narrow := newContest(t), func(s *corev1.Service) { s.Spec.Selector["b"] = "x" }
	c.play(time.Second, narrow, 3)
	c.play(time.Minute, narrow, 2)
	narrow(c.live)
	if c.play(time.Minute, leaveAlone, 1); len(c.live.Spec.Selector) != 1 || c.Overridden() != "" {
		t.Errorf("the selector is %v, and the status would say %q", c.live.Spec.Selector, c.Overridden())
	}
}

func TestKeep_ProtectionIsNeverConceded(t *testing.T) {
	for desired, weakened := range map[client.Object]client.Object{
		parse[policyv1.PodDisruptionBudget](t, "{spec: {minAvailable: 2}}"):      parse[policyv1.PodDisruptionBudget](t, "{spec: {minAvailable: 0}}"),
		parse[networkingv1.NetworkPolicy](t, "{spec: {policyTypes: [Ingress]}}"): parse[networkingv1.NetworkPolicy](t, "{spec: {policyTypes: [Egress]}}"),
	} {
		Record(desired)
		weakened.SetAnnotations(desired.GetAnnotations())
		reconciler, reverts := Reconciler{}, 0
		for i := range 10 {
			weakened.SetResourceVersion(strings.Repeat("1", i))
			if _, err := reconciler.Keep(weakened, desired, func(_, _ client.Object) error { reverts++; return nil }); err != nil {
				t.Fatal(err)
			}
		}
		if reverts != 10 {
			t.Errorf("%d of 10 changes to a %s were reverted", reverts, KindOf(desired))
		}
	}
}
