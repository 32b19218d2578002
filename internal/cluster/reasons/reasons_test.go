package reasons

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEveryReasonHasAMeaning(t *testing.T) {
	source, err := os.ReadFile(filepath.Join("..", "..", "..", "api", "v1alpha1", "conditions.go"))
	if err != nil {
		t.Fatal(err)
	}
	var constants []string
	for _, found := range regexp.MustCompile(`(?m)^\s*Reason\w+\s*= "(\w+)"$`).FindAllStringSubmatch(string(source), -1) {
		constants = append(constants, found[1])
	}
	slices.Sort(constants)
	if diff := cmp.Diff(constants, slices.Sorted(maps.Keys(meanings))); diff != "" {
		t.Errorf("reasons (-of the API, +with a meaning):\n%s", diff)
	}
}
