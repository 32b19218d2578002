//go:build e2e

package e2e

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

func TestJourney_ScaleUpAndDownUnderWrites(t *testing.T) {
	t.Parallel()
	growAndShrink(t, 5, 3, 1, 3, 5)
}

// growAndShrink creates a cluster of the first size, and scales it to each of the others in turn.
func growAndShrink(t *testing.T, sizes ...int) {
	t.Helper()
	c := newWorld(t).create("demo", spec(int32(sizes[0])))
	before := c.ready()
	w := c.write()
	for _, replicas := range sizes {
		start := time.Now()
		c.scale(replicas)
		c.ready()
		t.Logf("%d voters after %s", replicas, time.Since(start).Round(100*time.Millisecond))
		c.sameCluster(before)
		w.continues()
		c.onlyVolumesOfMembers()
		if replicas == 1 {
			c.protectsOnlyCopy()
		} else {
			c.isProtectedFromEvictions(replicas/2 + 1)
		}
		c.isSealed()
	}
	c.answersAtEndpoints(sizes[len(sizes)-1])
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// protectsOnlyCopy checks that the status reports a single member, which has a PDB only on a local volume.
func (c *cluster) protectsOnlyCopy() {
	c.t.Helper()
	c.condition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonSingleMember)
	if c.pod(c.key.Name + "-0").Annotations[member.AnnotationDoNotDisrupt] == metadata.True {
		c.isProtectedFromEvictions(1)
		return
	}
	ctx, cancel := c.within(settle)
	defer cancel()
	c.must(c.AwaitGone(ctx, c.pdb()))
}
