package importer

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// The first release of the plugin changed the Services, and Helm may have merged its selector into them since.
func TestOriginal_UndoesSwitchOfEarlierRelease(t *testing.T) {
	t.Parallel()
	svc := &corev1.Service{Spec: corev1.ServiceSpec{
		Selector: map[string]string{"quorate.dev/cluster": "new", "quorate.dev/role": "voter", "app": "old"},
		Ports:    []corev1.ServicePort{{Port: 2379, TargetPort: intstr.FromString("client")}},
	}}
	svc.Annotations = map[string]string{AnnotationBeforeTakeover: `{"cluster":"new","selector":{"app":"old"},` +
		`"targetPorts":{"2379":"grpc"},"publishNotReadyAddresses":true}`}
	want := corev1.ServiceSpec{
		Selector: map[string]string{"app": "old"}, PublishNotReadyAddresses: true,
		Ports: []corev1.ServicePort{{Port: 2379, TargetPort: intstr.FromString("grpc")}},
	}
	if back := Original(svc); !cmp.Equal(want, back.Spec) || len(back.Annotations) > 0 {
		t.Errorf("put back: %+v", back)
	}
}

func TestStopped_RemembersReplicas(t *testing.T) {
	t.Parallel()
	stopped := Stopped(Stopped(sample(t, "bitnami").StatefulSet, "new"), "new")
	if *stopped.Spec.Replicas != 0 || !ChangedFor(stopped, "new") || ChangedFor(stopped, "other") {
		t.Errorf("stopped: %+v", stopped)
	}
	upgraded := stopped.DeepCopy()
	upgraded.Spec.Replicas = new(int32(3))
	if !IsStopped(upgraded) || len(upgraded.Spec.Template.Spec.SchedulingGates) != 1 {
		t.Errorf("after an upgrade: %+v", upgraded)
	}
	if diff := cmp.Diff(sample(t, "bitnami").StatefulSet, Restarted(stopped)); diff != "" {
		t.Error(diff)
	}
}

func TestBehind_MatchesEndpointsToStatefulSet(t *testing.T) {
	t.Parallel()
	s := sample(t, "bitnami")
	s.Services[0].Spec.ClusterIPs = []string{"192.0.2.7"}
	for host, want := range map[string]bool{
		"shop-etcd": true, "shop-etcd.shop": true, "shop-etcd.shop.svc": true, "shop-etcd.shop.svc.cluster.local.": true,
		"shop-etcd-2.shop-etcd-headless": true, "shop-etcd-0.shop-etcd-headless.shop.svc": true, "192.0.2.7": true,
		"shop-etcd.staging.svc": false, "shop-etcd.shop.example.com": false, "storefront": false, "192.0.2.8": false,
		"etcd.shop-etcd-headless": false, "shop-etcd-0.shop-etcd-headless.staging.svc": false,
	} {
		if got := Behind([]string{"http://" + host + ":2379"}, s.Services, s.StatefulSet); got != want {
			t.Errorf("%s: %t, want %t", host, got, want)
		}
	}
}
