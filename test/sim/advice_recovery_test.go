package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/advice"
)

// withoutQuorum is a cluster of three that has permanently lost the volumes of all members but some.
func withoutQuorum(t *testing.T, left int, edits ...specEdit) *advised {
	t.Helper()
	w := atRestWith(t, 3, edits...)
	w.loseQuorum(left)
	return w
}

func (w *advised) awaitPlan() {
	w.t.Helper()
	w.await("a recovery plan", func() bool { return w.cluster().Status.QuorumLoss != nil })
}

// approve is kubectl quorate recover.
func (w *advised) approve(string) {
	w.t.Helper()
	w.awaitPlan()
	w.agree(completely)
}

func isSeedPod(pod *corev1.Pod) bool {
	return pod.Labels[metadata.ComponentLabel] == metadata.ComponentSalvage
}

// stalledRecovery is a recovery whose Pod does not start.
func stalledRecovery(t *testing.T) *advised {
	t.Helper()
	w := withoutQuorum(t, 1)
	w.cannotRun("ContainerCreating", "", isSeedPod)
	w.approve("")
	w.await("the Pod of the recovery", func() bool { return slices.ContainsFunc(view[*corev1.Pod](w.store), isSeedPod) })
	return w
}

// cancelRecovery does what the advice says, brings the lost volumes back, and sets the new one aside as the status asks.
func (w *advised) cancelRecovery(text string) {
	w.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Recovery = nil })
	deleteNamed(w.world, "ConfigMap", w.named(text, "delete the ConfigMap "))
	w.comeBack()
	w.comeBack()
	w.steps(5)
	w.discardSalvaged()
	modify(w, w.named(describeStatus(w.cluster()), "cannot read PersistentVolumeClaim "), func(c *corev1.PersistentVolumeClaim) {
		w.shows("remove its label " + metadata.LabelCluster)
		delete(c.Labels, metadata.LabelCluster)
	})
}

func TestAdvice_MajorityLostItsData(t *testing.T) {
	t.Run("and a volume comes back", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		w.follow(advice.Follows(t, reasons.BringBackOrSeePlan), func(string) { w.comeBack() })
	})
	t.Run("and the plan is approved", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		w.follow(advice.Follows(t, reasons.BringBackOrApprove), w.approve,
			advice.Follows(t, reasons.ConfirmMissing))
	})
	t.Run("and another plan was approved", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		w.awaitPlan()
		w.agree(wrongID)
		w.follow(advice.Follows(t, reasons.ReviewOtherLoss), w.approve)
	})
	t.Run("and the approval is incomplete", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		w.awaitPlan()
		w.agree(incomplete)
		w.follow(advice.Follows(t, reasons.CompleteApproval), w.approve)
	})
	t.Run("and the operator does not know its image", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		w.operators[0].reconciler.Observer.OperatorImage = ""
		w.follow(advice.Follows(t, reasons.SetImageFlag), func(text string) {
			w.restart(0)
			w.approve(text)
		})
	})
	t.Run("while a restore waits for its data", func(t *testing.T) {
		w := withoutQuorum(t, 1)
		w.restores.storeAway = true
		w.askRestore(1, withConsent)
		w.follow(advice.Follows(t, reasons.RemoveRestoreToRecover), func(text string) {
			w.takeRestoreBack()
			w.steps(10)
			w.approve(text)
		})
	})
}

func TestAdvice_DisksOfMajorityGone(t *testing.T) {
	w := atRestWith(t, 3)
	w.keepVolumes(w.truth())
	lost := []string{pvcOf(w.pod("demo-1")), pvcOf(w.pod("demo-2"))}
	w.cannotRun("ContainerCreating", "", func(p *corev1.Pod) bool { return slices.Contains(lost, pvcOf(p)) })
	w.deletePods("demo-1", "demo-2")
	w.follow(advice.Follows(t, reasons.SeeLostLocalDisks), func(text string) {
		for _, pvc := range lost { // as the runbook says
			deleteNamed(w.world, "PersistentVolumeClaim", pvc)
		}
		w.deletePods("demo-1", "demo-2")
		w.approve(text)
	})
}

func TestAdvice_OnlyVolumeUnusable(t *testing.T) {
	t.Run("it is damaged", func(t *testing.T) {
		w := atRestWith(t, 1)
		disk := w.kube.diskOf(w.pod("demo-0"))
		disk.damaged = true
		w.etcd.Stop(string(w.pod("demo-0").UID))
		w.follow(advice.Follows(t, reasons.RepairOrChooseSource), func(string) { disk.damaged = false })
	})
	t.Run("its node is gone", func(t *testing.T) {
		w := atRestWith(t, 1)
		node := w.pod("demo-0").Spec.NodeName
		w.kube.deleteNode(node)
		w.follow(advice.Follows(t, reasons.BringNodeBackOrChooseSource), func(string) { w.rejoin(node) })
	})
}

func TestAdvice_EphemeralMajorityLost(t *testing.T) {
	w := atRestWith(t, 3, inMemory)
	w.dataLost = true
	node := w.pod("demo-0").Spec.NodeName
	w.deletePods("demo-1", "demo-2")
	w.kube.powerOff(node)
	first := advice.Follows(t, reasons.AwaitServing)
	w.asks(first)
	w.kube.powerOn(node)
	w.follow(advice.Follows(t, reasons.SaveThenDeletePod), func(text string) {
		if process, _ := w.etcd.State(string(w.pod("demo-0").UID)); !process.Running {
			t.Error("there is no etcd to save a snapshot from")
		}
		w.deletePods("demo-0")
		w.approve(text)
	})
	w.recovers(first)
}

func TestAdvice_RecoveryStalls(t *testing.T) {
	t.Run("and is canceled", func(t *testing.T) {
		w := stalledRecovery(t)
		w.follow(advice.Follows(t, reasons.CancelRecovery), w.cancelRecovery)
	})
	t.Run("and a missing volume comes back", func(t *testing.T) {
		w := stalledRecovery(t)
		w.comeBack()
		w.follow(advice.Follows(t, reasons.UndoOrCancelRecovery), w.cancelRecovery)
	})
	t.Run("and the latch is deleted", func(t *testing.T) {
		w := stalledRecovery(t)
		latch := existing[*corev1.ConfigMap](w, "demo-latch")
		deleteNamed(w.world, "ConfigMap", latch.Name)
		w.obstacles.runtime = nil
		w.follow(advice.Follows(t, reasons.RecreateRecord), func(string) { w.putBack(latch) })
	})
	t.Run("because no node can attach both volumes", func(t *testing.T) {
		w := stalledRecovery(t)
		pod := all[*corev1.Pod](w.store)[0]
		first := existing[*corev1.PersistentVolumeClaim](w, pvcsOf(pod)[1]).UID
		w.obstacles.runtime = nil
		w.cannotSchedule("3 node(s) had volume node affinity conflict", func(p *corev1.Pod) bool {
			pvc, exists := get[*corev1.PersistentVolumeClaim](w.store, namespace, pvcsOf(pod)[1])
			return isSeedPod(p) && exists && pvc.UID == first
		})
		w.deletePods(pod.Name)
		w.follow(advice.Follows(t, reasons.DeleteUnattachablePVC), func(text string) {
			deleteNamed(w.world, "PersistentVolumeClaim", w.named(text, "delete the PVC "))
		})
	})
}

func TestAdvice_CorruptAlarmAfterRecovery(t *testing.T) {
	w := withoutQuorum(t, 1)
	w.approve("")
	w.rest()
	w.raiseCorrupt()
	w.follow(advice.Follows(t, reasons.AcceptData), func(string) { w.disarm() })
}

// restoredByTool is a cluster whose volumes a backup tool has restored, with or without the Pods.
func restoredByTool(t *testing.T, withPods bool) *advised {
	t.Helper()
	w := atRestWith(t, 3)
	before := w.truth()
	w.snapshot()
	for _, pod := range w.podsWithoutHelpers() {
		if restored := w.restoreCopy(pod); withPods {
			must(w.store.create(restored))
		}
	}
	w.keepVolumes(before)
	return w
}

func TestAdvice_VolumesRestoredByTool(t *testing.T) {
	t.Run("while the cluster hibernates", func(t *testing.T) {
		w := restoredByTool(t, false)
		w.hibernate(true)
		wake, keep := advice.Follows(t, reasons.WakeToInspect), advice.Follows(t, reasons.ReviewReboundPlan)
		w.asks(wake)
		w.hibernate(false)
		w.asks(keep)
		w.follow(advice.Follows(t, reasons.AcceptPlan), w.approve)
		w.recovers(wake, keep)
	})
	t.Run("and the operator does not know its image", func(t *testing.T) {
		w := restoredByTool(t, true)
		w.operators[0].reconciler.Observer.OperatorImage = ""
		w.steps(10)
		w.approve("")
		w.follow(advice.Follows(t, reasons.SetImageFlagToInspect), func(string) { w.restart(0) })
	})
}

// restoringNew is a new cluster that asks for a revision of the archive.
func restoringNew(t *testing.T, revision int64, how consent, edits ...specEdit) *advised {
	t.Helper()
	w := newCluster(t, edits...)
	w.restores.fromBirth = true
	w.askRestore(revision, how)
	return w
}

// editRestore edits spec.restore, and tells the invariants.
func (w *advised) editRestore(edit func(*v1alpha1.RestoreSpec)) {
	w.edit(func(s *v1alpha1.EtcdClusterSpec) {
		edit(s.Restore)
		w.restores.last = s.Restore.DeepCopy()
	})
}

func TestAdvice_RestoresOtherData(t *testing.T) {
	w := restoringNew(t, 2, noConsent)
	w.rest()
	must(w.store.create(&v1alpha1.EtcdArchive{
		Namespace: namespace, Name: "own", Spec: v1alpha1.EtcdArchiveSpec{ClusterName: clusterName},
	}))
	w.follow(advice.Follows(t, reasons.RestoreFromOwnArchive), func(text string) {
		w.wait(time.Hour) // a clone has this manifest for good
		w.checkNotice(reasons.RestoresOtherData, "after a disaster")
		w.editRestore(func(r *v1alpha1.RestoreSpec) {
			from := v1alpha1.RestoreSource{ArchiveName: new(w.named(text, "Once EtcdArchive "))}
			*r = v1alpha1.RestoreSpec{From: from, IfEmpty: new(v1alpha1.IfEmptyStart)}
		})
	})
	w.checkHolds(archived(2))
}

func TestAdvice_RestoreRefused(t *testing.T) {
	t.Run("without consent", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.askRestore(1, noConsent)
		w.follow(advice.Follows(t, reasons.SetRestoreReplaces), w.approveRestore)
	})
	t.Run("without a choice about leased keys", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.askRestore(1, undecided)
		w.follow(advice.Follows(t, reasons.ChooseLeasedKeys), func(text string) {
			w.editRestore(func(r *v1alpha1.RestoreSpec) {
				r.LeasedKeys = new(v1alpha1.LeasedKeys(w.named(text, "leasedKeys to ")))
			})
		})
		w.checkHolds(archived(1))
	})
	t.Run("with a consent that is left in an automatic restore", func(t *testing.T) {
		w := atRestWith(t, 1)
		id := *w.cluster().Status.ClusterID
		w.askRestore(1, wrongConsent)
		w.editRestore(func(r *v1alpha1.RestoreSpec) { r.IfEmpty = new(v1alpha1.IfEmptyStart) })
		w.follow(advice.Follows(t, reasons.RemoveStaleReplaces), func(string) {
			w.editRestore(func(r *v1alpha1.RestoreSpec) { r.Replaces, r.To = nil, nil })
		})
		if s := w.cluster().Status; *s.ClusterID != id || s.Origin == nil || !strings.HasPrefix(*s.Origin, "started empty") {
			t.Errorf("the status does not show the original cluster: %+v", s)
		}
	})
	t.Run("with the consent for an earlier cluster", func(t *testing.T) {
		w := restoringNew(t, 1, wrongConsent)
		w.restores.latest = newestRevision
		w.follow(advice.Follows(t, reasons.ChooseRestore), func(string) {
			w.editRestore(func(r *v1alpha1.RestoreSpec) { r.Replaces, r.To = nil, nil })
		})
	})
	t.Run("without its EtcdArchive", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent)
		location := w.restores.last.From
		w.editRestore(func(r *v1alpha1.RestoreSpec) { r.From = v1alpha1.RestoreSource{ArchiveName: new("gone")} })
		w.follow(advice.Follows(t, reasons.CreateArchiveToRestore), func(string) {
			w.editRestore(func(r *v1alpha1.RestoreSpec) { r.From = location })
		})
	})
	t.Run("from an EtcdBackup that stored nothing", func(t *testing.T) {
		w := atRestWith(t, 1)
		must(w.store.create(&v1alpha1.EtcdArchive{Namespace: namespace, Name: "demo"}))
		must(w.store.create(&v1alpha1.EtcdBackup{
			Namespace: namespace, Name: "failed", Spec: v1alpha1.EtcdBackupSpec{ArchiveName: "demo"},
		}))
		w.edit(func(s *v1alpha1.EtcdClusterSpec) {
			s.Restore = &v1alpha1.RestoreSpec{
				From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, To: &v1alpha1.RestoreTarget{BackupName: new("failed")},
			}
		})
		w.follow(advice.Follows(t, reasons.RestoreRefused.Action), func(string) { w.takeRestoreBack() })
	})
	t.Run("because the backup is not there yet", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent)
		w.editRestore(func(r *v1alpha1.RestoreSpec) { r.To = nil })
		w.follow(advice.Follows(t, reasons.RetryAfterOutsideFix), func(text string) {
			w.restores.latest = newestRevision
			w.deletePods(w.named(text, "delete pod "))
		})
	})
}

func TestAdvice_RestoreFails(t *testing.T) {
	t.Run("on the storage", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent)
		w.restores.storeAway = true
		w.follow(advice.Follows(t, reasons.RestoreFailed.Action), func(text string) {
			w.restores.storeAway = false
			w.deletePods(w.named(text, "delete pod "))
		}, advice.Follows(t, reasons.RetryRestore))
	})
	t.Run("in a new cluster", func(t *testing.T) {
		w := restoringNew(t, newestRevision+1, noConsent)
		proof := advice.Follows(t, reasons.CorrectInitialRestore)
		w.follow(proof, func(string) { w.askRestore(1, noConsent) })
	})
	t.Run("in a running cluster", func(t *testing.T) {
		w := atRestWith(t, 1)
		w.askRestore(newestRevision+1, withConsent)
		w.follow(advice.Follows(t, reasons.CorrectOrCancelRestore), func(string) { w.takeRestoreBack() })
	})
	t.Run("for lack of a StorageClass", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent, inClass("typo"))
		w.provisions(defaultClass)
		w.follow(advice.Follows(t, reasons.StorageClassNotFound.Action), w.editing(inClass(defaultClass)))
	})
	t.Run("because its latch and its volume are deleted", func(t *testing.T) {
		w := restoringNew(t, 1, noConsent)
		w.restores.storeAway = true
		w.steps(10)
		latch := existing[*corev1.ConfigMap](w, "demo-latch")
		w.deleteRestoredCopy()
		deleteNamed(w.world, "ConfigMap", latch.Name)
		for _, pod := range all[*corev1.Pod](w.store) { // the restore Pod and the holder both keep the PVC
			w.deletePods(pod.Name)
		}
		w.restores.storeAway = false
		w.follow(advice.Follows(t, reasons.RecreateRecordOrStartEmpty), func(string) { w.putBack(latch) })
	})
}

func TestAdvice_AllDataLostWithBackup(t *testing.T) {
	w := restoringNew(t, 1, noConsent)
	w.editRestore(func(r *v1alpha1.RestoreSpec) { r.To, r.IfEmpty = nil, new(v1alpha1.IfEmptyStart) })
	w.rest()
	w.restores.latest = newestRevision
	w.loseQuorum(0)
	w.follow(advice.Follows(t, reasons.RepairOrChooseSource), func(string) {
		w.agreeTo(state.ArchivePrefix+state.RestoreArchive, completely)
	})
	w.checkHolds(archived(newestRevision))
}
