package backups

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Remembered is what the operator recalls from an EtcdArchive's status.waits: causes that a Pod has reported once, and
// that may not be observed again. The reasons that are decoded here are a stored format.
type Remembered struct {
	// KeyMissing means that the status asks the user for an encryption key.
	KeyMissing bool
	// LowOnSpace means that the PVC had little free space when it was last measured.
	LowOnSpace bool
	// OtherLineages are the problems about other lineages in the backup folder. The subject of each is a cluster ID.
	OtherLineages reasons.Problems
}

// RememberedBy decodes status.waits. Nothing else in a decision may read that list, which is written for people.
func RememberedBy(a *v1alpha1.EtcdArchive) Remembered {
	var r Remembered
	for _, w := range a.Status.Waits {
		switch {
		case w.Reason == reasons.KeyMissing.Reason:
			r.KeyMissing = true
		case w.Reason == reasons.BackupVolumeLow.Reason:
			r.LowOnSpace = true
		case reasons.OfHistories(w):
			r.OtherLineages = append(r.OtherLineages, reasons.OfWait(w))
		}
	}
	return r
}
