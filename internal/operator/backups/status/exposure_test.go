package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
)

func TestExposure_EndsOnlyWithAListing(t *testing.T) {
	t.Parallel()
	listed := func(e report.Exposed) *report.Report {
		r := reported(0, "")
		r.Bytes, r.Exposed, r.DeniesDeletes = 1, e, true // another finding follows the sentence
		return r
	}
	const dated = "earlier backups, until they expire after 2026-03-02T12:00:00Z"
	a := &v1alpha1.EtcdArchive{}
	for _, step := range []struct {
		name   string
		report *report.Report
		want   string
	}{
		{"not tested yet", listed(report.Exposed{Expiring: true}), "earlier backups, until one retention window after the next restore test passes"},
		{"tested", listed(report.Exposed{Expiring: true, Replaced: now}), dated},
		{"the archiver is down", nil, dated},
		{"it has not listed the storage", &report.Report{Lineage: "l", Until: now}, dated},
		{"the search has failed", listed(report.Exposed{Unknown: true}), dated},
		{"the Pod of the snapshot is gone", reported(0, ""), dated},
		{
			"some never expire", listed(report.Exposed{Backups: report.Group{First: "v1.2", Count: 3}, Lineages: report.Group{First: "old", Count: 1}}),
			"EtcdBackup v1.2 and 2 more, until deleted; lineage old, whose last state never expires",
		},
		{"none is left", listed(report.Exposed{}), ""},
		{"down again", nil, ""},
	} {
		a.Status = statusOf(a, scene{cluster: &v1alpha1.EtcdCluster{}, report: step.report})
		message := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady).Message
		_, got, _ := strings.Cut(message, exposedPrefix)
		if got, _, _ = strings.Cut(got, ". The storage denies"); got != step.want {
			t.Errorf("%s: Ready says %q, want %q", step.name, message, step.want)
		}
	}
}
