package reasons

// Actions for lost or doubtful data.
var (
	CancelRecovery             = action("To cancel the recovery, remove spec.recovery and delete the ConfigMap %s")
	DeleteForeignLatch         = action("Delete the ConfigMap only if it belongs to something else")
	KeepPods                   = action("%s: do not delete the Pods first, because they hold the data")
	KeepPodsOf                 = action("%s: do not delete the Pods first, because they hold the data of %s")
	AwaitServing               = action("Wait until it is serving again%s")
	DeleteOnlyLatch            = action("; only the ConfigMap %s can be deleted: it is recreated from the metadata of %s")
	AwaitDeletion              = action("The operator continues once they are deleted")
	CorrectWithoutDeleting     = action("Correct that, but do not delete anything, because data could be lost%s")
	RestoreOriginalData        = action("Restore its original data")
	SetImageFlag               = action("Set the operator's --image flag")
	SetImageFlagToInspect      = action("Set the operator's --image flag, which it needs to inspect the volumes")
	RemoveRestoreToRecover     = action("To recover from the remaining volumes instead, remove spec.restore")
	BringBackOrSeePlan         = action("Bring one of them back, or see the plan to %s: kubectl quorate recover %s -n %s")
	ApprovalUsed               = action("This approval has already been used, and applies only once")
	WakeToInspect              = action("Remove spec.hibernated so that the operator can check it")
	RecreateRecordOrStartEmpty = action("Recreate it as it was, or, to start an empty cluster, delete the ConfigMap %s")
	DeleteUnattachablePVC      = action("If no node can attach both volumes, delete the PVC %s, which will be recreated")
	DeleteCorruptPVC           = action("Delete the PVC when you no longer need it")
	AcceptData                 = action("Check the data, and run etcdctl alarm disarm to accept it")
	DisarmAlarm                = action("All hashes match, so run etcdctl alarm disarm")
	RemoveLostMembers          = action("First remove the members whose data is lost (etcdctl member remove): %s")
	CopyIfResponding           = action("If it still responds, %s")

	DeleteWrongData = action("Find out whose data is right (docs/runbooks/alarm-corrupt.md#corrupt), and delete the PVC " +
		"and the Pod of the member whose data is wrong")
	CompareBeforeDeleting = action("Find out whose data is right (docs/runbooks/alarm-corrupt.md#corrupt) before you " +
		"delete anything: the member that runs may be the wrong one")
	CopyData = action(
		"copy the data into a new cluster with etcdctl snapshot save (docs/operate/copy-data.md)")
	SeeLostLocalDisks = action("%s, and if its disk is permanently lost, see " +
		"docs/runbooks/quorum-lost.md#lost-local-disks")
	RestorePersistentVolume = action("Its PersistentVolume is missing: restore it, or set it to Retain if it still " +
		"exists, then delete Pod %s")
	SaveThenDeletePod = action("Save it with etcdctl snapshot save (docs/operate/copy-data.md), then delete the Pod: " +
		"any unsaved data will be lost")
	RelabelOrRecreate = action("If the PVCs lost the label %s=%s, restore it, or else save it with etcdctl snapshot " +
		"save (docs/operate/copy-data.md), then delete and recreate the EtcdCluster")
	RestorePVCsOrRecreate = action("Restore the members' PVCs or their label %s=%s, or delete and recreate the " +
		"EtcdCluster to %s")
	RecreateWithVolumes = action("Recreate it without storage.ephemeral to use their data, or %s them, which keeps " +
		"their data, and delete the ConfigMap %s")
	RevertManualMembership = action("Revert a changed peer URL (etcdctl member update), and remove only members that " +
		"were added by hand (etcdctl member remove)")
	SaveSnapshotWhileOutvoted = action("Do not restart the members. While one still answers, save a snapshot: kubectl " +
		"quorate backup %[1]s. Then continue from the members' own data, without the added voters: kubectl quorate recover " +
		"%[1]s")
	MakeVolumeReadable = action("Fix that, and keep the PVC: it is inspected again every minute")
	MakeRoomForSource  = action("Make room: kubectl -n %s patch etcdclusters.quorate.dev %s --type=merge -p " +
		`'{"spec":{%s}}'`)
	RaiseEphemeralStorage = action("Raise the ephemeral-storage limit in spec.helperPods.resources, or free the " +
		"node's disk")
	RepairOrChooseSource = action("Keep all PVCs. Repair a source, or choose one yourself: kubectl quorate recover " +
		"%s -n %s")
	ChooseHistory = action("Choose between %[1]s and %[2]s, which each have writes that the other lacks. To keep " +
		"%[1]s: %[3]s. To keep %[2]s: %[4]s")
	BringNodeBackOrChooseSource = action("Bring such a node back, or choose a source yourself: kubectl quorate recover " +
		"%s -n %s")
	RestoreIntoVolumes = action("Restore the backup into a cluster with volumes: kubectl quorate restore %[1]s " +
		"--archive %[2]s -n %[3]s. Then delete this cluster, or let it start empty: kubectl quorate recover %[4]s -n %[3]s " +
		"--source empty")
	UploadBeforeRecovery = action("Keep its Pod, and follow the advice of kubectl -n %[1]s describe etcdarchive %[2]s. " +
		"To recover without those writes: kubectl quorate recover %[3]s -n %[1]s")
	ApproveNextSource  = action("Review the plan for the next source, %s: kubectl quorate recover %s -n %s")
	FetchGivenUpWrites = action("To get them, restore that source into a second cluster " +
		"(docs/runbooks/quorum-lost.md#get-writes-that-were-given-up), then remove spec.recovery")
	AcceptPlan = action("To continue from the best source, review and accept the plan in status.quorumLoss: kubectl " +
		"quorate recover %s -n %s")
	RecoverOrStartEmpty = action("To continue from the backups, review the plan: kubectl quorate recover %[1]s " +
		"-n %[2]s. To start without them, add --source empty. To restore them now and after every such loss, set " +
		"spec.restore to {from: {archiveName: %[3]s}, ifEmpty: Start}")
	BindReleasedVolumes = action("To continue from that data, bind the volumes to PVCs again " +
		"(docs/operate/delete-and-resume.md#recover-retained-persistentvolumes). To start without it, run kubectl " +
		"quorate recover %s -n %s, and add --source empty or another source of the plan")
	RestoreOriginalOrKeepData = action("%[1]s. To keep the data that the members serve now instead, stop the clients, " +
		"save it with kubectl quorate backup %[2]s -n %[3]s, and restore that file: kubectl quorate restore %[2]s -n " +
		"%[3]s --in-place --leased-keys restore --file FILE")
	BringBackOrApprove = action("Bring one of them back, or approve the plan in status.quorumLoss with " +
		"spec.recovery.quorumLossID: %s%s")
	ReviewOtherLoss = action("spec.recovery.quorumLossID is %s, but this loss is %s: review status.quorumLoss before " +
		"you approve it, or run kubectl quorate recover %s -n %s")
	ConfirmMissing = action(
		", and list in spec.recovery.confirmMissing the members that must never run again: %s")
	CompleteApproval = action(
		"To complete the approval, list in spec.recovery.confirmMissing the members that must never run again: %s")
	ReviewReboundPlan = action("Keep the PVCs, and once they have been inspected, review the plan: kubectl quorate " +
		"recover %s -n %s")
	UndoOrCancelRecovery = action("Undo that change without deleting any PVC, or cancel the recovery: remove " +
		"spec.recovery and delete the ConfigMap %s")
	RecreateRecord = action("Recreate it as it was, and do not delete any data: only this ConfigMap records which data " +
		"belongs to the cluster")
	RemoveCorruptMember = action("Compare their data (%s), save a snapshot of each (etcdctl snapshot save), remove the " +
		"corrupt members (etcdctl member remove), and run etcdctl alarm disarm")
	ChooseOneCluster = action("Restore the ConfigMap %s, or choose one cluster and %s the other PVCs, which keeps their " +
		"data")
)
