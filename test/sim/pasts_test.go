package sim

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// pasts are what a cluster may have been through before a disaster. Each leaves it at rest with that many members.
var pasts = map[string]func(t *testing.T, replicas int32) *advised{
	"growth": grown,
	"scaling": func(t *testing.T, replicas int32) *advised {
		t.Helper()
		w := atRestWith(t, map[int32]int32{1: 3, 3: 5, 5: 1}[replicas])
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = &replicas })
		w.rest()
		return w
	},
	"an upgrade": func(t *testing.T, replicas int32) *advised {
		t.Helper()
		w := atRestWith(t, replicas, release("3.6.14"))
		w.edit(release("3.7.2"))
		w.rest()
		return w
	},
	"a rollback": func(t *testing.T, replicas int32) *advised {
		t.Helper()
		w := atRestWith(t, replicas)
		w.rollBack()
		return w
	},
	"a recovery": func(t *testing.T, replicas int32) *advised {
		t.Helper()
		w := atRestWith(t, replicas)
		w.approveProposals(w.strike(onlyArchive))
		w.rest()
		return w
	},
}

// grown has more data than fits on a volume of storage.size.
func grown(t *testing.T, replicas int32) *advised {
	t.Helper()
	w := atRestWith(t, replicas, sized("2Gi"), growingTo("16Gi"), compacting("1h"))
	w.overwrite(1, 700*mib)
	w.await("larger volumes", func() bool {
		return slices.ContainsFunc(w.servingPods(), func(p *corev1.Pod) bool {
			_, quota, _, _ := w.etcd.Space(string(p.UID))
			return quota > gib
		})
	})
	w.rest()
	w.overwrite(1, 850*mib)
	w.rest()
	return w
}

func (w *advised) rollBack() {
	w.askRestore(2, withConsent)
	w.rest()
	w.takeRestoreBack()
	w.rest()
}

func TestRecovery_AfterAPast(t *testing.T) {
	for i, name := range slices.Sorted(maps.Keys(pasts)) {
		for j, what := range sourceDisasters {
			replicas := []int32{1, 3, 5}[(i+j)%3]
			if what == oneTorn {
				replicas = 3 // a witness must be left
			}
			t.Run(fmt.Sprintf("%s/%d/%s", name, replicas, what), func(t *testing.T) {
				w := pasts[name](t, replicas)
				w.approveProposals(w.strike(what))
				w.rest()
				w.checkRestoresAtRest()
			})
		}
	}
}

func TestRecovery_ProposesTheLatestHistory(t *testing.T) {
	t.Run("among retained volumes", func(t *testing.T) {
		w := atRestWith(t, 1)
		discarded := pvcOf(w.pod("demo-0"))
		w.rollBack()
		acknowledged := w.retainVolumes(discarded)
		w.awaitPlan()
		sources := w.cluster().Status.QuorumLoss.Sources
		if second := sources[1]; !strings.Contains(ptr.Deref(second.Reason, ""), "from before the rollback of 20") {
			t.Errorf("the second source is %s: %s", second.Name, ptr.Deref(second.Reason, ""))
		}
		w.approveProposals(acknowledged)
	})
	t.Run("if the backup is from before a recovery", func(t *testing.T) {
		w := atRestWith(t, 1)
		acknowledged := w.strike(onlyArchive)
		w.approveProposals(acknowledged)
		w.rest()
		w.loseQuorum(0)
		w.approveProposals(acknowledged)
	})
	t.Run("but not an earlier one while an archive is unreachable", func(t *testing.T) {
		w := atRestWith(t, 3)
		w.archiveAll()
		w.loseQuorum(1)
		w.approve("")
		w.rest()
		w.archiveAll()
		w.losses.vault.away = true
		w.loseQuorum(0)
		if w.awaitPlan(); w.cluster().Status.QuorumLoss.Source != nil {
			t.Errorf("%s is proposed", *w.cluster().Status.QuorumLoss.Source)
		}
	})
	t.Run("but not one that a rollback has discarded", func(t *testing.T) {
		w := atRestWith(t, 1)
		put(w.world)
		w.steps(2)
		w.archiveAll()
		w.rollBack()
		w.loseQuorum(0)
		if w.awaitPlan(); w.cluster().Status.QuorumLoss.Source != nil {
			t.Errorf("%s is proposed", *w.cluster().Status.QuorumLoss.Source)
		}
	})
}

func TestRestore_GrowsTheVolumeForTheBackup(t *testing.T) {
	w := restoringNew(t, 2, noConsent, sized("2Gi"), growingTo("16Gi"))
	w.restores.size = 2 * gib
	w.rest()
	w.checkHolds(archived(2))
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if size := pvc.Status.Capacity.Storage(); size.Value() < 5*gib {
			t.Errorf("PVC %s has %s, whose quota is too small", pvc.Name, size)
		}
	}
}

func TestRestore_RequiresActionIfTheVolumeCannotGrow(t *testing.T) {
	for name, tt := range map[string]struct {
		limit      string
		expandable bool
		shows      string
	}{
		"the class forbids it": {"16Gi", false, "allowVolumeExpansion"},
		"maxSize is too small": {"3Gi", true, tooLarge},
	} {
		t.Run(name, func(t *testing.T) {
			w := restoringNew(t, 2, noConsent, sized("2Gi"), growingTo(tt.limit))
			w.restores.size, w.space.expandable = 2*gib, tt.expandable
			w.await("ActionRequired", func() bool {
				return meta.IsStatusConditionTrue(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired)
			})
			w.shows(tt.shows)
		})
	}
}

func TestAdvice_SourceDoesNotFit(t *testing.T) {
	w := atRestWith(t, 1, sized("2Gi"))
	acknowledged := w.strike(onlyArchive)
	w.losses.vault.size = 2 * gib
	w.follow(advice.Follows(t, reasons.MakeRoomForSource), func(text string) {
		if s := w.cluster().Status.QuorumLoss.Sources[0]; s.State != v1alpha1.SourceGood {
			t.Errorf("%s is called %s", s.Name, s.State)
		}
		patch := regexp.MustCompile(`-p '{"spec":(.*)}'`).FindStringSubmatch(text)[1]
		w.edit(func(s *v1alpha1.EtcdClusterSpec) { must(yaml.UnmarshalStrict([]byte(patch), s)) })
		w.approveProposals(acknowledged)
	})
}
