package sim

import (
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestFirstStart_MentionsNoCopiedData(t *testing.T) {
	w := emptyWorld(t, 3)
	w.statuses = &strings.Builder{}
	restore := &v1alpha1.RestoreSpec{
		IfEmpty: new(v1alpha1.IfEmptyStart), From: v1alpha1.RestoreSource{Archive: &v1alpha1.ArchiveLocation{
			Folder: "shop/demo", Destination: v1alpha1.ArchiveDestination{S3: &v1alpha1.S3Destination{Bucket: "backups"}},
		}},
	}
	w.restores.last = restore.DeepCopy()
	w.restores.fromBirth = true
	w.restores.latest = 0
	w.apply(3, func(s *v1alpha1.EtcdClusterSpec) { s.Restore = restore })
	w.rest()
	said := w.statuses.String()
	if !strings.Contains(said, "no backup was found") {
		t.Error("no event or status says that the folder was empty")
	}
	misleading := regexp.MustCompile(`[^"]*\b(copy|copied|restored|the recovery|the restore|the data)\b[^"]*`)
	if message := misleading.FindString(said); message != "" {
		t.Errorf("a first start says %q", message)
	}
}
