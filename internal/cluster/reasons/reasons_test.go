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

func TestTable_ProblemsHaveAdviceAndRunbook(t *testing.T) {
	for reason, c := range table {
		if problem := c.NeedsAction || c.GracePeriod > 0 || c.Message != "" || c.Action != ""; problem && (c.Action == "" || c.Runbook == "") {
			t.Errorf("%s has the advice %q and the runbook %q", reason, c.Action, c.Runbook)
		}
	}
}
