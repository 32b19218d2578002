package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// firstCopy is how long a backup Pod may take to start and to store a full copy.
const firstCopy = 30 * time.Minute

// Reasons why an EtcdArchive or EtcdBackup is not Ready.
var (
	NoCluster = row(Cause{
		Reason: v1alpha1.ReasonNoCluster, GracePeriod: unknown, Runbook: "archive-late",
		Action: action("Create it. If the name is wrong, delete this object and recreate it with the correct name"),
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonNoArchive, GracePeriod: applied, Runbook: "archive-late",
		Action: NoCluster.Action,
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonArchiverNotRunning, GracePeriod: applied, Runbook: "archive-late",
		Action: FixQuoted,
	})
	ClusterUnavailable = row(Cause{
		Reason: "ClusterUnavailable", GracePeriod: applied, Runbook: "archive-late",
		Action: action("Follow the advice in the cluster's status; backups resume automatically"),
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonNotStored, GracePeriod: applied, Runbook: "archive-late",
		Action: FixQuoted,
	})
	NotApplied = row(Cause{
		Reason: v1alpha1.ReasonNotApplied, Runbook: "archive-late",
		Action: action("Correct the spec, or revert your last change to it"),
	})
	NameTaken = NotApplied.after(applied).variant("", action("Delete that object, or give the EtcdArchive another name"))
	// JobNameTaken is the same for an EtcdBackup.
	JobNameTaken = NameTaken.variant("",
		action("Create the EtcdBackup with another name, or delete that Job if you no longer need it"))
	BadSchedule = row(Cause{
		Reason: v1alpha1.ReasonBadSchedule, Runbook: "archive-late",
		Action: action("Correct spec.snapshots.schedule"),
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonSnapshotMissing, GracePeriod: unknown, Runbook: "archive-late",
		Action: FixQuoted,
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonRehearsalFailed, Runbook: "archive-late",
		Action: FixQuoted,
	})
	_ = row(Cause{
		Reason: v1alpha1.ReasonRetrying, GracePeriod: unknown, Runbook: "archive-late",
		Action: FixQuoted,
	})
	// BackupSlow is the deadline of a backup Pod that shows no problem, but stores nothing either.
	BackupSlow = row(Cause{
		Reason: "BackupSlow", GracePeriod: firstCopy, Runbook: "archive-late",
		Action: action("Check the backup Pod's events and log, and that the destination responds"),
	})
	// KeyMissing means that backups are encrypted with a key that is not in the Secret.
	KeyMissing = row(Cause{Reason: "KeyMissing", Runbook: "archive-late"})
	// BackupVolumeInUse also holds up a restore. A volume takes a moment to move from one node to another.
	BackupVolumeInUse = row(Cause{Reason: "BackupVolumeInUse", GracePeriod: applied, Runbook: "archive-late"})
	NothingStored     = row(Cause{
		Reason: v1alpha1.ReasonNothingStored, Runbook: "archive-late",
		Action: action("Fix the cause, then delete this EtcdBackup and create it again"),
	})
	// BackupLost means that the copy of an EtcdBackup is no longer in the storage.
	BackupLost = row(Cause{
		Reason: "BackupLost", Runbook: "archive-late",
		Action: action("Put its objects back into the storage, or else delete this EtcdBackup"),
	})
	BackupVolumeDeleted = row(Cause{
		Reason: "BackupVolumeDeleted", Runbook: "archive-late",
		Action: action("If its PersistentVolume still exists, set that volume's reclaim policy to Retain now, which keeps " +
			"the backups. Then create the PVC again"),
	})
)

// BackupVolumeLow means that an EtcdArchive still works, but will soon lack the space on its PVC.
var BackupVolumeLow = row(Cause{Reason: "BackupVolumeLow", Level: LevelRisk, Runbook: "archive-late"})

// IntervalIgnored is a notice of an EtcdArchive. Other operators combine a schedule of full snapshots with a period for
// the changes in between, and a manifest that was translated from theirs has both fields.
var IntervalIgnored = notice(Cause{
	Reason: "IntervalIgnored",
	Message: "spec.interval (%s) has no effect next to spec.snapshots, so you can lose all writes since the last " +
		"snapshot. Remove spec.snapshots to back up every write, or else remove spec.interval",
})

// Reasons why a restore of the newest state would not choose the archived cluster's history. They leave Ready alone,
// and the EtcdCluster repeats them.
var (
	StartedEmpty     = row(Cause{Reason: "StartedEmpty", Level: LevelRisk, Runbook: "wrong-history"})
	SeveralHistories = row(Cause{Reason: "SeveralHistories", Level: LevelRisk, Runbook: "wrong-history"})
)

// ArchiveMissing is a warning of an EtcdCluster whose EtcdArchive was deleted.
var ArchiveMissing = row(Cause{
	Reason: "ArchiveMissing", Level: LevelAdvisory, GracePeriod: applied, Runbook: "archive-late",
})

// RestoresOtherData is a notice of an EtcdCluster whose manifest would not restore the cluster's own backups. A clone
// has such a manifest on purpose. If old data does return, SeveralHistories requires action.
var RestoresOtherData = notice(Cause{
	Reason:  "RestoresOtherData",
	Message: "after a disaster, spec.restore would bring back %s instead of this cluster's backups",
})

// OfHistories reports whether a wait is about other histories in the backup folder.
func OfHistories(w v1alpha1.Wait) bool {
	return w.Reason == StartedEmpty.Reason || w.Reason == SeveralHistories.Reason
}
