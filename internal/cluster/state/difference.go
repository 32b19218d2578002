package state

// Difference is what must change to bring a Pod from its last applied spec to the desired one. The Pod's actual fields
// are ignored, because others, such as webhooks that rewrite images, may have changed them.
type Difference struct {
	// Metadata reports whether labels or annotations differ. Changing them is harmless.
	Metadata bool
	// Resources reports whether CPU or memory differ and Kubernetes can resize the running Pod.
	Resources bool
	// More reports whether any request would increase, so that the node may be too small.
	More bool
	// Image reports whether the version or the image differs. Changing it in place restarts the container.
	Image bool
	// Recreate lists the spec fields that require a new Pod.
	Recreate []string
}

// None reports whether nothing differs.
func (d Difference) None() bool {
	return !d.Metadata && !d.Resources && !d.Image && len(d.Recreate) == 0
}

// PodDifferenceKey identifies the Difference between a Pod and the spec.
type PodDifferenceKey struct {
	Pod *Pod
	// Version is the etcd version to compare with.
	Version string
	// OnlyEdits limits the comparison to what the user has edited in the spec.
	OnlyEdits bool
}
