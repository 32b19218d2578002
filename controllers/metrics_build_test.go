package controllers

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func TestBuildInfo_OnlyTheLeaderExportsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := fake.NewClientset()
		leader, stopLeader := startReplica(t, api, "first")
		time.Sleep(time.Second)
		standby, _ := startReplica(t, api, "second")
		time.Sleep(time.Minute)
		if !exportsBuildInfo(t, leader) || exportsBuildInfo(t, standby) {
			t.Errorf("the leader exports it: %t, and the standby: %t; want only the leader",
				exportsBuildInfo(t, leader), exportsBuildInfo(t, standby))
		}
		stopLeader()
		time.Sleep(time.Minute)
		if !exportsBuildInfo(t, standby) {
			t.Error("the standby does not export it after taking over")
		}
	})
}

// startReplica runs a manager without controllers, which needs no API server apart from the Lease.
func startReplica(t *testing.T, api kubernetes.Interface, name string) (prometheus.Gatherer, context.CancelFunc) {
	t.Helper()
	mgr, err := manager.New(&rest.Config{Host: "http://api.invalid"}, manager.Options{
		Metrics:        metricsserver.Options{BindAddress: "0"},
		LeaderElection: true,
		LeaderElectionResourceLockInterface: &resourcelock.LeaseLock{
			LeaseMeta: metav1.ObjectMeta{Namespace: "operator", Name: "lease"}, Client: api.CoordinationV1(),
			LockConfig: resourcelock.ResourceLockConfig{Identity: name},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	registry := prometheus.NewRegistry()
	if err := exportBuildInfo(mgr, registry, "v1"); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	go func() {
		if err := mgr.Start(ctx); err != nil {
			t.Errorf("run %s: %v", name, err)
		}
	}()
	return registry, stop
}

func exportsBuildInfo(t *testing.T, registry prometheus.Gatherer) bool {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	return len(families) == 1 && families[0].GetName() == "quorate_build_info"
}
