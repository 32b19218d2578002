package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AdoptSpec takes over the data of a running etcd cluster, the source. It runs once, on a cluster that has no data.
//
// +kubebuilder:validation:XValidation:rule="self.endpoints.all(e, e.startsWith('https:')) || self.endpoints.all(e, !e.startsWith('https:'))",fieldPath=".endpoints",message="endpoints must all use http or all use https"
// +kubebuilder:validation:XValidation:rule="has(self.clientSecret) || self.endpoints.all(e, !e.startsWith('https:'))",fieldPath=".clientSecret",message="https endpoints need a clientSecret with the key ca.crt, and usually tls.crt and tls.key"
type AdoptSpec struct {
	// endpoints are client URLs of the source, such as http://etcd.shop.svc:2379. One is enough: the other members are
	// found through it. The operator and Pods in this namespace must be able to reach every member.
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=9
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=280
	// +kubebuilder:validation:items:XValidation:rule="self.matches(r'^https?://([A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9.])?|\\[[0-9A-Fa-f:.]+\\]):[0-9]{1,5}$')",message="an endpoint must be a URL with a port and no path, such as http://etcd.shop.svc:2379"
	Endpoints []string `json:"endpoints,omitempty"`

	// clientSecret holds the credentials for the source. If the source has authentication enabled, they must belong to
	// a user with the root role.
	// +optional
	ClientSecret *AdoptSecret `json:"clientSecret,omitempty"`

	// takeOver is your approval to stop all writes to the source and copy its data. Set it to status.takeOver.sourceID.
	// While it is unset, the source is only read, for a trial copy. Removing it before the switch cancels the takeover.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]+$')",message="takeOver must be copied from status.takeOver.sourceID: lower-case hexadecimal digits"
	TakeOver *string `json:"takeOver,omitempty"`

	// maxPause is how long the source may reject writes. If it has not been copied and stopped by then, the takeover is
	// canceled, and the source accepts writes again. Defaults to 90s. You can increase it during a takeover.
	// +optional
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('5s')",message="maxPause must be a duration of at least 5s, such as 90s or 5m"
	MaxPause *metav1.Duration `json:"maxPause,omitempty"`

	// rollBack returns to the source after the switch, without the writes that this cluster has accepted since. The
	// members keep serving until you have started the source and it responds with its data. The operator then stops them,
	// and lifts the source's fence. Until they have all stopped, removing it cancels the rollback. After that, they never
	// start again.
	// +optional
	RollBack *bool `json:"rollBack,omitempty"`
}

// AdoptSecret references a Secret with credentials for the source. All of its keys are optional: password, username
// (defaults to root), ca.crt, tls.crt and tls.key.
type AdoptSecret struct {
	// name is the name of a Secret in the same namespace.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')",message="must be the name of a Secret in this namespace: lower-case letters, digits, '-' and '.'"
	Name string `json:"name,omitempty"`

	// passwordKey is the key that holds the password, such as etcd-root-password. Defaults to password.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[-_a-zA-Z0-9][-._a-zA-Z0-9]*$')",message="passwordKey must be a key of the Secret: letters, digits, '-', '_' and '.'"
	PasswordKey *string `json:"passwordKey,omitempty"`
}

// TakeOverStatus describes the source of spec.adopt and how far the takeover has come.
type TakeOverStatus struct {
	// sourceID is the source's cluster ID in hexadecimal. Copy it to spec.adopt.takeOver to start the takeover.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	SourceID string `json:"sourceID,omitempty"`

	// sourceVersion is the source's etcd version.
	// +optional
	SourceVersion *string `json:"sourceVersion,omitempty"`

	// size is the size of the source's database in bytes.
	// +optional
	Size *int64 `json:"size,omitempty"`

	// keys is the number of keys in the trial copy.
	// +optional
	Keys *int64 `json:"keys,omitempty"`

	// members are the names of the source's members. All of them must stop before the new cluster starts.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Members []string `json:"members,omitempty"`

	// trialTime is when the trial copy finished.
	// +optional
	TrialTime *metav1.Time `json:"trialTime,omitempty"`

	// expectedPause estimates how long clients cannot write, if the source is stopped as soon as the status asks.
	// +optional
	ExpectedPause *metav1.Duration `json:"expectedPause,omitempty"`

	// copyTime estimates the time from the fence until the source can be stopped. It must fit into spec.adopt.maxPause.
	// +optional
	CopyTime *metav1.Duration `json:"copyTime,omitempty"`

	// warnings say what may fail for clients during or after the takeover. They do not block it, so read them before you
	// approval. They are removed once the takeover has a result.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Warnings []TakeOverWarning `json:"warnings,omitempty"`

	// shortestLease is the shortest TTL among the source's leases. A client gives up its lease if it reaches no member
	// for that long. Unset if there are no leases.
	// +optional
	ShortestLease *metav1.Duration `json:"shortestLease,omitempty"`

	// fenceID is the member ID that the fence, a CORRUPT alarm, names, in hexadecimal. It is set once the takeover has
	// your approval.
	// +optional
	FenceID *string `json:"fenceID,omitempty"`

	// fenceTime is when the source stopped accepting writes.
	// +optional
	FenceTime *metav1.Time `json:"fenceTime,omitempty"`

	// deadline is when the takeover is canceled unless the source has stopped. It is only set during the pause.
	// +optional
	Deadline *metav1.Time `json:"deadline,omitempty"`

	// copiedRevision is the source's last revision. It is set once the final copy is complete. If deadline is set too,
	// stop the source now.
	// +optional
	CopiedRevision *int64 `json:"copiedRevision,omitempty"`

	// result is how the takeover ended. Unset until then.
	// +optional
	Result *TakeOverResult `json:"result,omitempty"`

	// nextCommand is the command that continues the takeover. Unset while you have nothing to do.
	// +optional
	NextCommand *string `json:"nextCommand,omitempty"`
}

// TakeOverWarning is a difference between the source and this cluster that clients may notice.
type TakeOverWarning struct {
	// reason identifies the check, such as ShortLease.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason,omitempty"`

	// message has the figures, and says what you can do.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=2048
	Message string `json:"message,omitempty"`
}

// TakeOverResult is how a takeover ended.
// +kubebuilder:validation:Enum=Switched;Canceling;Canceled;RollingBack;RolledBack
type TakeOverResult string

const (
	// TakeOverSwitched means that this cluster has replaced the source.
	TakeOverSwitched TakeOverResult = "Switched"
	// TakeOverCanceling means that the copy will never start, and that the source may still be fenced.
	TakeOverCanceling TakeOverResult = "Canceling"
	// TakeOverCanceled means that the source accepts writes again.
	TakeOverCanceled TakeOverResult = "Canceled"
	// TakeOverRollingBack means that this cluster waits for the source or is stopping, and the source may still be fenced.
	TakeOverRollingBack TakeOverResult = "RollingBack"
	// TakeOverRolledBack means that the source accepts writes again, and that this cluster never starts again.
	TakeOverRolledBack TakeOverResult = "RolledBack"
)

// AnnotationPodNames on a Service of the source, with the value PodNamesAllowed, confirms that nothing removes etcd
// members through the Pod names below it. See spec.clientService.podNames.
const (
	AnnotationPodNames = "quorate.dev/pod-names"
	PodNamesAllowed    = "allowed"
)

// AnnotationPreviousVolumes on an EtcdCluster lists the PVCs of an etcd that it replaces, separated by commas and
// without their ordinals, such as data-shop-etcd. While one of them exists, a new cluster does not start empty.
const AnnotationPreviousVolumes = "quorate.dev/previous-volumes"

// Reasons of the conditions while a cluster takes over a source.
const (
	// ReasonTrialCopy means that the source is being read to find out whether the takeover can work.
	ReasonTrialCopy = "TrialCopy"
	// ReasonTakeOverReady means that the trial copy succeeded, and the takeover waits for spec.adopt.takeOver.
	ReasonTakeOverReady = "TakeOverReady"
	// ReasonTakingOver means that the source is being fenced and copied, or that the takeover is being canceled.
	ReasonTakingOver = "TakingOver"
	// ReasonStopSource means that the copy is complete, and the source must be stopped before the deadline.
	ReasonStopSource = "StopSource"
	// ReasonTakeOverRefused means that the takeover cannot continue until an administrator acts.
	ReasonTakeOverRefused = "TakeOverRefused"
	// ReasonTakeOverCanceled means that the takeover was canceled, and the source accepts writes again.
	ReasonTakeOverCanceled = "TakeOverCanceled"
	// ReasonSourceStillFenced means that the takeover was canceled or is rolled back, but the fence is not lifted yet.
	ReasonSourceStillFenced = "SourceStillFenced"
	// ReasonSourceRunning means that the source responds again after the takeover, with outdated data.
	ReasonSourceRunning = "SourceRunning"
	// ReasonRollingBack means that the members are stopping, or the fence is being lifted, for spec.adopt.rollBack.
	ReasonRollingBack = "RollingBack"
	// ReasonStartSource means that the source must be started for spec.adopt.rollBack.
	ReasonStartSource = "StartSource"
	// ReasonRolledBack means that the source accepts writes again, and this cluster is only left to be deleted.
	ReasonRolledBack = "RolledBack"
	// ReasonClientsCutOff means that the operator cannot give a Service in spec.clientService.aliases its endpoints.
	ReasonClientsCutOff = "ClientsCutOff"
	// ReasonPreviousData means that a new cluster would start empty next to the volumes of the etcd that it replaces.
	ReasonPreviousData = "PreviousData"
	// ReasonFenced means that this cluster is the source of another cluster's takeover, and rejects writes.
	ReasonFenced = "Fenced"
)
