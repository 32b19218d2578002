package status

import (
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/operator/backups"
)

// lowSpace asks for action while backups still work. It has no figures, which would change the status at each upload.
func (v archiveView) lowSpace() reasons.Problems {
	if !v.LowOnSpace() || v.FullVolume() {
		return nil
	}
	pvc := backups.ClaimOf(v.Object)
	low := reasons.BackupVolumeLow.With("backups will soon stop, because PVC " + pvc + " is almost full: its free " +
		"space is below two full copies, or below a quarter of the archive's size")
	return reasons.Problems{low.About(pvc).Do(v.Destination().MakeRoom())}
}
