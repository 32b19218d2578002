package reasons

import (
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Images.
var (
	ImageNotFound = row(Cause{
		Reason: "ImageNotFound", Runbook: "pod",
		Says: "image %s does not exist",
		Do:   "Correct spec.version or spec.image, or revert your last change to them",
	})
	OperatorImageNotFound = ImageNotFound.variant(
		"image %s does not exist",
		"Deploy the operator with an image that all nodes can pull")
	ImageNeverPulled = ImageNotFound.variant(
		"image %s is not on the node, and spec.image.pullPolicy is Never",
		"Load the image onto the nodes, change the policy, or revert your last change to spec.version or spec.image")
	ImageDenied = row(Cause{
		Reason: "ImageAccessDenied", Passes: applied, Runbook: "pod",
		Says: "the registry denies access to image %s",
		Do: "Add a pull Secret to spec.image.pullSecrets, or revert your last change to spec.version or " +
			"spec.image",
	})
	ImageNotPulled = row(Cause{
		Reason: "ImageNotPulled", Passes: unknown, Runbook: "pod",
		Says: "image %s",
		Do:   "Make the registry reachable from the nodes, or revert your last change to spec.version or spec.image",
	})
)

// Containers.
var (
	OutOfMemory = row(Cause{
		Reason: "OutOfMemory", Runbook: "pod",
		Says: "etcd was OOM-killed at its memory limit of %s",
		Do:   "Raise spec.podTemplate.spec.resources.limits.memory",
	})
	NodeOutOfMemory = OutOfMemory.variant(
		"etcd was OOM-killed because its node ran out of memory",
		"Set spec.podTemplate.spec.resources.requests.memory to what etcd needs")
	ResizeFailed = row(Cause{
		Reason: "ResizeFailed", Passes: time.Minute, Runbook: "stuck-change",
		Says: "the kubelet cannot apply the new CPU and memory: %s",
		Do:   "Set " + memoryLimit + " well above what etcd uses, or revert your last change to the resources",
	})
	ObjectNotFound = row(Cause{
		Reason: "ObjectNotFound", Passes: applied, Runbook: "pod",
		Do: "Create it, or correct its name in the spec",
	})
	CrashLoop = row(Cause{
		Reason: "CrashLoopBackOff", Passes: unknown, Runbook: "pod",
		Says: "container %s",
		Do:   "Check its log with kubectl quorate logs",
	})
	PodNotStarting = row(Cause{
		Reason: "PodNotStarting", Passes: unknown, Runbook: "pod",
		Says: "the node cannot start the Pod: %s",
		Do:   "Check the events of the Pod with kubectl describe pod",
	})
	MemberNotStarting = PodNotStarting.after(scaled).variant(
		"%s",
		"Check the events of the Pod with kubectl describe pod")
)

// Volumes.
var (
	StorageClassNotFound = row(Cause{
		Reason: "StorageClassNotFound", Passes: applied, Runbook: "pod",
		Says: "StorageClass %s does not exist",
		Do:   "Create it, or set spec.storage.storageClassName to an existing class",
	})
	NoDefaultStorageClass = StorageClassNotFound.variant(
		"there is no default StorageClass",
		"Set spec.storage.storageClassName")
	VolumeNotProvisioned = row(Cause{
		Reason: "VolumeNotProvisioned", Passes: unknown, Runbook: "pod",
		Says: "no volume was provisioned for PVC %s",
		Do:   "Check the events of the PVC with kubectl describe pvc",
	})
	GrowthRefused = row(Cause{
		Reason: v1alpha1.ReasonVolumeGrowthRefused, NeedsPerson: true, Degrades: true, OwnAdvice: true,
		Runbook: "stuck-change",
		Says:    "Kubernetes refuses to change volumes from %s",
		Do:      "Use a StorageClass that allows volume expansion, or revert the change to spec.storage",
	})
)

// Scheduling.
var (
	Unschedulable = row(Cause{
		Reason: "Unschedulable", Passes: unknown, Runbook: "pod",
		Says: "the Pod cannot be scheduled: %s",
		Do:   "Add a node that meets the Pod's requirements, or relax them in spec.podTemplate.spec",
	})
	NoRoom = Unschedulable.after(scaled).variant(
		"no node has enough free resources: %s",
		"Add a node, or lower spec.podTemplate.spec.resources.requests")
	NoNodeAdmits = Unschedulable.after(scaled).variant(
		"no node matches the Pod: %s",
		"Add a matching node, or change the affinity, nodeSelector or tolerations in spec.podTemplate.spec")
)

// Requests that the API server rejects.
var (
	QuotaExceeded = row(Cause{
		Reason: "QuotaExceeded", Passes: applied, Runbook: "pod",
		Says: "ResourceQuota %s",
		Do:   "Raise the quota, or request less in the spec",
	})
	QuotaNeedsResources = QuotaExceeded.variant(
		"ResourceQuota %s",
		"Add the missing values to spec.podTemplate.spec.resources, or create a LimitRange with defaults")
	LimitExceeded = row(Cause{
		Reason: "LimitRangeExceeded", Passes: applied, Runbook: "pod",
		Says: "a LimitRange rejects the requested resources: %s",
		Do:   "Change the LimitRange, or change the resources or storage.size in the spec",
	})
	PolicyViolated = row(Cause{
		Reason: "PolicyViolated", Passes: applied, Runbook: "pod",
		Do: "Change the admission policy, or make spec.podTemplate comply with it, for example its " +
			"securityContext",
	})
	RightsMissing = row(Cause{
		Reason: "OperatorForbidden", Passes: applied, Runbook: "pod",
		Says: "the operator lacks an RBAC permission: %s",
		Do:   "Reapply the ClusterRole of this release",
	})
	Failed = row(Cause{
		Reason: v1alpha1.ReasonActionFailed, NeedsPerson: true, Passes: unknown, Runbook: "stuck-change",
		Says: "a request from the operator failed: %s",
		Do:   "Check that the API server and its admission webhooks respond",
	})
)
