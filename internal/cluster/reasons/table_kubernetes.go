package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Images.
var (
	ImageNotFound = row(Cause{
		Reason: "ImageNotFound", Runbook: "pod",
		Message: "image %s does not exist",
		Action:  action("Correct spec.version or spec.image, or revert your last change to them"),
	})
	OperatorImageNotFound = ImageNotFound.variant(
		"image %s does not exist",
		action("Deploy the operator with an image that all nodes can pull"))
	ImageNeverPulled = ImageNotFound.variant(
		"image %s is not on the node, and spec.image.pullPolicy is Never",
		action("Load the image onto the nodes, change the policy, or revert your last change to spec.version or spec.image"))
	ImageDenied = row(Cause{
		Reason: "ImageAccessDenied", GracePeriod: applied, Runbook: "pod",
		Message: "the registry denies access to image %s",
		Action: action("Add a pull Secret to spec.image.pullSecrets, or revert your last change to spec.version or " +
			"spec.image"),
	})
	ImageNotPulled = row(Cause{
		Reason: "ImageNotPulled", GracePeriod: unknown, MayClear: true, Runbook: "pod",
		Message: "image %s",
		Action: action("Make the registry reachable from the nodes, or revert your last change to spec.version or " +
			"spec.image"),
	})
)

// Containers.
var (
	OutOfMemory = row(Cause{
		Reason: "OutOfMemory", Runbook: "pod",
		Message: "etcd was OOM-killed at its memory limit of %s",
	})
	NodeOutOfMemory = OutOfMemory.variant(
		"etcd was OOM-killed because its node ran out of memory",
		action("Set spec.podTemplate.spec.resources.requests.memory to what etcd needs"))
	ResizeFailed = row(Cause{
		Reason: "ResizeFailed", GracePeriod: time.Minute, Runbook: "stuck-change",
		Message: "the kubelet cannot apply the new CPU and memory: %s",
		Action: action("Set spec.podTemplate.spec.resources.limits.memory well above what etcd uses, or revert your " +
			"last change to the resources"),
	})
	ObjectNotFound = row(Cause{
		Reason: "ObjectNotFound", GracePeriod: applied, Runbook: "pod",
		Action: action("Create it, or correct its name in the spec"),
	})
	// CrashLoop is reported by ofCrash, which completes its action.
	CrashLoop = row(Cause{
		Reason: "CrashLoopBackOff", GracePeriod: unknown, MayClear: true, Runbook: "pod",
		Message: "container %s",
		Action:  action("Check its log with kubectl %s"),
	})
	// FlagRejected is a crash that no restart changes.
	FlagRejected = CrashLoop.after(0).variant(
		"etcd rejects a flag: %s",
		action("Correct or remove it in spec.etcd.extraArgs"))
	PodNotStarting = row(Cause{
		Reason: "PodNotStarting", GracePeriod: unknown, MayClear: true, Runbook: "pod",
		Message: "the node cannot start the Pod: %s",
		Action:  action("Check the events of the Pod with kubectl describe pod"),
	})
	SecretCreated = PodNotStarting.variant(
		"Secret %s exists now, and the kubelet retries within about two minutes",
		PodNotStarting.Action)
	MemberNotStarting = PodNotStarting.awaitingCloud().variant(
		"%s",
		PodNotStarting.Action)
)

// Evictions by a kubelet.
var (
	Evicted = row(Cause{
		Reason: "Evicted", GracePeriod: applied, Runbook: "pod",
		Message: "the kubelet evicted the Pod: %s",
		Action: action("Free that resource on the node, or request what etcd uses in spec.podTemplate.spec.resources, so " +
			"that other Pods are evicted first"),
	})
	StorageLimitExceeded = Evicted.variant(Evicted.Message, NoAction)
	SizeLimitExceeded    = Evicted.variant(Evicted.Message, action("Raise spec.storage.ephemeral.sizeLimit"))
)

// Volumes.
var (
	StorageClassNotFound = row(Cause{
		Reason: "StorageClassNotFound", GracePeriod: applied, Runbook: "pod",
		Message: "StorageClass %s does not exist",
		Action:  action("Create it, or set spec.storage.storageClassName to an existing class"),
	})
	NoDefaultStorageClass = StorageClassNotFound.variant(
		"there is no default StorageClass",
		action("Set spec.storage.storageClassName"))
	VolumeNotProvisioned = row(Cause{
		Reason: "VolumeNotProvisioned", GracePeriod: cloud, MayClear: true, AwaitsCloud: true, Runbook: "pod",
		Message: "PVC %s",
		Action:  action("Check that the provisioner runs, and read the events of the PVC with kubectl describe pvc"),
	})
	NoFreeVolume = row(Cause{
		Reason: "NoFreeVolume", GracePeriod: applied, Runbook: "volumes",
		Action: action("Add an empty PersistentVolume of that class, with at least the size in spec.storage"),
	})
	VolumeNotEmpty = row(Cause{
		Reason: "VolumeNotEmpty", Runbook: "volumes",
		Message: "a new member does not start on its volume, because %s",
	})
	VolumeNotWritable = row(Cause{
		Reason: "VolumeNotWritable", Runbook: "pod",
		Message: "the volume is not writable for %s",
		Action: action("If you changed runAsUser, set it back. Otherwise, make that user the owner of the whole volume " +
			"with chown -R at its node or server"),
	})
	VolumeNotExpanded = row(Cause{
		Reason: "VolumeNotExpanded", GracePeriod: 5 * time.Minute, Runbook: "alarm-nospace",
		Message: "no resizer has begun to expand the volume of %s",
		Action:  action("If the storage driver cannot expand volumes, give each member a new volume by replacing it: %s"),
	})
	GrowthRefused = row(Cause{
		Reason: v1alpha1.ReasonVolumeGrowthRefused, NeedsAction: true, Degrades: true, Runbook: "stuck-change",
		Message: "Kubernetes refuses to change volumes from %s",
	})
	// GrowthRetried is GrowthRefused for an error that the resizer keeps retrying.
	GrowthRetried = GrowthRefused.after(cloud).variant("the storage provider failed to expand %s", NoAction)
)

// Scheduling.
var (
	Unschedulable = row(Cause{
		Reason: "Unschedulable", GracePeriod: cloud, MayClear: true, AwaitsCloud: true, Runbook: "pod",
		Message: "the Pod cannot be scheduled: %s",
		Action:  action("Add a node that meets the Pod's requirements, or relax them in spec.podTemplate.spec"),
	})
	NoRoom = Unschedulable.variant(
		"no node has enough free resources: %s",
		action("Add a node, or lower spec.podTemplate.spec.resources.requests"))
	// NodeFull is for an inspection that can run on only one node. It has no grace period, because clients are failing
	// and no new node could help.
	NodeFull = row(Cause{
		Reason: "NodeFull", Runbook: "pod",
		Action: action("Make room on that node by moving another workload's Pod, and keep the members' Pods and PVCs. " +
			"The inspection then continues by itself. See what runs there: kubectl describe node %s"),
	})
	// NoNodeHasVolume is what the scheduler's message alone shows of NoFreeVolume.
	NoNodeHasVolume = Unschedulable.variant(
		"no suitable node has a free PersistentVolume of the PVC's StorageClass: %s",
		NoFreeVolume.Action)
	NoNodeAdmits = Unschedulable.variant(
		"no node matches the Pod: %s",
		action("Add a matching node, or change the affinity, nodeSelector or tolerations in spec.podTemplate.spec"))
)

// Requests that the API server rejects.
var (
	QuotaExceeded = row(Cause{
		Reason: "QuotaExceeded", GracePeriod: applied, Runbook: "pod",
		Message: "ResourceQuota %s",
		Action:  action("Raise the quota, or request less in the spec"),
	})
	// VolumeQuotaExceeded is QuotaExceeded for a PVC.
	VolumeQuotaExceeded = QuotaExceeded.after(QuotaExceeded.GracePeriod)
	QuotaNeedsResources = QuotaExceeded.variant(
		"ResourceQuota %s",
		action("Add the missing values to spec.podTemplate.spec.resources, or create a LimitRange with defaults"))
	LimitExceeded = row(Cause{
		Reason: "LimitRangeExceeded", GracePeriod: applied, Runbook: "pod",
		Message: "a LimitRange rejects the requested resources: %s",
		Action:  action("Change the LimitRange, or change the resources or storage.size in the spec"),
	})
	PolicyViolated = row(Cause{
		Reason: "PolicyViolated", GracePeriod: applied, Runbook: "pod",
		Action: action("Change the admission policy, or comply with it in spec.podTemplate (securityContext, " +
			"serviceAccountName) or spec.inheritedMetadata (labels)"),
	})
	// PodUpdateInvalid is about a mutating policy or webhook that is newer than the Pod.
	PodUpdateInvalid = PolicyViolated.variant(
		"Kubernetes rejects every update of Pod %s, because an admission policy or webhook changes an immutable field",
		action("Limit that policy or webhook to the creation of Pods"))
	// NodeNameDenied is PolicyViolated for a Pod that would be accepted without spec.nodeName.
	NodeNameDenied = PolicyViolated.variant(
		"a volume must be inspected on its node, but a policy forbids Pods with spec.nodeName: %s",
		action("Exempt the operator's ServiceAccount from that policy"))
	PermissionsMissing = row(Cause{
		Reason: "OperatorForbidden", GracePeriod: applied, Runbook: "pod",
		Message: "the operator lacks an RBAC permission: %s",
		Action:  action("Reapply the ClusterRole of this release"),
	})
	Failed = row(Cause{
		Reason: v1alpha1.ReasonActionFailed, NeedsAction: true, GracePeriod: unknown, Runbook: "stuck-change",
		Message: "a request from the operator failed: %s",
		Action:  action("Check that the API server, its admission webhooks and the etcd members respond"),
	})
	FieldImmutable = Failed.after(0).variant("Kubernetes cannot change %s", NoAction)
)
