package view_test

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestEvaluationPage_ShowsCurrentStatusOutput(t *testing.T) {
	const path, prompt, fence = "../../../docs/evaluation.md", "$ kubectl quorate status demo\n", "```"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(page), prompt)
	sample, after, found := strings.Cut(rest, fence)
	if !found {
		t.Fatalf("docs/evaluation.md has no code block with %q", prompt)
	}
	output := view.Build(*viewtest.In("node-away")).Clusters[0].Text(viewtest.Now, 105)
	if *update {
		if err := os.WriteFile(path, []byte(before+prompt+output+fence+after), 0o600); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(output, sample); diff != "" {
		t.Errorf("docs/evaluation.md is out of date; run make readme (-the plugin, +the page):\n%s", diff)
	}
}
