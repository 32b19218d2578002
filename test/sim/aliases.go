package sim

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// The source's Services.
const (
	oldService  = "old"
	oldHeadless = "old-headless"
)

// chartWithHook is the label of a chart whose hook removes unknown members.
const chartLabel, chartWithHook = "helm.sh/chart", "etcd-12.0.18"

// listAliases gives the source its Services, and lists them and its Pod names in the spec.
func (w *world) listAliases(hook bool) {
	if w.takeover.aliased {
		return
	}
	w.takeover.aliased = true
	for _, name := range []string{oldService, oldHeadless} {
		svc := &corev1.Service{Namespace: namespace, Name: name, Spec: corev1.ServiceSpec{
			ClusterIP: "10.96.255.1", Selector: map[string]string{"app": "old"},
			Ports: []corev1.ServicePort{{Name: "grpc", Port: 2379}, {Name: "peer", Port: 2380}},
		}}
		if name == oldHeadless {
			svc.Spec.ClusterIP = corev1.ClusterIPNone
		}
		if hook {
			svc.Labels = map[string]string{chartLabel: chartWithHook}
		}
		must(w.store.create(svc))
		must(w.store.create(&discoveryv1.EndpointSlice{
			Namespace: namespace, Name: name, Labels: map[string]string{discoveryv1.LabelServiceName: name}}))
	}
	w.tickAliases()
	w.editSpec("aliases", func(s *v1alpha1.EtcdClusterSpec) {
		s.ClientService = &v1alpha1.ClientServiceSpec{Aliases: []string{oldService, oldHeadless}}
		for _, m := range w.takeover.current().members {
			s.ClientService.PodNames = append(s.ClientService.PodNames, m.name+"."+oldHeadless)
		}
	})
}

// tickAliases gives Services their addresses, and keeps the running members in the slices of the source's Services.
func (w *world) tickAliases() {
	if !w.takeover.aliased {
		return
	}
	for _, svc := range all[*corev1.Service](w.store) {
		if svc.Spec.ClusterIP == "" {
			svc.Spec.ClusterIP = fmt.Sprintf("10.96.%d.%d", w.store.version/250%250, w.store.version%250+1)
			must(w.store.update(svc, false))
		}
	}
	var running []discoveryv1.Endpoint
	for i, m := range w.takeover.current().members {
		if m.runs {
			running = append(running, discoveryv1.Endpoint{
				Addresses: []string{fmt.Sprint("192.0.2.", i+2)}, TargetRef: &corev1.ObjectReference{Kind: "Pod", Name: m.name},
			})
		}
	}
	for _, name := range []string{oldService, oldHeadless} {
		slice, exists := get[*discoveryv1.EndpointSlice](w.store, namespace, name)
		if exists && !equality.Semantic.DeepEqual(slice.Endpoints, running) {
			slice.Endpoints = running
			must(w.store.update(slice, false))
		}
	}
}

// allowPodNames turns the chart's hook off, and confirms that.
func (w *world) allowPodNames() {
	if svc, exists := get[*corev1.Service](w.store, namespace, oldHeadless); exists {
		w.log("the user turns the hook off")
		metadata.SetAnnotation(svc, v1alpha1.AnnotationPodNames, v1alpha1.PodNamesAllowed)
		must(w.store.update(svc, false))
	}
}

// removeOldServices uninstalls the source's chart. Without a takeover, the user gives up the Pod names too.
func (w *world) removeOldServices() {
	if !w.takeover.aliased {
		return
	}
	for _, name := range []string{oldService, oldHeadless} {
		deleteNamed(w, "Service", name)
		deleteNamed(w, "EndpointSlice", name)
	}
	if w.takeover.taken == nil {
		w.editSpec("no Pod names", func(s *v1alpha1.EtcdClusterSpec) { s.ClientService = nil })
	}
}

// dnsProbeAddress leads nowhere.
const dnsProbeAddress = "192.0.2.1"

// checkSlice: the operator writes an EndpointSlice for someone else's Service only after the switch, and always with
// its own addresses. It adds none to a Service that still leads to the source, and publishes no Pod name that a hook
// could use to remove members.
func (w *world) checkSlice(slice *discoveryv1.EndpointSlice) {
	name := slice.Labels[discoveryv1.LabelServiceName]
	svc, exists := get[*corev1.Service](w.store, namespace, name)
	// An annotation either says that the hook is off, or names a Helm release, whose hooks the tests check themselves.
	hooked := exists && svc.Labels[chartLabel] == chartWithHook && len(svc.Annotations) == 0
	sources, foreign := get[*discoveryv1.EndpointSlice](w.store, namespace, name)
	switch {
	case name == metadata.DNSProbeServiceName(clusterName) && slice.Endpoints[0].Addresses[0] == dnsProbeAddress:
		return
	case name == metadata.PeerServiceName(clusterName):
	case w.formed != 0 && (!exists || svc.Labels[metadata.LabelCluster] == clusterName):
	case w.takeover.taken == nil && w.copyOf(w.latch().Token) == nil:
		w.fail("Service %s is redirected before the switch", name)
	case w.store.objects[refOf(slice)] == nil && foreign && len(sources.Endpoints) > 0:
		w.fail("the clients of Service %s are split between the source and the new cluster", name)
	}
	for _, e := range slice.Endpoints {
		if e.Hostname != nil && hooked {
			w.fail("%s.%s leads to a member, although a hook removes members through it", *e.Hostname, name)
		}
		if slice.Namespace != namespace || !w.hasBeenOwnAddress(e.Addresses[0]) {
			w.fail("Service %s is led to %s, which is not the cluster's", name, e.Addresses[0])
		}
	}
}

// hasBeenOwnAddress includes former addresses, because the operator's cache may lag.
func (w *world) hasBeenOwnAddress(address string) bool {
	has := func(obj client.Object) bool {
		if pod, is := obj.(*corev1.Pod); is {
			return pod.Status.PodIP == address
		}
		svc, is := obj.(*corev1.Service)
		return is && svc.Spec.ClusterIP == address
	}
	return slices.ContainsFunc(slices.Concat(w.store.history["Pod"], w.store.history["Service"]), func(ch change) bool {
		return ch.obj != nil && ch.obj.GetLabels()[metadata.LabelCluster] == clusterName && has(ch.obj)
	})
}
