package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/operator/backups"
)

// rivalry returns the problem if the folder holds another lineage that a restore of the newest state could mean.
func (v archiveView) rivalry() reasons.Problems {
	if v.Cluster == nil || v.Cluster.Status.ClusterID == nil {
		return nil
	}
	id := *v.Cluster.Status.ClusterID
	if v.Report == nil || v.Report.Rivalry == nil {
		return lastRivalry(v.Object, id)
	}
	r := v.Report.Rivalry
	// The report may be older than the Pod that records the annotation.
	rivals := slices.DeleteFunc(slices.Clone(r.Rivals), func(rival report.Rival) bool {
		return !rival.Active && !v.HasUntriedSettings() && slices.Contains(jobs.Superseded(v.Object), rival.Lineage)
	})
	// After a restore, the archiver may still report on the previous cluster.
	if len(rivals) == 0 || metadata.FormatID(r.Cluster) != id {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(rivals), func(rival report.Rival) bool { return !rival.Earlier })
	if r.StartedEmpty && len(earlier) > 0 {
		return reasons.Problems{
			reasons.StartedEmpty.With(fmt.Sprintf("cluster %s started empty, but its backup folder holds earlier data: %s", id,
				describeRivals(earlier))).About(id).
				Do(reasons.RestoreEarlierHistory.With(v.Object.Spec.ClusterName, stanza(v.Object, earlier, id),
					supersede(v.Object, earlier))),
		}
	}
	return reasons.Problems{
		reasons.SeveralHistories.With(fmt.Sprintf("the backup folder of cluster %s also holds another lineage, so a "+
			"restore of the newest state would be refused: %s", id, describeRivals(rivals))).About(id).
			Do(reasons.CompareHistories.With(v.Object.Name, v.Object.Namespace, supersede(v.Object, rivals))),
	}
}

// lastRivalry keeps the problem of a cluster while its archiver does not report.
func lastRivalry(a *v1alpha1.EtcdArchive, id string) reasons.Problems {
	for _, p := range backups.RememberedBy(a).OtherLineages {
		if p.MayBeAbout(id) {
			return reasons.Problems{p}
		}
	}
	return nil
}

// describeRivals omits the end of a history that is still being written, so that the status does not keep changing.
func describeRivals(rivals []report.Rival) string {
	var texts []string
	for _, r := range rivals {
		ends := "ends at " + report.Moment{Revision: r.Revision, Time: r.Time}.String()
		if r.Active {
			ends = "is still being written by a second archiver"
		}
		texts = append(texts, fmt.Sprintf("lineage %s %s (%s)", r.Lineage, ends, r.Began))
	}
	return strings.Join(texts, "; ")
}

// stanza is the spec.restore that brings a rival back in place. Of several, it chooses none.
func stanza(a *v1alpha1.EtcdArchive, rivals []report.Rival, id string) string {
	to := "lineage: ONE-OF-THESE"
	if r := rivals[0]; len(rivals) == 1 {
		if to = "lineage: " + r.Lineage; r.Restorable > 0 {
			to += fmt.Sprint(", revision: ", r.Restorable)
		}
	}
	return fmt.Sprintf("{from: {archiveName: %s}, to: {%s}, leasedKeys: Drop, replaces: %q}", a.Name, to, id)
}

// supersede is the advice to declare the rivals superseded. Earlier declarations are already recorded in the store.
func supersede(a *v1alpha1.EtcdArchive, rivals []report.Rival) string {
	var lineages []string
	first := ""
	for _, r := range rivals {
		if lineages = append(lineages, r.Lineage); r.Active {
			first = "delete the other EtcdArchive, then "
		}
	}
	return fmt.Sprintf("%srun kubectl -n %s annotate --overwrite etcdarchive %s %s=%s", first, a.Namespace, a.Name,
		jobs.AnnotationSupersedes, reasons.ShellQuote(strings.Join(lineages, ",")))
}
