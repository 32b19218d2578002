package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Deleting this definition would delete every cluster, so tools that prune what is no longer in Git must leave it.
//
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"

// EtcdCluster is a highly available etcd cluster: 1, 3, 5 or 7 members in Pods, each on its own volume.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:path=etcdclusters,shortName=etcd,categories=all,singular=etcdcluster
// +kubebuilder:storageversion
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Replicas",type=integer,JSONPath=`.status.replicas`
// +kubebuilder:printcolumn:name="Quorum",type=string,JSONPath=`.status.quorum.summary`
// +kubebuilder:printcolumn:name="Leader",type=string,JSONPath=`.status.leader`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Action",type=string,JSONPath=`.status.conditions[?(@.type=="ActionRequired")].reason`
// +kubebuilder:printcolumn:name="Status",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Progressing")].message`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 45 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name must be a DNS-1035 label (lower-case letters, digits and '-', starting with a letter) of at most 45 characters: member Pods and Services are named after it"
type EtcdCluster struct {
	metav1.TypeMeta `json:",inline"`

	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the cluster that you want. An empty one is valid: three members with TLS, each on a volume of its own.
	// +required
	Spec EtcdClusterSpec `json:"spec,omitzero"` //nolint:kubeapilinter // required although no field of it is

	// status is the cluster as it was last observed.
	// +optional
	// +kubebuilder:default={observedGeneration:-1}
	Status EtcdClusterStatus `json:"status,omitzero"` //nolint:kubeapilinter // a value, as in every Kubernetes kind
}

// EtcdClusterList is a list of EtcdClusters.
//
// +kubebuilder:object:root=true
type EtcdClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []EtcdCluster `json:"items"`
}

// EtcdClusterSpec is the cluster that you want.
//
// +kubebuilder:validation:XValidation:rule="has(self.storage.ephemeral) == has(oldSelf.storage.ephemeral)",fieldPath=".storage",message="a cluster cannot be moved between a volume and ephemeral storage: create a new cluster and copy the data: https://github.com/quorate/quorate/blob/main/docs/operate/copy-data.md"
// +kubebuilder:validation:XValidation:rule="!has(self.etcd) || !has(self.etcd.quotaBackendBytes) || has(self.storage.ephemeral) || !isQuantity(string(self.etcd.quotaBackendBytes)) || (has(self.storage.size) && !isQuantity(string(self.storage.size))) || quantity(string(self.etcd.quotaBackendBytes)).compareTo(quantity(has(self.storage.size) ? string(self.storage.size) : '8Gi')) <= 0",fieldPath=".etcd.quotaBackendBytes",message="quotaBackendBytes must not be above storage.size (8Gi when not set): etcd would fill the volume before it stops accepting writes"
// +kubebuilder:validation:XValidation:rule="!has(self.etcd) || !has(self.etcd.quotaBackendBytes) || !has(self.storage.ephemeral) || !has(self.storage.ephemeral.sizeLimit) || !isQuantity(string(self.etcd.quotaBackendBytes)) || !isQuantity(string(self.storage.ephemeral.sizeLimit)) || quantity(string(self.etcd.quotaBackendBytes)).compareTo(quantity(string(self.storage.ephemeral.sizeLimit))) <= 0",fieldPath=".etcd.quotaBackendBytes",message="quotaBackendBytes must not be above storage.ephemeral.sizeLimit: the kubelet would evict the member before etcd stops accepting writes"
// +kubebuilder:validation:XValidation:rule="(has(self.tls) && has(self.tls.mode) && self.tls.mode == 'Disabled') == (has(oldSelf.tls) && has(oldSelf.tls.mode) && oldSelf.tls.mode == 'Disabled')",fieldPath=".tls.mode",message="tls.mode cannot be changed from or to Disabled, because members that speak TLS and members that do not cannot talk to one another: create a new cluster and copy the data: https://github.com/quorate/quorate/blob/main/docs/operate/copy-data.md"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.version) || has(self.version) || !has(self.image) || !has(self.image.digest)",fieldPath=".version",message="version cannot be removed while image.digest pins an image of it: remove image.digest as well, or keep both"
// +kubebuilder:validation:XValidation:rule="!has(self.hibernated) || !self.hibernated || !has(self.storage.ephemeral)",fieldPath=".hibernated",message="a cluster with ephemeral storage cannot be hibernated, because its data would go with its Pods: let it run, or copy the data into a cluster with volumes"
// +kubebuilder:validation:XValidation:rule="!has(self.restore) || !has(self.storage.ephemeral)",fieldPath=".restore",message="a cluster with ephemeral storage cannot be restored: give it volumes"
// +kubebuilder:validation:XValidation:rule="!has(self.access) || !has(self.access.authentication) || self.access.authentication != 'Enabled' || !has(self.tls) || !has(self.tls.mode) || self.tls.mode == 'Managed' || (self.tls.mode == 'CertManager' && !(has(self.tls.certManager) && has(self.tls.certManager.clientIssuer.kind) && self.tls.certManager.clientIssuer.kind.endsWith('ClusterIssuer')))",fieldPath=".access.authentication",message="authentication needs a CA that serves this cluster alone, because whoever gets certificates from it can be root: use tls.mode Managed, or CertManager with an Issuer of its own"
type EtcdClusterSpec struct {
	// replicas is the number of voting members: 1, 3, 5 or 7. Default 3. A new cluster starts with this many members.
	// Later changes add or remove one member at a time. To stop all members, set hibernated.
	// +optional
	// +default=3
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=7
	// +kubebuilder:validation:XValidation:rule="self != 0",message="replicas cannot be 0: to stop all members and keep the data, set hibernated: true"
	// +kubebuilder:validation:XValidation:rule="self in [0, 1, 3, 5, 7]",message="replicas must be 1, 3, 5 or 7: an even number of members tolerates no more failures than the odd number below it, and more than 7 make every write slower"
	Replicas *int32 `json:"replicas,omitempty"`

	// version is the etcd release to run, without a leading "v", for example "3.6.16". When not set, the cluster keeps the
	// operator's default from the time when it was created.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9]+[.][0-9]+[.][0-9]+$')",message="version must be a full etcd release number without a leading 'v', such as 3.6.16"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^[0-9]+[.][0-9]+[.][0-9]+$') || self.matches('^3[.](5[.](3[2-9]|[4-9][0-9]|[1-9][0-9][0-9])|6[.](1[4-9]|[2-9][0-9]|[1-9][0-9][0-9])|7[.]([2-9]|[1-9][0-9]|[1-9][0-9][0-9]))$')",message="version must be 3.5.32 or later, 3.6.14 or later, or 3.7.2 or later of etcd 3.5, 3.6 and 3.7: older patch releases lose learner promotions or refuse repairs, and other minors are not supported"
	Version *string `json:"version,omitempty"`

	// image says where the etcd image comes from.
	// +optional
	Image *ImageSpec `json:"image,omitempty"`

	// storage is where the members keep their data.
	// +optional
	// +default={}
	Storage StorageSpec `json:"storage,omitempty"` //nolint:kubeapilinter // always present: rules above rely on it

	// etcd holds options of the etcd servers.
	// +optional
	Etcd *EtcdOptions `json:"etcd,omitempty"`

	// tls encrypts the traffic among members and with clients. When not set, the operator issues and renews the
	// certificates.
	// +optional
	TLS *TLSSpec `json:"tls,omitempty"`

	// access says which namespaces get access to this cluster with an EtcdUser, and whether etcd checks rights. When not
	// set, no namespace gets access.
	// +optional
	Access *AccessSpec `json:"access,omitempty"`

	// networkPolicy limits who can connect to the members. When not set, there is no NetworkPolicy; an empty one ({}) lets
	// in only the operator.
	// +optional
	NetworkPolicy *NetworkPolicySpec `json:"networkPolicy,omitempty"`

	// inheritedMetadata is added to all objects that the operator makes for the cluster: Pods, volume claims, Services,
	// Secrets, ConfigMaps and the others.
	// +optional
	InheritedMetadata *InheritedMetadata `json:"inheritedMetadata,omitempty"`

	// podTemplate sets resources, scheduling, labels and other permitted fields of the member Pods.
	// +optional
	PodTemplate *PodTemplate `json:"podTemplate,omitempty"`

	// restartedAt restarts all members, one at a time, whenever you change its value, for example to the current time.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	RestartedAt *string `json:"restartedAt,omitempty"`

	// clientService sets the type, labels and annotations of the Service NAME-client, through which clients reach the
	// members.
	// +optional
	ClientService *ClientServiceSpec `json:"clientService,omitempty"`

	// repair says when a lost member is replaced. When not set, the operator replaces it after 5 minutes.
	// +optional
	Repair *RepairSpec `json:"repair,omitempty"`

	// maintenance says how the members' databases are kept small.
	// +optional
	Maintenance *MaintenanceSpec `json:"maintenance,omitempty"`

	// recovery is your consent to recover after a majority of the members has lost its data. status.quorumLoss shows the
	// plan.
	// +optional
	Recovery *RecoverySpec `json:"recovery,omitempty"`

	// restore brings data back from an archive: a new cluster begins with it. It acts once, and may stay in the manifest.
	// +optional
	Restore *RestoreSpec `json:"restore,omitempty"`

	// paused stops the operator from changing the cluster. etcd runs on, and the status is still updated, but nothing is
	// repaired.
	// +optional
	Paused *bool `json:"paused,omitempty"`

	// hibernated stops the member Pods and keeps volumes, Services and certificates. Set it to false, or remove it, and
	// all members start again with their data. The operator first finishes a membership change that has begun.
	// +optional
	Hibernated *bool `json:"hibernated,omitempty"`
}

// ImageSpec says where the etcd image comes from. Its tag is always "v" followed by the version.
type ImageSpec struct {
	// repository is the image without tag and digest. Default: the operator's setting, which is
	// gcr.io/etcd-development/etcd unless you changed it. The image must have etcd, etcdctl and etcdutl in its PATH, like
	// the official one. A recovery needs etcdutl.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9._:/]*[a-z0-9])?$') && !self.matches('.*:[^/]*$')",message="repository must be an image name without tag and digest, such as gcr.io/etcd-development/etcd"
	Repository *string `json:"repository,omitempty"`

	// digest pins the image, for example "sha256:<64 hex digits>". It must be the digest of the version's image.
	// +optional
	// +kubebuilder:validation:MinLength=71
	// +kubebuilder:validation:MaxLength=71
	// +kubebuilder:validation:XValidation:rule="self.matches('^sha256:[0-9a-f]{64}$')",message="digest must be 'sha256:' and 64 lower-case hexadecimal digits"
	Digest *string `json:"digest,omitempty"`

	// pullPolicy of the image: Always, IfNotPresent or Never. Default IfNotPresent.
	// +optional
	// +kubebuilder:validation:Enum=Always;IfNotPresent;Never
	PullPolicy *corev1.PullPolicy `json:"pullPolicy,omitempty"`

	// pullSecrets name Secrets of the cluster's namespace with registry credentials.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	PullSecrets []PullSecret `json:"pullSecrets,omitempty"`
}

// PullSecret names a Secret with registry credentials.
type PullSecret struct {
	// name of the Secret, in the cluster's namespace.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`
}

// ReclaimPolicy says what happens to the volumes when the EtcdCluster is deleted.
// +kubebuilder:validation:Enum=Retain;Delete
type ReclaimPolicy string

const (
	// ReclaimRetain keeps the volumes. A new EtcdCluster with the same name resumes their data.
	ReclaimRetain ReclaimPolicy = "Retain"
	// ReclaimDelete deletes the volumes, and the data with them.
	ReclaimDelete ReclaimPolicy = "Delete"
)

// StorageSpec is where the members keep their data: a volume each (the default), or ephemeral storage.
//
// +kubebuilder:validation:XValidation:rule="!has(self.ephemeral) || (!has(self.size) && !has(self.maxSize) && !has(self.storageClassName) && !has(self.reclaimPolicy))",message="storage is either a volume (size, maxSize, storageClassName, reclaimPolicy) or ephemeral, not both: remove one of them"
// +kubebuilder:validation:XValidation:rule="!has(self.maxSize) || !isQuantity(string(self.maxSize)) || (has(self.size) && !isQuantity(string(self.size))) || quantity(string(self.maxSize)).compareTo(quantity(has(self.size) ? string(self.size) : '8Gi')) >= 0",fieldPath=".maxSize",message="storage.maxSize must be at least storage.size (8Gi when not set)"
type StorageSpec struct {
	// size of each member's volume. Default 8Gi. At least 100Mi. Below 2Gi fast writes can fill the volume, and stop the
	// cluster. A larger size expands the volumes of all members while they run, if their StorageClass allows it. A smaller
	// size takes back an expansion that has not happened yet. Without maxSize, a smaller size also moves members to new
	// volumes, one at a time, if the data fits there. If you expand the claim of one member, the operator expands all
	// others to the same size.
	// +optional
	// +kubebuilder:validation:XValidation:rule="isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100Mi')) >= 0",message="storage.size must be a quantity of at least 100Mi, such as 8Gi: etcd preallocates 64 MiB write-ahead log files"
	Size *resource.Quantity `json:"size,omitempty"`

	// maxSize lets the operator expand the volumes up to this size. Each step adds half of the current size, and at least
	// 1Gi. The volumes grow when the data fills 80 % of etcd's quota, unless etcd.quotaBackendBytes sets the quota. They
	// also grow when the database takes 60 % of the volume, or earlier below 2Gi, where the write-ahead log needs more.
	// And they grow when a member stops because its volume is full. When not set, the volumes have storage.size, or the
	// size to which somebody has expanded one of them.
	// +optional
	// +kubebuilder:validation:XValidation:rule="isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100Mi')) >= 0",message="storage.maxSize must be a quantity of at least 100Mi, such as 64Gi"
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// storageClassName of the volumes. When not set, the default StorageClass of the Kubernetes cluster. There must be one
	// then.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`

	// reclaimPolicy says what happens to the volumes when the EtcdCluster is deleted: Retain or Delete. Default Retain.
	// +optional
	ReclaimPolicy *ReclaimPolicy `json:"reclaimPolicy,omitempty"`

	// ephemeral keeps the data in the Pod. A member without its Pod has lost its data, and is replaced. If a majority of
	// the Pods goes at once, all data is lost.
	// +optional
	Ephemeral *EphemeralStorage `json:"ephemeral,omitempty"`
}

// EphemeralMedium is where an ephemeral member keeps its data.
// +kubebuilder:validation:Enum=Disk;Memory
type EphemeralMedium string

const (
	// EphemeralDisk is the node's disk.
	EphemeralDisk EphemeralMedium = "Disk"
	// EphemeralMemory is a tmpfs, charged to the member's memory.
	EphemeralMemory EphemeralMedium = "Memory"
)

// EphemeralStorage is storage that lives as long as its Pod.
//
// +kubebuilder:validation:XValidation:rule="(has(self.medium) ? self.medium : 'Disk') == (has(oldSelf.medium) ? oldSelf.medium : 'Disk')",fieldPath=".medium",message="the medium of an ephemeral cluster cannot be changed: create a new cluster and copy the data: https://github.com/quorate/quorate/blob/main/docs/operate/copy-data.md"
type EphemeralStorage struct {
	// medium is Disk (the node's disk) or Memory (tmpfs). Default Disk.
	// +optional
	Medium *EphemeralMedium `json:"medium,omitempty"`

	// sizeLimit of the data. When not set, the node's limit applies. Below 2Gi fast writes can reach it, and the member is
	// lost with its data. With medium Memory, set it below the Pod's memory limit, because Kubernetes kills members at
	// that limit.
	// +optional
	// +kubebuilder:validation:XValidation:rule="isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('100Mi')) >= 0",message="sizeLimit must be a quantity of at least 100Mi, such as 1Gi: etcd preallocates 64 MiB write-ahead log files"
	SizeLimit *resource.Quantity `json:"sizeLimit,omitempty"`
}
