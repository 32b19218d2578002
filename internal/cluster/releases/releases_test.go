package releases

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestDefault_PinnedInSamples(t *testing.T) {
	files, _ := filepath.Glob("../../../config/samples/*.yaml") // the pattern is well formed
	pins := 0
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, pin := range regexp.MustCompile(`version: (3\.\S+)`).FindAllStringSubmatch(string(content), -1) {
			if pins++; pin[1] != Default {
				t.Errorf("%s pins etcd %s, want %s", file, pin[1], Default)
			}
		}
	}
	if pins == 0 {
		t.Error("no sample pins a version")
	}
}
