package reasons

// Actions for the database quota and the volumes.
var (
	SetSize                          = action("Set %s to %s")
	RevertSizeOrRaiseQuota           = action("Set %s back to %s, or raise the ResourceQuota")
	RevertSizeOrChangeLimitRange     = action("Set %s back to %s, or change the LimitRange")
	AllowSingleMemberDefragmentation = action("Set maintenance.defragmentation.singleMember to allow it")
	MoveToNewVolume                  = action("To move the member to a new volume, run %s")
	MakeRoom                         = action("To make room, %s")
	RemoveForeignFiles               = action("Look for files on PVC %s that are not etcd's and remove them, or %s")
	DeleteAndCompact                 = action("delete data and compact")
	ShortenRetention                 = action("shorten etcd.autoCompaction.retention")
	CompactUnlessClientDoes          = action("Set etcd.autoCompaction, unless a client such as kube-apiserver compacts")
	RestartMembers                   = action("To restart them one at a time, change spec.restartedAt")
	RaiseSizeForLog                  = action("Raise %s to %s or more")
	LowerSnapshotCount               = action("Lower or remove etcd.snapshotCount, which lets the log grow to %s")
	GrowToDefragment                 = action("It can be defragmented once its volume is larger: %s")
	CompactOnNoSpace                 = action("set maintenance.compactOnNoSpace to true")
	LowerKeepRevisions               = action("lower maintenance.keepRevisions")
	DeleteData                       = action("delete data")
	RaiseDatabaseQuota               = action("raise etcd.quotaBackendBytes, within storage.size")
	SetDatabaseQuota                 = action("set etcd.quotaBackendBytes to more than %s, within storage.size")
	RaiseMaxSize                     = action("raise storage.maxSize")
	SetMaxSize                       = action("set storage.maxSize")
	ShrinkOrRaise                    = action("Delete data, compact and defragment, or raise %s")
	RaiseSize                        = action("raise storage.size")
	BeyondSize                       = action("%s to more than %s")
	RaiseMaxSizeAndSize              = action("raise storage.maxSize and storage.size")
	LetVolumesGrow                   = action("%s, or set storage.maxSize to let volumes grow automatically")
	RaiseReachedMaxSize              = action("raise storage.maxSize, which the volumes have reached")

	RevertSizeOrReplace = action("Set %s back to %s, or replace the members one at a time to get larger volumes: " +
		"kubectl quorate replace %s %s -n %s. Only if the storage driver can expand volumes, set allowVolumeExpansion: " +
		"true in the StorageClass")
	RecoverToNewVolumes = action("If the volumes cannot be expanded, recover the data to new, larger ones: kubectl " +
		"quorate recover %s -n %s")
	ReplaceToCancelExpansion = action("Kubernetes before 1.32 cannot cancel an expansion. Replace the members one at a " +
		"time (%s), or set %s back to %s and add storage capacity")
	RaiseEphemeralLimit = action(
		"Set storage.ephemeral.sizeLimit to %s or more, and resources.limits.memory above it")
	FindWhatFillsDatabase = action("%[1]s. To see what fills the database: kubectl quorate top %[2]s. To free deleted " +
		"data and old revisions: kubectl quorate compact %[2]s")
	DefragmentManually = action("Defragment by hand with kubectl quorate ctl %s -n %s -- defrag, or raise " +
		"etcd.quotaBackendBytes")
	RaiseMaxSizeOrDelete = action("Raise storage.maxSize (a quota above 8Gi requires etcd.quotaBackendBytes), or delete " +
		"data")
	AddStorageCapacity = action("Add storage capacity, or set %s to a smaller value that is still above the current " +
		"volume size")
	HibernateToExpand = action("Stop the cluster with spec.hibernated until they are expanded, or replace the members " +
		"one at a time (%s)")
	ShrinkForSmallerVolumes = action("Members will move to smaller volumes once the database file is below %s: delete " +
		"data and defragment")
)
