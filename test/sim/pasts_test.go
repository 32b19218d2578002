package sim

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
)

const disasterAfterPast = "a cluster with a past suffers a disaster"

// pastScenarios create their own cluster, so they belong to no theme.
func pastScenarios(w *world) []action {
	return []action{{disasterAfterPast, 0, noCluster, func(r *draws) { sufferAfterPast(r, w) }}}
}

// pasts are what a cluster may have been through before a disaster.
var pasts = map[string]func(*draws, *world){
	"growth": func(_ *draws, w *world) { w.grow() },
	"scaling": func(r *draws, w *world) {
		scale(w, pick(r, "to", slices.DeleteFunc([]int32{1, 3, 5}, func(n int32) bool { return n == *w.cluster().Spec.Replicas })))
	},
	"an upgrade": func(_ *draws, w *world) {
		w.editVersion(map[string]string{"3.5": "3.6.14", "3.6": "3.7.2", "3.7": "3.7.3"}[releases.Minor(w.latch().Version)])
	},
	"a rollback": func(_ *draws, w *world) {
		w.askRestore(int64(len(w.restores.done)+1), withConsent)
		w.comeToRest()
		w.takeRestoreBack()
	},
	"a recovery": sufferDisaster,
}

// sufferAfterPast creates a cluster, and lets it go through up to three events and a disaster.
func sufferAfterPast(r *draws, w *world) {
	create(w, pick(r, "replicas", []int32{1, 3, 5}), false, release(pick(r, "version", []string{"3.5.35", "3.6.14"})),
		sized("2Gi"), growingTo("16Gi"), compacting("1h"))
	for range number(r, "events", 1, 3) {
		w.comeToRest()
		if past := pasts[pick(r, "past", slices.Sorted(maps.Keys(pasts)))]; !w.failed() {
			past(r, w)
		}
	}
	if w.comeToRest(); !w.failed() {
		sufferDisaster(r, w)
	}
	if w.comeToRest(); !w.failed() {
		w.checkRestoresAtRest()
	}
}

const (
	retained = "only the PersistentVolumes are retained"
	// unsaved follows a recovery whose cluster has not been backed up.
	unsaved = "all volumes are lost again before the next backup"
)

// sufferDisaster draws a disaster and the kind of backup, and follows the status.
func sufferDisaster(r *draws, w *world) {
	last := w.losses.descents[w.formed]
	what := pick(r, "disaster", slices.DeleteFunc(slices.Concat([]string{retained, unsaved}, sourceDisasters, partialDisasters), func(what string) bool {
		return what == oneTorn && *w.cluster().Spec.Replicas == 1 || // a witness must be left
			what == unsaved && (!last.Recovered || last.Replaces != w.losses.vault.cluster)
	}))
	switch what {
	case retained:
		recoverRetained(w, w.retiredPVCs(flip(r, "with those of earlier clusters"))...)
	case unsaved:
		w.loseQuorum(0)
		w.approveProposals(w.losses.vault.values)
	case volumesFull:
		w.recoverFromFullVolumes(pick(r, "expansion", failedExpansions))
	case archiveHole:
		w.approveProposals(w.loseAllAndASegment())
	case uploadsFailed:
		w.approveProposals(w.loseAllWithBuffer())
	case namespaceAndHole:
		w.restoreUpToHole()
	case pvcsDeleted:
		w.approveProposals(w.deleteAllPVCs())
	default:
		w.approveProposals(w.strikeWith(what, pick(r, "backup", []string{continuous, scheduled})))
	}
}

// retiredPVCs names all retired PVCs, or none.
func (w *world) retiredPVCs(wanted bool) (names []string) {
	for _, pvc := range view[*corev1.PersistentVolumeClaim](w.store) {
		if wanted && pvc.Annotations[metadata.AnnotationRetired] != "" {
			names = append(names, pvc.Name)
		}
	}
	return names
}

// comeToRest waits until the cluster is Ready for its spec, and writes to it.
func (w *world) comeToRest() {
	w.within(2*time.Hour, "Ready", func() { w.step(0) }, func() bool {
		c := w.cluster()
		ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
		return ready != nil && ready.ObservedGeneration == c.Generation && asSpecified(w)
	})
	w.steps(2)
}

// grow writes more data than fits on a volume of storage.size.
func (w *world) grow() {
	quotaGrew := func() bool {
		return slices.ContainsFunc(w.servingPods(), func(p *corev1.Pod) bool {
			_, quota, _, _ := w.etcd.Space(string(p.UID))
			return quota > gib
		})
	}
	if quotaGrew() {
		return
	}
	w.fill(700 * mib)
	w.within(2*time.Hour, "larger volumes", func() { w.step(0) }, quotaGrew)
	w.comeToRest()
	w.fill(130 * mib) // with the first value, that is more than the quota of 2Gi allows
}

func (w *advised) rollBack() {
	w.askRestore(2, withConsent)
	w.rest()
	w.takeRestoreBack()
	w.rest()
}

func TestRecovery_AfterAPast(t *testing.T) {
	count := *disastersFlag
	if count == 0 {
		count = map[bool]uint64{false: 15, true: 100}[*gateFlag]
	}
	for n := range count {
		seed := max(1, *seedFlag) + n
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if p := play(t, seed, func(p *player) { p.perform(entry{action: disasterAfterPast}) }); p.failed() {
				t.Errorf("%s\n%s\n%s", p.failures[0], p.recorded(), strings.Join(p.trace[max(0, len(p.trace)-25):], "\n"))
			} else if len(p.skipped) > 0 {
				t.Error(p.skipped)
			}
		})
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

func TestRecovery_TriesTheQuotaFirst(t *testing.T) {
	w := withoutQuorum(t, 1)
	survivor := w.podsWithoutHelpers()[0]
	w.obstacles.admission = func(obj client.Object) error {
		if _, is := obj.(*corev1.PersistentVolumeClaim); !is {
			return nil
		}
		return apierrors.NewForbidden(corev1.Resource("persistentvolumeclaims"), obj.GetName(), errors.New("exceeded quota: "+
			"disks, requested: persistentvolumeclaims=1, used: persistentvolumeclaims=3, limited: persistentvolumeclaims=3"))
	}
	w.approve("")
	w.steps(5)
	asked := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired)
	if asked.Reason != reasons.QuotaExceeded.Reason {
		t.Errorf("ActionRequired is %s: %s", asked.Reason, asked.Message)
	}
	if w.wait(5 * time.Minute); w.pod(survivor.Name).UID != survivor.UID || len(w.recoveries()) > 0 {
		t.Error("the survivor was stopped")
	}
	w.obstacles.admission = nil
	w.rest()
}

func TestAdvice_EphemeralClusterHasAnArchive(t *testing.T) {
	w := atRestWith(t, 1, inMemory)
	w.archiveAll()
	w.steps(2)
	w.dataLost = true
	w.deletePods("demo-0")
	w.follow(advice.Follows(t, reasons.RestoreIntoVolumes), func(string) {
		w.shows("kubectl quorate restore demo-restored --archive vault -n " + namespace)
		w.agreeTo(state.EmptySource, completely)
	})
}

// pastMutants break what a disaster after a past relies on.
func pastMutants() []mutant {
	const facts = planDir + "facts/"
	return []mutant{
		{
			name: "size a recovered volume for the spec", breaks: "a recovery has room for the data, up to storage.maxSize",
			edits: []mutation{{facts + "quorumloss/obstacle.go", "size := max(sizing.CommonVolumeSize(c), volumes.MaxSize(c))",
				"size := max(sizing.CommonVolumeSize(c), volumes.MaxSize(c))\nif MUTANT {\nsize = volumes.SpecSize(c)\n}"}},
		},
		{
			name: "take an earlier history for another cluster", breaks: "the latest history is proposed",
			edits: []mutation{{facts + "quorumloss/descent.go", "if !ended || f.Revision == 0 {", "if !ended || f.Revision == 0 || MUTANT {"}},
		},
		{
			name: "prefer an earlier history", breaks: "histories are ordered by descent",
			edits: []mutation{
				{facts + "quorumloss/choice.go", "cmp.Compare(b.successors, a.successors),", "cmp.Compare(b.successors, a.successors)*(1-2*state.OneIf(MUTANT)),"},
				{facts + "quorumloss/choice.go", "if best.State == v1alpha1.SourceGood && own {", "if best.State == v1alpha1.SourceGood && (own || MUTANT) {"},
			},
		},
	}
}
