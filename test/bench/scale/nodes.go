package main

import (
	"crypto/sha256"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const (
	// zones take the nodes in turn. A cluster runs in the first three, and a bystander in the last three.
	zones = 4
	// group is how many clusters have one bystander among them.
	group = 20
)

func isBystander(cluster int) bool { return cluster%group == group-1 }

func nodeName(n int) string { return fmt.Sprintf("node-%03d", n) }

func zoneOf(node int) string { return fmt.Sprint("zone-", node%zones) }

func clusterOf(pod *corev1.Pod) int {
	if isArchiver(pod) {
		return numberOf(pod.Labels[jobs.LabelArchive])
	}
	return numberOf(pod.Labels[metadata.LabelCluster])
}

// place is the node of a member, if there are that many. The archiver runs next to the first member.
func place(cluster, slot int) int {
	node := zones*cluster + (cluster+slot)%3
	if isBystander(cluster) {
		node++
	}
	return node
}

func placeOf(pod *corev1.Pod) int {
	slot, _ := metadata.ParseSlot(key(clusterOf(pod)).Name, pod.Name)
	return place(clusterOf(pod), max(0, slot))
}

func inZoneOf(node int) *corev1.VolumeNodeAffinity {
	return &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchExpressions: []corev1.NodeSelectorRequirement{
			{Key: corev1.LabelTopologyZone, Operator: corev1.NodeSelectorOpIn, Values: []string{zoneOf(node)}},
		},
	}}}}
}

// newNode has a usual size: 25 labels, and 50 images, which is a kubelet's default limit.
func newNode(n int) *corev1.Node {
	size := corev1.ResourceList{"cpu": resource.MustParse("128"), "memory": resource.MustParse("512Gi")}
	node := &corev1.Node{
		Name: nodeName(n), Labels: map[string]string{
			corev1.LabelHostname: nodeName(n), corev1.LabelOSStable: string(corev1.Linux),
			corev1.LabelTopologyZone: zoneOf(n), "pool": "etcd",
		},
		Status: corev1.NodeStatus{Allocatable: size, Capacity: size, Conditions: []corev1.NodeCondition{{
			Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(time.Now().Add(-time.Hour)),
		}}},
	}
	for i := range 21 {
		node.Labels[fmt.Sprint("provider.example/instance-", i)] = "some-value"
	}
	for i := range 50 {
		image := fmt.Sprint("registry.example/some-team/some-application-", i)
		node.Status.Images = append(node.Status.Images, corev1.ContainerImage{SizeBytes: 1e8, Names: []string{
			fmt.Sprintf("%s@sha256:%x", image, sha256.Sum256([]byte(image))), image + ":v1.2.3",
		}})
	}
	return node
}

func inParallel(count int, do func(n int) error) error {
	var g errgroup.Group
	g.SetLimit(8)
	for n := range count {
		g.Go(func() error { return do(n) })
	}
	return g.Wait()
}
