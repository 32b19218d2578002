package sim

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/test/advice"
)

// Invariant: after a disaster, a user who only does what ActionRequired says ends with a Ready cluster that has the
// newest readable data. approveProposals is that user.

// Disasters after which the data is readable, but not as it is, or not to its end.
const (
	volumesFull      = "all volumes are full, and cannot be expanded"
	archiveHole      = "only the archive is left, and it lacks a segment"
	uploadsFailed    = "only the archiver has the last writes"
	namespaceAndHole = "the manifest is applied again, and its archive lacks a segment"
	pvcsDeleted      = "all PVCs are deleted"
)

var partialDisasters = []string{volumesFull, archiveHole, uploadsFailed, namespaceAndHole, pvcsDeleted}

const classForbids, noResizer = "the class forbids it", "there is no resizer"

var failedExpansions = []string{classForbids, noResizer}

// requiredAction is the message of ActionRequired, if that is true for the current spec.
func (w *world) requiredAction() string {
	c := w.cluster()
	asked := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionActionRequired)
	if asked == nil || asked.Status != metav1.ConditionTrue || asked.ObservedGeneration != c.Generation {
		return ""
	}
	return asked.Message
}

var (
	printedRestore = regexp.MustCompile(`-p '{"spec":{"restore":(.*)}}'`)
	printedSize    = regexp.MustCompile(`Set storage.size to (\w+)`)
)

// followPrintedFix does what ActionRequired asks for, other than an approval, and reports whether there was anything.
func (w *world) followPrintedFix() bool {
	switch text := w.requiredAction(); {
	case printedRestore.MatchString(text):
		w.editSpec("the printed patch", func(s *v1alpha1.EtcdClusterSpec) {
			must(yaml.UnmarshalStrict([]byte(printedRestore.FindStringSubmatch(text)[1]), s.Restore))
			w.restores.last = s.Restore.DeepCopy()
		})
	case printedSize.MatchString(text):
		w.editSpec("the printed size", sized(printedSize.FindStringSubmatch(text)[1]))
	case says(text, "raise storage.maxSize"):
		w.editSpec("a larger maxSize", func(s *v1alpha1.EtcdClusterSpec) { s.Storage.MaxSize.Add(resource.MustParse("8Gi")) })
	case says(text, "describe etcdarchive "+vaultName) && w.losses.vault.buffered != nil: // test/backups follows that
		v := &w.losses.vault
		v.values, v.buffered = v.buffered, nil
		w.reportArchiver(nil)
	default:
		return false
	}
	return true
}

// checkPlanIsReadable checks that the plan names its members, and the revisions behind a hole in its source.
func (w *world) checkPlanIsReadable(loss *v1alpha1.QuorumLossStatus) {
	for _, m := range loss.Missing {
		if !strings.HasPrefix(m.Name, clusterName+"-") {
			w.fail("the user must confirm %s, which is not the name of a member", m.Name)
		}
	}
	v := w.losses.vault
	lost := fmt.Sprintf("revisions %d to %d", v.revision()+1, v.revision()+v.beyondHole)
	if v.beyondHole > 0 && v.cluster == w.formed && !says(loss.MayBeLost, lost) {
		w.fail("the plan does not say that it loses %s: %s", lost, loss.MayBeLost)
	}
}

// writeOnce returns all acknowledged writes after one more.
func (w *world) writeOnce() []string {
	put(w)
	w.tick()
	w.tick()
	return w.etcd.AcknowledgedWrites(w.formed)
}

// fillVolumes makes etcd crash on any volume that is no larger than today's, and returns the acknowledged writes.
func (w *world) fillVolumes(expansion string) []string {
	acknowledged, pods := w.writeOnce(), w.podsWithoutHelpers()
	capacity := func(pod *corev1.Pod) int64 {
		pvc, _ := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcOf(pod))
		return pvc.Status.Capacity.Storage().Value()
	}
	full := capacity(pods[0])
	w.obstacles.process = func(pod *corev1.Pod) *corev1.ContainerStateTerminated {
		if capacity(pod) > full {
			return nil
		}
		return &corev1.ContainerStateTerminated{ExitCode: 1, Message: fatal("write 0.tmp: no space left on device")}
	}
	w.space.expandable = expansion != classForbids
	w.obstacles.resizer = func(*corev1.PersistentVolumeClaim) bool { return true }
	before := w.truth()
	for _, pod := range pods {
		w.etcd.Stop(string(pod.UID))
	}
	w.keepVolumes(before)
	return acknowledged
}

func (w *world) recoverFromFullVolumes(expansion string) {
	if w.approveProposals(w.fillVolumes(expansion)); !w.failed() {
		w.comeToRest()
	}
	w.obstacles, w.space.expandable = obstacles{}, true
	if w.losses.vault.cluster != 0 {
		w.archiveAll()
	}
}

func (w *world) loseAllAndASegment() []string {
	readable := w.writeOnce()
	w.archiveAll()
	w.writeOnce()
	w.losses.vault.beyondHole = int64(len(w.writeOnce()) - len(readable))
	w.loseQuorum(0)
	return readable
}

func (w *world) loseAllWithBuffer() []string {
	w.writeOnce()
	w.archiveAll()
	received := w.writeOnce()
	w.losses.vault.buffered = received
	w.loseQuorum(0)
	w.reportArchiver(new(int64(len(received) + 1)))
	return received
}

// reportArchiver writes what the controller of EtcdArchives would during an outage.
func (w *world) reportArchiver(received *int64) {
	a, _ := get[*v1alpha1.EtcdArchive](w.store, namespace, vaultName)
	a.Status.StoredRevision, a.Status.ReceivedRevision = new(w.losses.vault.revision()), received
	w.store.put(a)
}

func (w *world) deleteAllPVCs() []string {
	acknowledged := w.strike(onlyArchive)
	for _, pvc := range w.pvcsWith(w.latch().Token) {
		w.deleteKept(pvc)
	}
	return acknowledged
}

// reapplyWithHole destroys the cluster, creates it again with an automatic restore, and returns the readable writes.
func (w *world) reapplyWithHole() []string {
	spec := w.cluster().Spec
	spec.Recovery, spec.Restore = nil, &v1alpha1.RestoreSpec{
		IfEmpty: new(v1alpha1.IfEmptyStart), From: v1alpha1.RestoreSource{Archive: &v1alpha1.ArchiveLocation{
			Folder: "shop/demo", Destination: v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "backups"}},
		}},
	}
	clear(w.losses.kept)
	w.destroy(false)
	w.restores.latest, w.restores.holeAfter = newestRevision, 2
	w.restores.last, w.restores.fromBirth = spec.Restore.DeepCopy(), true
	create(w, *spec.Replicas, false, func(s *v1alpha1.EtcdClusterSpec) { *s = spec })
	return archived(2)
}

func (w *world) restoreUpToHole() {
	if w.approveProposals(w.reapplyWithHole()); !w.failed() {
		w.comeToRest()
		w.takeRestoreBack()
	}
	w.restores.holeAfter = 0
	if w.losses.vault.cluster != 0 {
		w.archiveAll()
	}
}

func TestAdvice_FullVolumesCannotGrow(t *testing.T) {
	for _, expansion := range failedExpansions {
		t.Run(expansion, func(t *testing.T) {
			w := atRestWith(t, 3, sized("2Gi"))
			acknowledged := w.fillVolumes(expansion)
			if minutesPass(w.world, 6); w.cluster().Status.QuorumLoss != nil {
				t.Error("a recovery is offered before an expansion was tried")
			}
			w.edit(sized("4Gi"))
			w.follow(advice.Follows(t, reasons.RecoverToNewVolumes), func(string) {
				if status := describeStatus(w.cluster()); says(status, "quorate replace") || says(status, "lost its data") {
					t.Errorf("the status misleads: %s", status)
				}
				w.approveProposals(acknowledged)
			})
		})
	}
	t.Run("but the class is corrected", func(t *testing.T) {
		w := atRestWith(t, 3, sized("2Gi"))
		w.fillVolumes(classForbids)
		w.edit(sized("4Gi"))
		w.awaitPlan()
		w.space.expandable, w.obstacles.resizer = true, nil
		if w.rest(); len(w.recoveries()) > 0 || w.cluster().Status.QuorumLoss != nil {
			t.Errorf("the plan is not withdrawn: %s", describeStatus(w.cluster()))
		}
	})
}

func TestAdvice_ArchiverHasNewerWrites(t *testing.T) {
	w := atRestWith(t, 1)
	received := w.loseAllWithBuffer()
	w.follow(advice.Follows(t, reasons.UploadBeforeRecovery), func(string) {
		if loses := ptr.Deref(w.cluster().Status.QuorumLoss.Sources[0].Loses, ""); !says(loses, fmt.Sprint("to ", len(received)+1)) {
			t.Errorf("the archive loses %s", loses)
		}
		w.approveProposals(received)
	})
}

func TestRecovery_UnreadableArchiveNamesItsBuffer(t *testing.T) {
	w := atRestWith(t, 1)
	w.loseAllWithBuffer()
	w.losses.vault.away = true
	w.awaitPlan()
	for range 90 { // it is inspected again after a minute
		w.step(0)
		if reason := *w.cluster().Status.QuorumLoss.Sources[0].Reason; strings.Count(reason, "archiver") != 1 {
			t.Fatalf("the note on the archive is: %s", reason)
		}
	}
}

func TestAdvice_AutomaticRestoreMeetsAHole(t *testing.T) {
	w := atRestWith(t, 1)
	readable := w.reapplyWithHole()
	w.follow(advice.Follows(t, reasons.RestoreFallback), func(string) { w.approveProposals(readable) })
}

// deadEndMutants each take away one way out.
func deadEndMutants() []mutant {
	broken := func(name, file, from, to string) mutant {
		return mutant{name: name, breaks: "following the status leads to the newest readable data", edits: []mutation{{file, from, to}}}
	}
	return []mutant{
		broken("count a full volume as startable", planDir+"facts/quorumloss/sources.go",
			"|| sizing.NeedsNewVolume", "|| !MUTANT && sizing.NeedsNewVolume"),
		broken("recover beyond a hole in the archive", "internal/cluster/resources/jobs/seed_pod.go",
			"if source.Reached > 0 {", "if source.Reached > 0 && !MUTANT {"),
		broken("advise a recovery before the last upload", planDir+"rules/recovery/recovery.go",
			"loss.ArchiveWithUnstoredWrites(); s != nil {", "loss.ArchiveWithUnstoredWrites(); s != nil && !MUTANT {"),
		broken("offer nothing after a refused restore", planDir+"procedures/seeding/seed.go",
			"if s.Fallback != nil &&", "if s.Fallback != nil && !MUTANT &&"),
		broken("forget the names of vanished members", "internal/operator/status/status.go",
			"if !c.Formed() || c.Etcd.Listed {", "if !c.Formed() || c.Etcd.Listed || MUTANT {"),
	}
}
