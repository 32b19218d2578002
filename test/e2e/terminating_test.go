//go:build e2e

package e2e

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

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
		for event := range watch.ResultChan() {
			if slice, is := event.Object.(*discoveryv1.EndpointSlice); is {
				service := slice.Labels[discoveryv1.LabelServiceName]
				if state := service + " " + endpointState(slice, pod); since[state].IsZero() {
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
		if deleted.IsZero() || others-own < time.Second { // the preStop hook takes 3 s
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
