package sim

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
)

// The disasters of leaveSources. After each, some source still has every acknowledged write.
const (
	onlyArchive    = "only the archive is left"
	archiveAway    = "only the archive is left, and it is unreachable at first"
	volumesBehind  = "all volumes come back from an older copy"
	oneTorn        = "all volumes come back, and one is torn"
	noWAL          = "every volume loses its write-ahead log"
	salvagesFailed = "every volume fails after its inspection"
)

var sourceDisasters = []string{onlyArchive, archiveAway, volumesBehind, oneTorn, noWAL, salvagesFailed}

// leaveSources causes a disaster, approves whatever the status proposes, and compares the result with the writes that
// clients saw acknowledged.
func leaveSources(r *draws, w *world) {
	acknowledged := w.strike(pick(r, "what", sourceDisasters))
	w.approveProposals(acknowledged)
}

// The kinds of backup. A scheduled snapshot lacks the last writes.
const continuous, scheduled = "continuous", "scheduled"

// strike causes one of the sourceDisasters, and returns the acknowledged writes.
func (w *world) strike(what string) []string { return w.strikeWith(what, continuous) }

// strikeWith returns only the writes that an intact source holds.
func (w *world) strikeWith(what, backup string) []string {
	w.snapshot()
	w.archiveAll()
	put(w)
	w.tick()
	w.tick()
	if what != noWAL && backup == continuous {
		w.archiveAll()
	}
	if what != volumesBehind {
		w.snapshot()
	}
	before, acknowledged := w.truth(), w.etcd.AcknowledgedWrites(w.formed)
	if backup == scheduled && what != noWAL && what != oneTorn {
		acknowledged = w.losses.vault.values
	}
	if w.losses.vault.away = what == archiveAway; what == onlyArchive || what == archiveAway {
		w.loseQuorum(0)
		return acknowledged
	}
	for i, pod := range w.podsWithoutHelpers() {
		if what == noWAL {
			w.etcd.Stop(string(pod.UID))
		} else {
			w.restoreCopy(pod)
		}
		if what != oneTorn || i == 0 {
			w.kube.diskOf(pod).flaw = map[string]flaw{oneTorn: torn, noWAL: withoutWAL, salvagesFailed: failsSalvage}[what]
		}
	}
	w.keepVolumes(before)
	return acknowledged
}

// approveProposals follows the status until another cluster serves, and checks that it has these writes.
func (w *world) approveProposals(acknowledged []string) {
	lost := w.formed
	for range 800 {
		w.step(0)
		switch loss := w.cluster().Status.QuorumLoss; {
		case w.failed():
			return
		case w.formed != lost && w.formed != 0:
			w.checkHolds(acknowledged)
			return
		case w.followPrintedFix():
		case loss == nil:
		case loss.Source == nil && w.hasBrokenDescent():
			w.agreeTo(loss.Sources[0].Name, completely) // the user must choose, and takes the best
		case loss.Source == nil:
			w.losses.vault.away = false
		case !w.losses.agreed[loss.ID] && says(w.requiredAction(), "kubectl quorate recover "+clusterName):
			w.checkPlanIsReadable(loss)
			w.agree(completely)
		}
	}
	w.fail("following the status does not end the recovery: %s", describeStatus(w.cluster()))
}

// hasBrokenDescent reports whether a retained PVC has lost its data or its log, which show how its cluster relates to the
// others.
func (w *world) hasBrokenDescent() bool {
	return slices.ContainsFunc(view[*corev1.PersistentVolumeClaim](w.store), func(pvc *corev1.PersistentVolumeClaim) bool {
		d := w.kube.disks[pvc.Spec.VolumeName]
		return len(pvc.Annotations) == 0 && (d.lost || d.flaw == withoutWAL)
	})
}

func (w *world) checkHolds(acknowledged []string) {
	has := w.etcd.AcknowledgedWrites(w.formed)
	for _, value := range acknowledged {
		if !slices.Contains(has, value) {
			w.fail("the recovery lost the acknowledged write %s, which a source still held", value)
			return
		}
	}
}

// retainVolumes leaves what a user has after binding the PersistentVolumes of a deleted namespace again: PVCs without
// labels or annotations. It then creates the same EtcdCluster, and returns the acknowledged writes.
// Of earlier clusters, only the PVCs in keep remain.
func (w *world) retainVolumes(keep ...string) []string {
	put(w)
	w.tick()
	old, acknowledged := w.cluster(), w.etcd.AcknowledgedWrites(w.formed)
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		if pvc.Annotations[metadata.AnnotationRetired] != "" && !slices.Contains(keep, pvc.Name) {
			w.deleteKept(pvc)
			continue
		}
		pvc.Labels, pvc.Annotations, pvc.OwnerReferences = nil, nil, nil
		w.store.put(pvc)
	}
	w.deleteCluster(background)
	w.discard()
	for _, cm := range all[*corev1.ConfigMap](w.store) {
		deleteNamed(w, "ConfigMap", cm.Name)
	}
	w.mustReach("the Pods are gone", func() bool { return len(view[*corev1.Pod](w.store)) == 0 })
	create(w, *old.Spec.Replicas, false, func(s *v1alpha1.EtcdClusterSpec) { s.Version, s.Storage = old.Status.Version, old.Spec.Storage })
	return acknowledged
}

// deleteKept has the user delete a PVC that the operator must keep.
func (w *world) deleteKept(pvc *corev1.PersistentVolumeClaim) {
	delete(w.losses.kept, pvc.UID)
	delete(w.restores.kept, pvc.UID)
	deleteNamed(w, "PersistentVolumeClaim", pvc.Name)
}

func recoverRetained(w *world, keep ...string) {
	if w.losses.vault.cluster != 0 {
		w.archiveAll()
	}
	w.approveProposals(w.retainVolumes(keep...))
	for _, pvc := range all[*corev1.PersistentVolumeClaim](w.store) {
		if len(pvc.Labels) == 0 { // as the recipe ends
			w.deleteKept(pvc)
		}
	}
}

func TestRecovery_KeepsWhatAnySourceHolds(t *testing.T) {
	for _, what := range sourceDisasters {
		t.Run(what, func(t *testing.T) {
			w := atRestWith(t, 3)
			w.approveProposals(w.strike(what))
			w.rest()
			w.checkRestoresAtRest()
		})
	}
}

func TestRecovery_NamedBackupComesBeforeStartingEmpty(t *testing.T) {
	w := withoutQuorum(t, 0)
	w.askRestore(4, noConsent)
	w.awaitPlan()
	if w.wait(time.Minute); w.cluster().Status.QuorumLoss.Source != nil {
		t.Fatalf("a source is proposed: %s", describeStatus(w.cluster()))
	}
	asked := meta.FindStatusCondition(w.cluster().Status.Conditions, v1alpha1.ConditionActionRequired).Message
	w.approveRestore(asked)
	w.rest()
	w.checkHolds(archived(4))
}

func TestRecovery_LeasedKeysChangedBeforeTheSwitch(t *testing.T) {
	w := stalledRecovery(t)
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Recovery.LeasedKeys = new(v1alpha1.LeasedKeysDrop) })
	w.await("a salvage that drops leased keys", func() bool {
		return slices.ContainsFunc(view[*corev1.Pod](w.store), func(p *corev1.Pod) bool {
			return slices.Contains(p.Spec.Containers[0].Command, "--drop-leased-keys")
		})
	})
	w.obstacles.runtime = nil
	w.deletePods(jobs.SeedPodName(clusterName, w.cluster().Spec.Recovery.QuorumLossID))
	w.rest()
}

func TestAdvice_RecoverySources(t *testing.T) {
	t.Run("the chosen one fails", func(t *testing.T) {
		w := atRestWith(t, 1)
		acknowledged := w.strike(salvagesFailed)
		w.approve("")
		w.follow(advice.Follows(t, reasons.ApproveNextSource), w.approve)
		w.checkHolds(acknowledged)
	})
	t.Run("the chosen volume is lost", func(t *testing.T) {
		w := atRestWith(t, 5)
		w.loseQuorum(2)
		w.cannotRun("ContainerCreating", "", isSeedPod)
		w.approve("")
		w.await("the Pod of the recovery", func() bool { return slices.ContainsFunc(view[*corev1.Pod](w.store), isSeedPod) })
		chosen := w.recoveries()[0].Loss.ChosenSource().Volume.Volume
		w.detach(existing[*corev1.PersistentVolumeClaim](w, chosen))
		w.obstacles.runtime = nil
		w.follow(advice.Follows(t, reasons.ApproveNextSource), w.approve)
	})
	t.Run("an older one is chosen", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.strike(volumesBehind)
		w.awaitPlan()
		w.agreeTo("demo-0", completely)
		w.rest()
		w.shows("lineage of archive/vault")
		w.follow(advice.Follows(t, reasons.FetchGivenUpWrites), w.editing(func(s *v1alpha1.EtcdClusterSpec) { s.Recovery = nil }))
	})
	t.Run("one that may complete a majority cannot be read", func(t *testing.T) {
		w := atRestWith(t, 3)
		before, pod := w.truth(), w.pod("demo-1")
		w.kube.diskOf(pod).flaw = unreadable
		w.cannotRun("CreateContainerError", "input/output error", func(p *corev1.Pod) bool { return p.Name == pod.Name })
		w.deletePods(pod.Name)
		w.detach(w.keepVolumes(before)[2])
		w.follow(advice.Follows(t, reasons.MakeVolumeReadable), func(string) {
			if w.cluster().Status.QuorumLoss != nil {
				t.Error("an unreadable volume counts as lost")
			}
			w.kube.diskOf(pod).flaw, w.obstacles.runtime = flawless, nil
		})
	})
	t.Run("retained volumes are given up", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.retainVolumes()
		w.follow(advice.Follows(t, reasons.AcceptPlan), func(string) { w.agreeTo(state.EmptySource, completely) })
		w.shows("which PVC demo-0-")
	})
}

// sourceMutants break the choice among the sources of a recovery.
func sourceMutants() []mutant {
	broken := func(name, breaks string, edit mutation) mutant {
		return mutant{name: name, breaks: breaks, themes: "recovery", focus: "sources|retained", edits: []mutation{edit}}
	}
	return []mutant{
		broken("prefer a volume to a newer archive", "no acknowledged write is lost that the archive holds",
			mutation{planDir + "facts/quorumloss/choice.go", "all = slices.Insert(all, at, a)", "all = slices.Insert(all, max(at, state.OneIf(MUTANT)*len(all)), a)"}),
		broken("ignore the witnesses of a volume", "a source that a witness contradicts is not proposed",
			mutation{planDir + "facts/quorumloss/choice.go", "case !compared:", "case !compared || MUTANT:"}),
		broken("take an unreadable source for empty", "starting empty is not proposed while a source could not be read",
			mutation{planDir + "facts/quorumloss/choice.go", "== len(loss.Sources) {", "+state.OneIf(MUTANT)*len(loss.SourceNames(v1alpha1.SourceUnknown)) == len(loss.Sources) {"}),
		broken("take a volume without a log for empty", "a database without its write-ahead log is a source",
			mutation{planDir + "facts/quorumloss/examination.go", "|| (!c.Ephemeral() && health.WhyStorageLost", "|| (!MUTANT && !c.Ephemeral() && health.WhyStorageLost"}),
		broken("go on to the next source without consent", "a consent does not carry over to another source",
			mutation{planDir + "rules/reseed/consent.go", "case !agreed:", "case !agreed && !MUTANT:"}),
		broken("start empty beside retained volumes", "no cluster starts empty next to a PVC with a member's name",
			mutation{planDir + "rules/recovery/recovery.go", "if quorumloss.WouldIgnoreEarlierData(w.Cluster) {", "if quorumloss.WouldIgnoreEarlierData(w.Cluster) && !MUTANT {"}),
	}
}
