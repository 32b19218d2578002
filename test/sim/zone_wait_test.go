package sim

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// otherPoolAddsNode gives zone a a node that takes no member.
func otherPoolAddsNode(p *nodePool) {
	nodeIsAdded(p)
	node := p.kube.node(p.kube.nodes[len(p.kube.nodes)-1]).DeepCopy()
	node.Spec.Taints = []corev1.Taint{{Key: "example.com/other-pool", Effect: corev1.TaintEffectNoSchedule}}
	p.store.put(node)
}

func TestZoneWait_OtherPoolsNodeDelaysNoRepair(t *testing.T) {
	for name, minute := range map[string]int{"before the placeholder": 15, "when the placeholder is due": 20} {
		t.Run(name, func(t *testing.T) {
			got := situation{
				hardware: zonal("abc"), replicas: 3, spec: requireZones, events: timeline{0: nodeHangs, minute: otherPoolAddsNode},
			}.play(t, atMinimum)
			if got.ready > 32 || got.removed != 1 || got.asked != "" {
				t.Errorf("got %+v, want the member replaced unattended within the wait of 30 minutes", got)
			}
		})
	}
}

// Zone a is down, and its spare node returns before the member's. A replacement would give up a local volume.
func TestZoneWait_RepairAfterCountsFromTheFirstNode(t *testing.T) {
	patient := func(s *v1alpha1.EtcdClusterSpec) {
		requireZones(s)
		s.Repair = &v1alpha1.RepairSpec{After: &metav1.Duration{Duration: 30 * time.Minute}}
	}
	spareReturns := func(p *nodePool) { p.kube.powerOn("node-3") }
	for name, row := range map[string]struct {
		spec                   specEdit
		spare, member, removed int
	}{
		"within the default":  {requireZones, 20, 23, 0},
		"after the default":   {requireZones, 20, 28, 1},
		"within repair.after": {patient, 28, 40, 0},
	} {
		t.Run(name, func(t *testing.T) {
			got := situation{
				hardware: localIn("abca"), replicas: 3, spec: row.spec,
				events: timeline{0: zoneFails("a"), row.spare: spareReturns, row.member: zoneReturns},
			}.play(t, fixedSize)
			if got.removed != row.removed || got.ready > row.member+2 {
				t.Errorf("got %+v, want %d removed, and Ready by minute %d", got, row.removed, row.member+2)
			}
		})
	}
}
