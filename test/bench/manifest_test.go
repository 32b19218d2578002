package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/network"
	"github.com/quorate/quorate/internal/cluster/state"
)

// podsOf returns the Pods as the StatefulSet controller and the kubelet make them from the template.
func podsOf(o objects) []*corev1.Pod {
	var pods []*corev1.Pod
	for slot := range *o.Set.Spec.Replicas {
		name := fmt.Sprintf("%s-%d", o.Set.Name, slot)
		spec := o.Set.Spec.Template.Spec.DeepCopy()
		spec.Hostname, spec.Subdomain = name, o.Set.Spec.ServiceName
		spec.Volumes = slices.Insert(spec.Volumes, 0, corev1.Volume{
			Name:                  o.Set.Spec.VolumeClaimTemplates[0].Name,
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{},
		})
		for i, arg := range spec.Containers[0].Args {
			spec.Containers[0].Args[i] = strings.ReplaceAll(arg, "$(POD_NAME)", name)
		}
		pods = append(pods, &corev1.Pod{Name: name, Spec: *spec})
	}
	return pods
}

// essence strips names, the way that the initial cluster is passed to etcd, and the host alias. It also strips what
// only the operator has, and whose cost counts against it: the check of the namespace, the default spread, and the
// certificate for etcdctl.
func essence(pod *corev1.Pod) corev1.PodSpec {
	spec := pod.Spec.DeepCopy()
	spec.Volumes[0].PersistentVolumeClaim.ClaimName = ""
	for i := range spec.Volumes {
		if trust := spec.Volumes[i].ConfigMap; trust != nil {
			trust.Name = ""
		}
	}
	spec.DNSPolicy, spec.HostAliases = "", nil
	for i := range spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
		spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution[i].PodAffinityTerm.LabelSelector = nil
	}
	c := &spec.Containers[0]
	for i := range c.Ports {
		c.Ports[i].Protocol = ""
	}
	for _, p := range []*corev1.Probe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
		p.HTTPGet.Scheme = ""
	}
	c.Env = nil
	spec.TopologySpreadConstraints = nil
	extra := func(name string) bool { return name == "namespace" || name == "client-tls" }
	spec.Volumes = slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return extra(v.Name) })
	c.VolumeMounts = slices.DeleteFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return extra(m.Name) })
	for i, arg := range c.Args {
		name, _, _ := strings.Cut(arg, "=")
		switch name {
		case "--initial-cluster", "--initial-cluster-state", "--initial-cluster-token", "--advertise-client-urls":
			c.Args[i] = name
		case "--log-outputs":
			c.Args[i], _, _ = strings.Cut(arg, ",")
		case "--feature-gates": // a StatefulSet has no operator to turn the check off
			c.Args[i] = strings.Replace(arg, "$(INITIAL_CLUSTER_CHECK)", "true", 1)
		}
	}
	return *spec
}

func TestBaseline_MatchesOperatorObjects(t *testing.T) {
	for name, o := range map[string]options{
		"3.6 with TLS":      {version: releases.Etcd36, tls: true},
		"3.6 with 500 MB":   {version: releases.Etcd36, tls: true, size: resource.MustParse(largeVolume)},
		"3.7 with TLS":      {version: releases.Etcd37, tls: true},
		"3.6 in plain text": {version: releases.Etcd36},
		"3.7 in plain text": {version: releases.Etcd37},
	} {
		t.Run(name, func(t *testing.T) {
			if o.size.IsZero() {
				o.size = resource.MustParse("1Gi")
			}
			baseline, err := manifestOf(t, o).bootstrap(3)
			if err != nil {
				t.Fatal(err)
			}
			cluster := o.cluster("ns", "demo", 3)
			if got := len(podsOf(baseline)); got != 3 {
				t.Fatalf("the baseline has %d Pods, want 3", got)
			}
			start := state.Start{Voter: true}
			if o.tls {
				start.Trust = "demo-trust-of-the-operator"
			}
			for slot, pod := range podsOf(baseline) {
				i := state.Incarnation{
					Slot: slot, MemberID: 1, Token: "ns", Version: o.version, PeerURL: metadata.PeerURL(cluster, slot),
				}
				want := essence(member.Pod(cluster, i, start))
				if diff := cmp.Diff(want, essence(pod)); diff != "" {
					t.Errorf("Pod %s (-operator +baseline):\n%s", pod.Name, diff)
				}
				volume := member.Volume(cluster, i).Spec
				if diff := cmp.Diff(volume, baseline.Set.Spec.VolumeClaimTemplates[0].Spec); diff != "" {
					t.Errorf("volume of %s (-operator +baseline):\n%s", pod.Name, diff)
				}
			}
			for i, service := range []*corev1.Service{network.PeerService(cluster), network.ClientService(cluster)} {
				compareServices(t, service, baseline.Services[i])
			}
		})
	}
}

func manifestOf(t *testing.T, o options) manifest {
	t.Helper()
	m, err := o.manifest("ns", "demo", time.Now())
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func compareServices(t *testing.T, operator, baseline *corev1.Service) {
	t.Helper()
	if baseline.Name != operator.Name || baseline.Spec.ClusterIP != operator.Spec.ClusterIP ||
		baseline.Spec.PublishNotReadyAddresses != operator.Spec.PublishNotReadyAddresses ||
		len(baseline.Spec.Ports) != len(operator.Spec.Ports) {
		t.Errorf("Service (-operator +baseline):\n%s", cmp.Diff(operator.Spec, baseline.Spec))
	}
}

func TestBaseline_InitialCluster(t *testing.T) {
	m := manifestOf(t, options{version: releases.Etcd36, size: resource.MustParse("1Gi"), tls: true})
	first, err := m.bootstrap(1)
	if err != nil {
		t.Fatal(err)
	}
	second, err := m.existing(2)
	if err != nil {
		t.Fatal(err)
	}
	const zero, one = "demo-0=https://demo-0.demo-peers.ns.svc:2380", "demo-1=https://demo-1.demo-peers.ns.svc:2380"
	for name, tc := range map[string]struct {
		pods []*corev1.Pod
		want []string
	}{
		"demo-0": {podsOf(first), []string{"--initial-cluster=" + zero, "--initial-cluster-state=new"}},
		"demo-1": {podsOf(second)[1:], []string{"--initial-cluster=" + zero + "," + one, "--initial-cluster-state=existing"}},
	} {
		if len(tc.pods) != 1 || tc.pods[0].Name != name {
			t.Fatalf("want one Pod %s, got %d", name, len(tc.pods))
		}
		for _, want := range tc.want {
			if !slices.Contains(tc.pods[0].Spec.Containers[0].Args, want) {
				t.Errorf("%s lacks %s: %q", name, want, tc.pods[0].Spec.Containers[0].Args)
			}
		}
	}
}

func TestBaseline_StatefulSetPolicies(t *testing.T) {
	o, err := manifestOf(t, withTLS()).existing(3)
	if err != nil {
		t.Fatal(err)
	}
	if s := o.Set.Spec; s.PodManagementPolicy != appsv1.ParallelPodManagement ||
		s.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType {
		t.Errorf("Pod management is %s and the strategy %s, want Parallel and OnDelete",
			s.PodManagementPolicy, s.UpdateStrategy.Type)
	}
}

func TestManifest_LargeDatabaseFitsQuota(t *testing.T) {
	o := withTLS()
	o.size = resource.MustParse("1Gi")
	if quota := manifestOf(t, o.sized(sizeLarge)).Quota; quota < 2*largeBytes {
		t.Errorf("the quota is %d bytes, want twice the %d of the database", quota, largeBytes)
	}
	if small := o.sized(sizeSmall); small.size.String() != "1Gi" {
		t.Errorf("the small database has volumes of %s, want those of -size", small.size.String())
	}
}

func TestParseFlags_Invalid(t *testing.T) {
	for args, want := range map[string]string{
		"-repeats=0":                     "-repeats",
		"-version=" + releases.Etcd35:    "-version",
		"-version=3.6":                   "-version",
		"-upgrade-to=" + releases.Etcd36: "-upgrade-to",
		"-upgrade-to=3.7":                "-upgrade-to",
		"-size=50Mi":                     "-size",
		"-sizes=small,huge":              "huge",
		"-rounds=-1":                     "-rounds",
		"-timeout=0":                     "-timeout",
		"-size=big":                      "-size",
		"-only=create,destroy":           "destroy",
		"-rest=-1m":                      "-rest",
		"-single=0 -triple=0":            "-single",
		"surplus":                        "surplus",
	} {
		if _, err := parseFlags(strings.Fields(args)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error is %v, want one that contains %q", args, err, want)
		}
	}
	if _, err := parseFlags([]string{"-version=" + releases.Etcd37, "-only=create"}); err != nil {
		t.Errorf("3.7 without an upgrade: %v", err)
	}
	o, err := parseFlags([]string{"-only=all"})
	if err != nil || o.repeats != 5 || o.rest.Minutes() != 5 || o.single+o.triple != 20 || !o.tls {
		t.Errorf("defaults are %+v, %v; want 5 repeats, 5 min and 20 clusters, with TLS", o, err)
	}
}
