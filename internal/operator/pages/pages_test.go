package pages

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

func TestOf_Version(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]string{
		"v0.2.0":                  "v0.2.0",
		"v0.2.0-rc.1":             "v0.2.0-rc.1",
		"v0.2.0-3-g917bba2":       "917bba2",
		"v0.2.0-3-g917bba2-dirty": "917bba2",
		"v0.0.0-2026-g917bba2":    "917bba2",
		"917bba2":                 "917bba2",
		"917bba2-dirty":           "917bba2",
		"v0.2.0-dirty":            "main",
		"dev":                     "main",
		"devel":                   "main",
		"":                        "main",
	} {
		if got := Of(version); got != URL("https://github.com/quorate/quorate/blob/"+want+"/docs") {
			t.Errorf("the manual of %q is %s, want that of %s", version, got, want)
		}
	}
}

func TestExplain_LinksToPages(t *testing.T) {
	t.Parallel()
	const url = URL("https://wiki.example/quorate/")
	for name, test := range map[string]struct{ reason, message, want string }{
		"a reason with a runbook": {
			v1alpha1.ReasonMemberLost, "run x=1",
			"run x=1; see https://wiki.example/quorate/runbooks/member-lost.md#memberlost",
		},
		"a reason without a runbook": {v1alpha1.ReasonQuorate, "a majority serves", "a majority serves"},
		"a message with a page of its own": {
			v1alpha1.ReasonQuorumLost, "save it (docs/operate/copy-data.md#damaged-data)",
			"save it (https://wiki.example/quorate/operate/copy-data.md#damaged-data)",
		},
		"the CORRUPT alarm": {
			v1alpha1.ReasonAlarm, "etcd reports CORRUPT.",
			"etcd reports CORRUPT; see https://wiki.example/quorate/runbooks/alarm-corrupt.md#corrupt",
		},
		"the URL of something else": {
			v1alpha1.ReasonQuorate, "https://example.com/docs/operate/tls.md", "https://example.com/docs/operate/tls.md",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			subject := map[string]string{v1alpha1.ReasonAlarm: reasons.Corruption}[test.reason]
			got := url.Explain(test.reason, subject, test.message, 1000)
			if got != test.want {
				t.Errorf("it says %q, want %q", got, test.want)
			}
			if again := url.Explain(test.reason, subject, got, 1000); again != got {
				t.Errorf("the second time it says %q", again)
			}
		})
	}
	if got := URL("").Explain(v1alpha1.ReasonMemberLost, "", "lost", 1000); got != "lost" {
		t.Errorf("without a manual it says %q", got)
	}
}

func TestShorten_KeepsAdviceAndURL(t *testing.T) {
	t.Parallel()
	url, long := Of("v0.2.0"), strings.Repeat("demo-1 is lost. ", 100)+"Replace it"
	got := url.Shorten(url.Explain(v1alpha1.ReasonMemberLost, "", long, 800), 500)
	if len(got) > 500 || !strings.HasSuffix(got, "Replace it; see "+string(url)+"/runbooks/member-lost.md#memberlost") {
		t.Errorf("%d bytes: %s", len(got), got)
	}
	if got := URL("").Link(long, 500); len(got) > 500 || !strings.Contains(got, "...") || !strings.HasSuffix(got, "Replace it") {
		t.Errorf("without a manual it has %d bytes: %s", len(got), got)
	}
}
