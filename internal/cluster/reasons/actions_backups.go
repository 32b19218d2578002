package reasons

// Actions for backups and restores.
var (
	CorrectClusterField       = action("Correct that field of EtcdCluster %s, whose settings backup Pods use")
	RetryJob                  = action("%s. To try again now: kubectl -n %s create job %s-$RANDOM --from=cronjob/%s")
	CorrectStorageCredentials = action("Correct the credentials in the destination's Secret")
	CreateArchiveToRestore    = action("Create it, or set spec.restore.from.archive to the location of the backup")
	CorrectInitialRestore     = action("If spec.restore is wrong, correct it. Without it, the cluster starts empty")
	CorrectOrCancelRestore    = action("Correct spec.restore, or remove it to cancel the restore")
	RetryAfterOutsideFix      = action("After a fix outside the spec, retry with kubectl -n %s delete pod %s")
	RestoreFallback           = action("Or restore the earlier state, and give up the writes after it: %s")
	FixQuoted                 = action("Fix the error that the message quotes; the Pod's log has the details")
	CheckIdentityPermissions  = action("If access is denied, check which cloud permissions ServiceAccount %s has")

	AddFormerKey = action("Put the former key into the entry identity.retired of Secret %s, on its own line, and keep " +
		"the other keys")
	AddActiveKey = action("Put a key that is not retired into the entry identity of Secret %s. Keep former keys in " +
		"identity.retired")
	GiveUpBackup            = action("If the key is lost or revoked, delete this EtcdBackup")
	EncryptAgain            = action("Create the EtcdArchive again with its former spec.encryption")
	RecreateBackupSecret    = action("Create Secret %s again with its former content")
	CorrectWorkloadIdentity = action("Correct the cloud identity of ServiceAccount %s and its permissions, and allow " +
		"egress to the provider's token service. A changed annotation applies only to new Pods: kubectl -n %s delete pod " +
		"-l quorate.dev/archive=%s")
	RunBesideBackupVolume = action("Let the Pod run on node %s, or wait until Pod %s has finished")
	FreeBackupVolume      = action("Let the Pod run on node %s. Or free the volume, which pauses backups until you " +
		"scale back to 1: kubectl -n %s scale deployment %s --replicas=0")
	KeepArchiver = action("Keep this Pod, and repair the storage for its current settings: edits of the spec apply only " +
		"after the upload")
	UpdateMountedSecret = action("It reads new credentials from Secret %s")
	GiveUpBuffer        = action("To give up these writes: kubectl -n %s delete pod %s")

	WakeToBackUp = action(
		"To back up these writes, remove spec.hibernated from EtcdCluster %s until this EtcdArchive is Ready")

	RetryScheduling   = action("To make it try now: kubectl -n %s label --overwrite pod %s retry=$RANDOM")
	ResumeArchiver    = action("Start it again: kubectl -n %s scale deployment %s --replicas=1")
	AllowArchiverPort = action(
		"Allow the operator to reach port %d of the archiver Pod, for example in NetworkPolicies")
	RestoreEarlierHistory = action("To replace the current data with it, set spec.restore of EtcdCluster %s to %s. " +
		"Drop leaves out the keys with a lease, and Restore keeps them. If you meant to start empty, %s")
	CompareHistories = action("Compare them with kubectl quorate archive list %s -n %s. If this cluster has the data " +
		"that counts, %s")
	RestoreFromOwnArchive = action("Once EtcdArchive %s is Ready, set spec.restore in your manifest to " +
		"{from: {archiveName: %s}, ifEmpty: Start}, which leaves the current data alone")
	CheckCronJob = action(
		"Check the events of the archive's CronJob, and that its last Job has finished")
	RecreateBackupPVC = action("Create that StorageClass, or delete the unbound PVC %s and create it again with a class " +
		"from kubectl get storageclass")
	MakeBackupVolumeWritable = action("Make that user the owner of the backups with chown -R at the volume's node or " +
		"server, and check that it is not read-only")
	MakeStorageReachable = action("Make the object storage reachable from the Pod, or correct the endpoint or caSecret " +
		"in spec.destination")
	AllowBackupPodToCluster = action("Allow the Pod to reach DNS and port 2379 of EtcdCluster %s, for example in " +
		"NetworkPolicies")
	FreeNodeDisk = action(
		"Free up space on that node: a backup Pod needs up to three times the size of the database")
	ExpandBackupPVC = action("Shorten spec.retention.window of EtcdArchive %s, and then free the space with kubectl " +
		"-n %s create job %s-$RANDOM --from=cronjob/%s. Or expand the PVC: kubectl -n %s patch pvc %s -p " +
		`'{"spec":{"resources":{"requests":{"storage":%q}}}}'`)
	DeleteHungJob   = action("If it hangs, delete it: kubectl -n %s delete job %s")
	RecreateArchive = action("Create the EtcdArchive and its Secrets again, and it continues its backups. If you " +
		"deleted it on purpose, run kubectl -n %s annotate --overwrite etcdclusters.quorate.dev %s %s=%s")
	SetRestoreReplaces = action("To replace its data and keep the volumes, set spec.restore.replaces to %s, or else " +
		"remove spec.restore")
	RemoveStaleReplaces = action(`To keep its data, remove only "replaces" and any "to" from spec.restore. To replace ` +
		"it, set replaces to %s")
	ChooseLeasedKeys = action("Set spec.restore.leasedKeys to Drop, which restores no key with a lease, or to " +
		"Restore once the clients that hold locks are stopped")
	ChooseRestore = action(`Remove "replaces" and "to" for the latest state, set "replaces" to %s to repeat that ` +
		"restore, or else remove spec.restore to start empty")
	RetryRestore = action("%s. The restore is retried every few minutes; to retry at once, run kubectl -n %s delete pod " +
		"%s")
)
