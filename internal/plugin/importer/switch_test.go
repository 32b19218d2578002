package importer

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

func TestSwitched_SelectsMembersAndIsReversible(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"bitnami", "script", "server-tls"} {
		s := sample(t, name)
		for _, svc := range s.ClientServices() {
			switched := Switched(&svc, s.ClientPort(), "new")
			if !LeadsTo(switched, "new") || switched.Spec.PublishNotReadyAddresses || !Selects(switched, s.StatefulSet) {
				t.Errorf("%s: %+v", svc.Name, switched)
			}
			if got := switched.Spec.Ports[0]; !headless(&svc) &&
				(got.TargetPort != intstr.FromString("client") || got.Port != svc.Spec.Ports[0].Port) {
				t.Errorf("%s has the port %+v", svc.Name, got)
			}
			// Helm merges its selector into the live one, which then selects nothing.
			merged := switched.DeepCopy()
			for key, value := range svc.Spec.Selector {
				merged.Spec.Selector[key] = value
			}
			if diff := cmp.Diff(switched, Switched(merged, s.ClientPort(), "new")); diff != "" || LeadsTo(merged, "new") {
				t.Errorf("%s, switched again:\n%s", svc.Name, diff)
			}
			if back := Original(switched); !cmp.Equal(svc.Spec, back.Spec) || len(back.Annotations) > 0 {
				t.Errorf("%s, put back: %+v", svc.Name, back)
			}
		}
	}
}

func TestStopped_RemembersReplicas(t *testing.T) {
	t.Parallel()
	stopped := Stopped(Stopped(sample(t, "bitnami").StatefulSet, "new"), "new")
	if *stopped.Spec.Replicas != 0 || !ChangedFor(stopped, "new") || ChangedFor(stopped, "other") {
		t.Errorf("stopped: %+v", stopped)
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

func TestGuessPort(t *testing.T) {
	t.Parallel()
	svc := &corev1.Service{Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{
		{Port: 2380, TargetPort: intstr.FromInt32(2380)}, {Port: 2379, TargetPort: intstr.FromString("grpc")},
	}}}
	ports := Switched(svc, GuessPort(svc), "new").Spec.Ports
	if ports[0].TargetPort.IntVal != 2380 || ports[1].TargetPort.StrVal != "client" {
		t.Errorf("ports: %+v", ports)
	}
}
