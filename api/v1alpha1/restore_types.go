package v1alpha1

// RestoreSpec selects a backup that initializes a new cluster or replaces an existing cluster's data. It runs once.
//
// +kubebuilder:validation:XValidation:rule="!has(self.ifEmpty) || self.ifEmpty != 'Start' || !has(self.to) || has(self.replaces)",fieldPath=".ifEmpty",message="ifEmpty: Start restores the latest state into a new cluster, so to needs replaces: set replaces to roll back this cluster, or remove to"
// +kubebuilder:validation:XValidation:rule="!has(self.ifEmpty) || self.ifEmpty != 'Start' || !has(self.from.snapshot)",fieldPath=".ifEmpty",message="ifEmpty: Start needs an archive, not a snapshot file: remove ifEmpty, or use from.archiveName"
type RestoreSpec struct {
	// from is the source of the backup. Set exactly one field.
	// +required
	From RestoreSource `json:"from,omitzero"` //nolint:kubeapilinter // its rules demand a field

	// ifEmpty is what a new cluster does if the archive holds no backup. Wait, the default, starts no member. Start
	// starts an empty cluster, so that one manifest works on the first day and after a disaster. With Start, a cluster
	// that has data is left unchanged. Start has no effect while replaces is set, and otherwise excludes to.
	// +optional
	IfEmpty *IfEmpty `json:"ifEmpty,omitempty"`

	// to is the recovery target. Defaults to the latest state.
	// +optional
	To *RestoreTarget `json:"to,omitempty"`

	// replaces confirms that the data of an existing cluster should be replaced. Set it to status.clusterID, and set
	// leasedKeys. Without both, a cluster that has data is left unchanged. The operator never deletes the old volumes.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]+$')",message="replaces must be copied from status.clusterID: lower-case hexadecimal digits"
	Replaces *string `json:"replaces,omitempty"`

	// leasedKeys is what happens to the backup's keys that have a lease, such as locks and leader keys. Restore brings
	// them back, which can return a lock to a former holder that is still running. Drop leaves them out, as if all
	// leases had expired. A new cluster defaults to Restore. To replace the data of a cluster, you must choose.
	// +optional
	LeasedKeys *LeasedKeys `json:"leasedKeys,omitempty"`
}

// LeasedKeys is what a restore does with keys that have a lease.
// +kubebuilder:validation:Enum=Restore;Drop
type LeasedKeys string

const (
	// LeasedKeysRestore restores them with their leases.
	LeasedKeysRestore LeasedKeys = "Restore"
	// LeasedKeysDrop restores neither them nor any lease.
	LeasedKeysDrop LeasedKeys = "Drop"
)

// DropsLeasedKeys reports whether leasedKeys is Drop. The receiver may be nil.
func (s *RestoreSpec) DropsLeasedKeys() bool {
	return s != nil && s.LeasedKeys != nil && *s.LeasedKeys == LeasedKeysDrop
}

// IfEmpty is what a new cluster does if the archive holds no backup.
// +kubebuilder:validation:Enum=Wait;Start
type IfEmpty string

const (
	// IfEmptyWait starts no member until there is a backup to restore.
	IfEmptyWait IfEmpty = "Wait"
	// IfEmptyStart starts an empty cluster.
	IfEmptyStart IfEmpty = "Start"
)

// StartsIfEmpty reports whether ifEmpty is Start, and replaces does not override it. The receiver may be nil.
func (s *RestoreSpec) StartsIfEmpty() bool {
	return s != nil && s.IfEmpty != nil && *s.IfEmpty == IfEmptyStart && s.Replaces == nil
}

// RestoreSource is the source of a backup. Set exactly one field.
//
// +kubebuilder:validation:XValidation:rule="[has(self.archiveName), has(self.archive), has(self.snapshot)].filter(x, x).size() == 1",message="from needs exactly one of archiveName, archive and snapshot"
type RestoreSource struct {
	// archiveName is an EtcdArchive in the same namespace.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=45
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="archiveName must be the name of an EtcdArchive in this namespace, such as demo (lower-case letters, digits and '-'): for another namespace, use from.archive"
	ArchiveName *string `json:"archiveName,omitempty"`

	// archive is the location of an archive that has no EtcdArchive in this namespace, for example because the
	// namespace was deleted.
	// +optional
	Archive *ArchiveLocation `json:"archive,omitempty"`

	// snapshot is a file written by "etcdctl snapshot save" on any etcd cluster.
	// +optional
	Snapshot *SnapshotLocation `json:"snapshot,omitempty"`
}

// SnapshotLocation is the location of a snapshot file.
type SnapshotLocation struct {
	// destination is the storage that holds the file.
	// +required
	Destination ArchiveDestination `json:"destination,omitzero"` //nolint:kubeapilinter // its rules demand a field

	// path is the path of the file, relative to the destination's prefix. It may be compressed with gzip, zstd or zip.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Path string `json:"path,omitempty"`

	// serviceAccountName is the ServiceAccount of the restore Pod. Set it to use workload identity.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a ServiceAccount in this namespace: lower-case letters, digits, '-' and '.'"
	ServiceAccountName *string `json:"serviceAccountName,omitempty"`
}

// ArchiveLocation is the location of an archive.
type ArchiveLocation struct {
	// destination is the destination of the original EtcdArchive.
	// +required
	Destination ArchiveDestination `json:"destination,omitzero"` //nolint:kubeapilinter // as above

	// folder is the NAMESPACE/NAME of the original EtcdArchive, which is its path under the prefix.
	// +required
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-a-z0-9]*/[a-z][-a-z0-9]*$')",message="folder must be NAMESPACE/NAME of the EtcdArchive"
	Folder string `json:"folder,omitempty"`

	// serviceAccountName is the ServiceAccount of the restore Pod. Set it to use workload identity.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a ServiceAccount in this namespace: lower-case letters, digits, '-' and '.'"
	ServiceAccountName *string `json:"serviceAccountName,omitempty"`

	// encryption is the encryption setting of the original EtcdArchive, if it had one.
	// +optional
	Encryption *ArchiveEncryption `json:"encryption,omitempty"`
}

// RestoreTarget is the state to restore.
//
// +kubebuilder:validation:XValidation:rule="[has(self.time), has(self.revision), has(self.backupName)].filter(x, x).size() <= 1",message="to accepts at most one of time, revision and backupName"
type RestoreTarget struct {
	// time is the point in time to restore, such as 2026-01-31T12:00:00Z. All writes up to that time are restored, and
	// no later ones. With scheduled snapshots, the latest snapshot before that time is used.
	// +optional
	// +kubebuilder:validation:MinLength=20
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[+-][0-9]{2}:[0-9]{2})$')",message="time must be an RFC 3339 timestamp in whole seconds, such as 2026-01-31T12:00:00Z"
	Time *string `json:"time,omitempty"`

	// revision is the exact etcd revision to restore.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Revision *int64 `json:"revision,omitempty"`

	// backupName is the name of an EtcdBackup. The object does not have to exist, because the name is also recorded in
	// storage.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=45
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="backupName must be the name of an EtcdBackup, such as before-upgrade: lower-case letters, digits and '-'"
	BackupName *string `json:"backupName,omitempty"`

	// lineage selects a revision history when the target matches more than one. The status message lists the
	// candidates.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Lineage *string `json:"lineage,omitempty"`
}
