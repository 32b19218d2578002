package objects

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
)

// How a kube-apiserver's values begin, unless they are JSON.
var protobufMagic, encryptedMagic = []byte("k8s\x00"), []byte("k8s:enc:")

// object is what is needed of a stored object. If it cannot be read, as with encryption at rest, all of it is empty.
type object struct {
	kind        string
	uid         types.UID
	owners      []metav1.OwnerReference
	terminating bool
	// controlled means that a controller has created it.
	controlled bool
	// local means that the kube-apiserver itself serves an APIService.
	local bool
	// addresses are a Service's cluster IPs and node ports.
	addresses []string
	// volume is the PersistentVolume of a PVC.
	volume string
	// claim is the PVC of a PersistentVolume, and reclaimed means that its data is deleted with that PVC.
	claim     types.UID
	reclaimed bool
}

func (o *object) isReadable() bool { return o.uid != "" }

// unmarshal reads protobuf or JSON. It returns the kind that protobuf has in its envelope.
func unmarshal(value []byte, into interface{ Unmarshal([]byte) error }) (kind string, read bool) {
	wrapped, isProtobuf := bytes.CutPrefix(value, protobufMagic)
	if !isProtobuf {
		return "", json.Unmarshal(value, into) == nil
	}
	var envelope runtime.Unknown
	read = envelope.Unmarshal(wrapped) == nil && into.Unmarshal(envelope.Raw) == nil
	return envelope.Kind, read
}

func decode(name Name, value []byte) *object {
	var m metav1.PartialObjectMetadata
	kind, read := unmarshal(value, &m)
	if !read {
		return &object{}
	}
	o := &object{
		kind: kind + m.Kind, uid: m.UID, terminating: m.DeletionTimestamp != nil,
		controlled: metav1.GetControllerOf(&m) != nil || m.Labels["endpoints.kubernetes.io/managed-by"] != "",
		owners:     m.OwnerReferences, local: m.Labels["kube-aggregator.kubernetes.io/automanaged"] != "",
	}
	switch name.Resource {
	case services:
		var s corev1.Service
		unmarshal(value, &s)
		o.addresses = addressesOf(s.Spec)
	case pvcs:
		var pvc corev1.PersistentVolumeClaim
		unmarshal(value, &pvc)
		o.volume = pvc.Spec.VolumeName
	case volumes:
		var pv corev1.PersistentVolume
		unmarshal(value, &pv)
		if pv.Spec.ClaimRef != nil {
			o.claim = pv.Spec.ClaimRef.UID
		}
		o.reclaimed = pv.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain
	}
	return o
}

func addressesOf(s corev1.ServiceSpec) (all []string) {
	for _, ip := range append(s.ClusterIPs, s.ClusterIP) {
		if ip != "" && ip != corev1.ClusterIPNone {
			all = append(all, "cluster IP "+ip)
		}
	}
	for _, port := range append(s.Ports, corev1.ServicePort{NodePort: s.HealthCheckNodePort}) {
		if port.NodePort != 0 {
			all = append(all, fmt.Sprint("node port ", port.NodePort))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// startsTerminating reports whether the beginning of a value has a deletionTimestamp.
func startsTerminating(value []byte) bool {
	const raw, metadata, deletionTimestamp = 2, 1, 9 // in runtime.Unknown, any object, and metav1.ObjectMeta
	wrapped, isProtobuf := bytes.CutPrefix(value, protobufMagic)
	if !isProtobuf {
		return bytes.Contains(value, []byte(`"deletionTimestamp":"`))
	}
	return len(field(field(field(wrapped, raw), metadata), deletionTimestamp)) > 0
}

// field returns what a truncated protobuf message has of a nested one.
func field(message []byte, wanted protowire.Number) []byte {
	for {
		if number, _, tag := protowire.ConsumeTag(message); number == wanted {
			length, n := protowire.ConsumeVarint(message[tag:])
			rest := message[tag+max(n, 0):]
			return rest[:min(length, uint64(len(rest)))]
		}
		_, _, size := protowire.ConsumeField(message)
		if size < 0 {
			return nil
		}
		message = message[size:]
	}
}
