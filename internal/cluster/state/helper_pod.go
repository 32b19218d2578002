package state

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// HelperPod is what is known about any Pod that works on a cluster's data, and reports a result.
type HelperPod struct {
	Pod         string
	UID         types.UID
	Terminating bool
	// Created is when Kubernetes accepted it. Finished reports whether its containers have terminated and will not be
	// restarted.
	Created  time.Time
	Finished bool
	// Evicted means that its kubelet has stopped it, usually for using too much ephemeral storage.
	Evicted bool
	// Ended is when it succeeded; zero until then.
	Ended time.Time
	// Spec identifies the spec that the Pod was created from.
	Spec string
	// Waiting is why it has not succeeded yet, as Kubernetes or the last attempt reports it.
	Waiting string
	// Uncreated means that the kubelet has not created its containers yet, and does not say why.
	Uncreated bool
	// Problem is the same as Pod.Problem.
	Problem *reasons.Problem
}

// Inspection is a Pod that reads, or has read, the data on a volume or in an archive.
type Inspection struct {
	HelperPod
	Volume    string
	VolumeUID types.UID
	// Confirms is the token of the new cluster (Reseed.To) if the inspection ran after all Pods of the lost cluster had
	// stopped; empty otherwise.
	Confirms string
	// Revisions are those at which it was asked for additional hashes.
	Revisions []int64
	// Node is where it was sent, and Admitted reports whether the kubelet there has accepted it.
	Node     string
	Admitted bool
	// Lacks is the resource, such as "cpu" or "pods", for lack of which the kubelet has rejected it; empty otherwise.
	Lacks string
	// Report is what it read; nil until it has succeeded.
	Report *podresult.DataReport
	// Orphaned reports whether no EtcdCluster owns it. It would then outlive the EtcdCluster, and keep its volume from
	// being deleted.
	Orphaned bool
}

// SeedPod is the Pod that fills the volume of a Reseed.
type SeedPod struct {
	HelperPod
	// Authentication is the jobs.InitialAuthentication that it gives the database.
	Authentication string
	// Report is what it has done; nil until it has succeeded.
	Report *podresult.SeedReport
	// Node is where it runs, and IP its address.
	Node, IP string
	// Failure is the error of the last attempt. It stays set while the next attempt runs.
	Failure string
	// Refused reports whether that attempt exited with podresult.ExitRefused.
	Refused bool
	// Fallback is the last state that can be restored before the refused one; nil if none is known.
	Fallback *v1alpha1.RestoreTarget
}
