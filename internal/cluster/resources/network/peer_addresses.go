package network

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// DNS caches the address of a Pod that is gone, and the absence of one that does not exist yet. So a peer name also
// resolves to the address of a Service, which exists before anyone asks and outlasts the Pods. The Pod's own record
// stays, so members still find each other where that address does not work.

// PeerAddressService leads to a slot's Pod, ready or not. It has all of the Pod's ports, because others than peers may
// use the name. They do not have their usual names, by which Prometheus would find each member twice.
func PeerAddressService(c *v1alpha1.EtcdCluster, slot int, httpPorts []int32) *corev1.Service {
	svc := service(c, metadata.PeerAddressName(c.Name, slot), metadata.ComponentPeerAddress)
	member := map[string]string{metadata.LabelMember: metadata.MemberName(c.Name, slot)}
	svc.Labels = metadata.Merge(svc.Labels, member)
	svc.Spec = corev1.ServiceSpec{
		Type: corev1.ServiceTypeClusterIP, PublishNotReadyAddresses: true,
		Selector: metadata.Merge(metadata.Selector(c.Name), member),
	}
	for _, number := range append([]int32{metadata.PeerPort, metadata.ClientPort, metadata.MetricsPort}, httpPorts...) {
		port := servicePort("tcp-"+strconv.Itoa(int(number)), number)
		port.TargetPort = intstr.FromInt32(number)
		svc.Spec.Ports = append(svc.Spec.Ports, port)
	}
	return svc
}

// PeerAddressSlice publishes the addresses of those Services, which are given by slot, in the headless peer Service.
// Only DNS reads it, so it has no ports.
func PeerAddressSlice(c *v1alpha1.EtcdCluster, addresses map[int]string) *discoveryv1.EndpointSlice {
	slice := endpointSlice(c, PeerAddressSliceName(c.Name), metadata.ComponentPeerAddress,
		metadata.PeerServiceName(c.Name))
	slice.Labels[corev1.IsHeadlessService] = ""
	for _, slot := range slices.Sorted(maps.Keys(addresses)) {
		e := endpoint(addresses[slot])
		e.Hostname = new(metadata.MemberName(c.Name, slot))
		slice.Endpoints = append(slice.Endpoints, e)
		if strings.Contains(addresses[slot], ":") {
			slice.AddressType = discoveryv1.AddressTypeIPv6
		}
	}
	return slice
}

// PeerAddressSliceName has two dots, which the name of no alias's slice has.
func PeerAddressSliceName(cluster string) string { return cluster + ".stable.peers" }
