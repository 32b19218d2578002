package releases

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// A sample only suggests a pin. Otherwise, applying a newer copy of it would upgrade a running cluster.
func TestDefault_SuggestedInSamples(t *testing.T) {
	files, _ := filepath.Glob("../../../config/samples/*.yaml") // the pattern is well formed
	pins := 0
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, pin := range regexp.MustCompile(`(# )?version: (3\.\S+)`).FindAllStringSubmatch(string(content), -1) {
			if pins++; pin[1] == "" || pin[2] != Default {
				t.Errorf("%s has %q, want a comment with %s", file, pin[0], Default)
			}
		}
	}
	if pins == 0 {
		t.Error("no sample suggests a version")
	}
}
