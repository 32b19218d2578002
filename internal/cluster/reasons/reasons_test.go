package reasons

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestTable_HasEveryClusterReason(t *testing.T) {
	source, err := os.ReadFile(filepath.Join("..", "..", "..", "api", "v1alpha1", "conditions.go"))
	if err != nil {
		t.Fatal(err)
	}
	all := regexp.MustCompile(`(?m)^\s*Reason\w+\s*= "(\w+)"$`).FindAllStringSubmatch(string(source), -1)
	if len(all) == 0 {
		t.Fatal("the API has no reasons")
	}
	for _, found := range all {
		if table[found[1]] == nil {
			t.Errorf("reason %s has no row", found[1])
		}
	}
}

func TestTable_ProblemsHaveRunbook(t *testing.T) {
	for reason, c := range table {
		if problem := c.NeedsAction || c.GracePeriod > 0 || c.Message != "" || c.Action != NoAction; problem && Page(reason, "") == "" {
			t.Errorf("%s has no runbook", reason)
		}
	}
}

func TestPage_WithoutRunbook(t *testing.T) {
	cause := row(Cause{Reason: "Example"})
	defer delete(table, cause.Reason)
	for level, want := range map[Level]string{
		LevelWarning: "", LevelAdvisory: "docs/reference/status.md#problems", LevelNotice: "docs/reference/status.md#notices",
	} {
		cause.Level = level
		if got := Page(cause.Reason, ""); got != want {
			t.Errorf("level %d: the page is %q, want %q", level, got, want)
		}
	}
}

func TestTable_MayBeNoticeHasNoGracePeriod(t *testing.T) {
	for reason, c := range table {
		if c.MayBeNotice && c.GracePeriod > 0 {
			t.Errorf("%s would look like a notice during its grace period", reason)
		}
	}
}
