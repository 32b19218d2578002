package state

// VolumeAttributes is what a PVC says about its VolumeAttributesClass.
type VolumeAttributes struct {
	// Requested is the class in the PVC's spec, and Current the one that its disk has. Each is empty if there is none.
	Requested, Current string
	// Modification is how far the change to Requested has come. It means nothing if the two are equal.
	Modification Modification
}

// Modification is the status of a change of a volume's VolumeAttributesClass. A higher one is more urgent to report.
type Modification int

const (
	// ModificationNotBegun means that no storage driver has reacted. One that cannot modify volumes never does.
	ModificationNotBegun Modification = iota
	// ModificationInProgress means that the driver is changing the disk.
	ModificationInProgress
	// ModificationFailing means that the driver's last attempt failed, and that it tries again.
	ModificationFailing
	// ModificationPending means that a requirement is not met, usually because the class does not exist.
	ModificationPending
	// ModificationInfeasible means that the driver rejects the class as invalid.
	ModificationInfeasible
)
