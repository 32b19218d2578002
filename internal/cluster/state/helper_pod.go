package state

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// HelperPod is the state of a Pod that inspects or copies a cluster's data, and reports a result when it exits.
type HelperPod struct {
	Pod         string
	UID         types.UID
	Terminating bool
	// Created is when Kubernetes accepted the Pod. Finished reports whether its containers have terminated and will not be
	// restarted.
	Created  time.Time
	Finished bool
	// Evicted means that the kubelet has stopped the Pod, usually for using too much ephemeral storage.
	Evicted bool
	// Ended is when the Pod succeeded; zero until then.
	Ended time.Time
	// Spec identifies the spec that the Pod was created from.
	Spec string
	// Waiting is why the Pod has not succeeded yet, as Kubernetes or the last attempt reports it.
	Waiting string
	// Uncreated means that the kubelet has not created the Pod's containers yet, and does not say why.
	Uncreated bool
	// Problem is what keeps the Pod from running and may need an administrator; nil if Kubernetes reports nothing.
	Problem *reasons.Problem
}

// Inspection is a Pod that reads, or has read, the data on a volume or in an archive.
type Inspection struct {
	HelperPod
	Volume    string
	VolumeUID types.UID
	// Confirms marks the final inspection of a recovery. It is the new cluster's token (Reseed.To) if the inspection ran
	// after all Pods of the lost cluster had stopped; empty otherwise.
	Confirms string
	// Revisions are the revisions at which the Pod was asked for additional hashes, to compare the data with other volumes
	// and archives.
	Revisions []int64
	// Node is the node that the Pod was assigned to, and Admitted reports whether the kubelet there has accepted the Pod.
	Node     string
	Admitted bool
	// Lacks is the resource, such as "cpu" or "pods", for lack of which the kubelet has rejected the Pod; empty otherwise.
	Lacks string
	// Report describes the data that the Pod has read; nil until the Pod has succeeded.
	Report *podresult.DataReport
	// Orphaned reports whether no EtcdCluster owns the Pod. The Pod would then outlive the EtcdCluster, and keep its
	// volume from being deleted.
	Orphaned bool
}

// SeedPod is the Pod that copies the data of a restore, recovery or takeover (a Reseed) to the new volume.
type SeedPod struct {
	HelperPod
	// Authentication is the jobs.InitialAuthentication that the Pod writes into the new database.
	Authentication string
	// Report describes the data that the Pod has written; nil until the Pod has succeeded.
	Report *podresult.SeedReport
	// Node is where the Pod runs, and IP its address.
	Node, IP string
	// Failure is the error of the last attempt. It stays set while the next attempt runs.
	Failure string
	// Refused reports whether the last attempt refused the data for good (podresult.ExitRefused), so that a retry cannot
	// help.
	Refused bool
	// Fallback is the last state that can be restored before the refused one; nil if none is known.
	Fallback *v1alpha1.RestoreTarget
}
