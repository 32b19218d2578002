package state

import "time"

// MemoryRequest is the status of a Pod's memory request, which follows the data unless the spec sets memory. The zero
// value is a Pod with the default request, which the operator has never raised.
type MemoryRequest struct {
	// Exempt means that a VerticalPodAutoscaler manages the Pod, or that the kubelet never evicts it.
	Exempt bool
	// Foreign means that the spec, a policy or someone else has set the Pod's memory.
	Foreign bool
	// Raised is what the Pod asks for, in bytes, if the operator has raised that; otherwise 0.
	Raised int64
	// PendingSince is when the operator sent a request that the node has not granted; zero if there is none.
	PendingSince time.Time
	// Declined means that the kubelet has declined the pending request, or that its withdrawal has begun.
	Declined bool
	// Withdrawn is a request that the node did not grant, in bytes. Only a larger one is sent for this Pod.
	Withdrawn int64

	// Refusal says why the last attempt could not raise the request. No attempt is made before RaiseAfter or, to lower
	// the request, before LowerAfter. act.Executor.Decide fills these in.
	Refusal                string
	RaiseAfter, LowerAfter time.Time
}

// IsPending reports whether the node has yet to grant a raised request.
func (r MemoryRequest) IsPending() bool { return !r.PendingSince.IsZero() }
