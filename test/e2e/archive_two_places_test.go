//go:build e2e

package e2e

import (
	"encoding/json"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/contents"
)

// A cluster has two archives. Neither archiver restarts while the spec is refused and the only member is replaced, and
// each archive alone restores the data.
func TestArchive_TwoPlaces(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	c := w.create("demo", spec(1))
	c.ready()
	places := []string{"near", "far"}
	for _, name := range places {
		w.must(w.Client.Create(w.ctx, &v1alpha1.EtcdArchive{
			Namespace: w.namespace, Name: name,
			Spec: v1alpha1.EtcdArchiveSpec{
				ClusterName: "demo", Destination: w.namedVolume(name), Interval: &metav1.Duration{Duration: time.Second},
			},
		}))
	}
	for _, name := range places {
		w.archiveIs(name, v1alpha1.ConditionArchiving)
	}
	before := w.archivers()
	c.refuseAndReplace()
	kept := c.fill()
	w.archived("near")
	w.archived("far")
	if after := w.archivers(); after != before {
		t.Errorf("the archivers were %s, and are %s", before, after)
	}

	for _, name := range places {
		w.complete(name)
	}
	w.kubectl("delete", "etcdarchive", "near")
	w.runPlugin("restore", "again", "--archive=far", "--no-wait")
	again := &cluster{world: w, key: types.NamespacedName{Namespace: w.namespace, Name: "again"}}
	again.members = w.Members(again.key)
	t.Cleanup(again.members.Close)
	again.ready()
	again.holds(kept)
}

// archivers returns the names of their Pods, and how often each has restarted.
func (w *world) archivers() string {
	w.t.Helper()
	return w.kubectl("get", "pods", "--selector=app.kubernetes.io/component=archiver",
		"--output=jsonpath={range .items[*]}{.metadata.name} {.status.containerStatuses[0].restartCount} {end}")
}

// refuseAndReplace applies an invalid spec, reverts it, and replaces the only member.
func (c *cluster) refuseAndReplace() {
	c.t.Helper()
	valid := c.get().Spec.PodTemplate
	c.edit(func(s *v1alpha1.EtcdClusterSpec) {
		s.PodTemplate = &v1alpha1.PodTemplate{Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{
			Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("512m")},
		}}}
	})
	c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec)
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate = valid })
	c.ready()
	c.runPlugin("replace", c.key.Name, c.key.Name+"-0", "--yes")
	c.ready()
}

// complete checks that an archive has one history without gaps.
func (w *world) complete(archive string) {
	w.t.Helper()
	var found contents.Archive
	w.must(json.Unmarshal([]byte(w.runPlugin("archive", "list", archive, "--output=json")), &found))
	if len(found.Lineages) != 1 || len(found.Lineages[0].Holes) > 0 {
		w.t.Errorf("the archive %s has %+v", archive, found.Lineages)
	}
}

// runPlugin returns the output of a command that must succeed.
func (w *world) runPlugin(args ...string) string {
	w.t.Helper()
	out, err := w.Run(w.ctx, append([]string{w.plugin(), "-n", w.namespace}, args...)...)
	w.must(err)
	return out
}
