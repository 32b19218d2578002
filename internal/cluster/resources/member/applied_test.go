package member

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
)

func TestApplied_EquivalentSpecs(t *testing.T) {
	args := func(names ...string) func(*v1alpha1.EtcdCluster) {
		var e v1alpha1.EtcdOptions
		for _, n := range names {
			e.ExtraArgs = append(e.ExtraArgs, v1alpha1.ExtraArg{Name: n, Value: "1"})
		}
		return spectest.EtcdOptions(e)
	}
	empty := func(c *v1alpha1.EtcdCluster) {
		c.Spec.Image, c.Spec.Etcd = &v1alpha1.ImageSpec{}, &v1alpha1.EtcdOptions{}
		c.Spec.PodTemplate = &v1alpha1.PodTemplate{}
	}
	for name, pair := range map[string][2]*v1alpha1.EtcdCluster{
		"an empty image, etcd and template equal unset ones": {spectest.Cluster(), spectest.Cluster(empty)},
		"an empty Pod spec equals an unset one":              {spectest.Cluster(), spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{}))},
		"a quantity in another notation":                     {spectest.Cluster(spectest.MemoryLimit("2Gi")), spectest.Cluster(spectest.MemoryLimit("2048Mi"))},
		"flags in another order": {
			spectest.Cluster(args("max-wals", "metrics")), spectest.Cluster(args("metrics", "max-wals")),
		},
		"fields that do not affect Pods": {spectest.Cluster(), spectest.Cluster(func(c *v1alpha1.EtcdCluster) {
			c.Spec.Replicas, c.Spec.Paused, c.Spec.Storage.Size = new(int32(5)), new(true), spectest.Quantity("9Gi")
			c.Spec.ClientService = &v1alpha1.ClientServiceSpec{LoadBalancerClass: new("x"), TrafficDistribution: new("PreferClose")}
			c.Spec.Storage.VolumeAttributesClassName = new("fast")
		})},
		"the version comes as a parameter": {spectest.Cluster(), spectest.Cluster(func(c *v1alpha1.EtcdCluster) {
			c.Spec.Version = new("3.7.3")
		})},
		"another cluster with an equal spec": {spectest.Cluster(), spectest.Cluster(func(c *v1alpha1.EtcdCluster) {
			c.Name, c.UID = "x", "y"
		})},
	} {
		if a, b := Applied(pair[0], "3.6.16"), Applied(pair[1], "3.6.16"); a != b {
			t.Errorf("%s:\n%s\n%s", name, a, b)
		}
	}
}

func TestApplied_DifferentSpecs(t *testing.T) {
	seen := map[string]string{Applied(spectest.Cluster(), "3.6.16"): "the defaults"}
	for name, c := range map[string]*v1alpha1.EtcdCluster{
		"an image": spectest.Cluster(func(c *v1alpha1.EtcdCluster) {
			c.Spec.Image = &v1alpha1.ImageSpec{Repository: new("x")}
		}),
		"a quota":         spectest.Cluster(spectest.EtcdOptions(v1alpha1.EtcdOptions{QuotaBackendBytes: spectest.Quantity("1Gi")})),
		"a node selector": spectest.Cluster(spectest.PodSpec(v1alpha1.PodSpec{NodeSelector: map[string]string{"a": "b"}})),
		"ephemeral":       spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "")),
		"ephemeral limit": spectest.Cluster(spectest.Ephemeral(v1alpha1.EphemeralDisk, "1Gi")),
		"a label": spectest.Cluster(spectest.PodMetadata(v1alpha1.PodMetadata{
			Labels: map[string]string{"a": "b"},
		})),
	} {
		got := Applied(c, "3.6.16")
		if other, taken := seen[got]; taken {
			t.Errorf("%s and %s are both %s", name, other, got)
		}
		seen[got] = name
	}
	if Applied(spectest.Cluster(), "3.6.16") == Applied(spectest.Cluster(), "3.6.17") {
		t.Error("two versions are applied as one")
	}
}
