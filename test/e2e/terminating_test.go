//go:build e2e

package e2e

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestDeletedPod_StaysInSharedServicesAsTerminating(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	old := w.bitnami(sourceImage, 1, safeTTL) // its Service gets an EndpointSlice of the operator
	c := w.create("demo", spec(3, old.adopting, func(s *v1alpha1.EtcdClusterSpec) {
		// The preStop hook then takes 10 s.
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{TerminationGracePeriodSeconds: new(int64(100))}}
	}))
	old.adopt(w.plugin(), c)
	c.ready()
	member := c.follower()
	for range 2 { // the next Pod must return to all of them
		pod := c.pod(member)
		client, alias := c.watchEndpoints(pod, "demo-client"), c.watchEndpoints(pod, "old-etcd")
		c.podComesBack(member, 100)
		client()
		alias()
	}
	old.clientsLostNothing()
}

// watchEndpoints records what the EndpointSlices say about a Pod that is about to be deleted. The function that it
// returns checks that the shared Service still listed it as terminating when its own Service had dropped it.
func (c *cluster) watchEndpoints(pod *corev1.Pod, shared string) (check func()) {
	c.t.Helper()
	ctx, cancel := c.within(settle)
	c.t.Cleanup(cancel)
	watch, err := c.Clientset.DiscoveryV1().EndpointSlices(c.namespace).Watch(ctx, metav1.ListOptions{
		LabelSelector: discoveryv1.LabelServiceName + " in (" + shared + "," + pod.Name + ")",
	})
	c.must(err)
	since, done := map[string]time.Time{}, make(chan struct{})
	go func() {
		defer close(done)
		listed := map[string]bool{}
		for event := range watch.ResultChan() {
			if slice, is := event.Object.(*discoveryv1.EndpointSlice); is {
				service := slice.Labels[discoveryv1.LabelServiceName]
				state := endpointState(slice, pod)
				listed[slice.Name] = listed[slice.Name] || state != "gone"
				if state = service + " " + state; listed[slice.Name] && since[state].IsZero() {
					since[state] = time.Now()
				}
			}
		}
	}()
	return func() {
		c.t.Helper()
		cancel()
		<-done
		deleted := since[shared+" terminating"]
		own, others := since[pod.Name+" gone"].Sub(deleted), since[shared+" gone"].Sub(deleted)
		if deleted.IsZero() || since[pod.Name+" gone"].IsZero() || others-own < 3*time.Second {
			c.t.Errorf("%s did not stay in Service %s after it left its own: %v", pod.Name, shared, since)
		}
		c.t.Logf("%s was terminating for %s in Service %s, and left its own after %s", pod.Name, others, shared, own)
	}
}

func endpointState(slice *discoveryv1.EndpointSlice, pod *corev1.Pod) string {
	i := slices.IndexFunc(slice.Endpoints, func(e discoveryv1.Endpoint) bool { return e.TargetRef.UID == pod.UID })
	switch {
	case i < 0:
		return "gone"
	case ptr.Deref(slice.Endpoints[i].Conditions.Terminating, false):
		return "terminating"
	}
	return "listed"
}
