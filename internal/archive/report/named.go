package report

import "math/big"

// NamedBackups says which EtcdBackups cannot be restored. Bit N stands for entry N of the run's flag --kept, so that
// any number of them fits in a termination message.
type NamedBackups struct {
	// Missing are those that a successful listing lacks, and Locked those that need a key that the run does not have.
	Missing *big.Int `json:"missing"`
	Locked  *big.Int `json:"locked"`
}

// Checked is a restore test's result, and part of a scheduled snapshot's result.
type Checked struct {
	// NamedBackups is nil if there are none, or if they could not be checked.
	NamedBackups *NamedBackups `json:"namedBackups,omitempty"`
}
