package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	// followed matches the arguments with which an end-to-end test pastes sections: a page, and its headings.
	followed = regexp.MustCompile(`(?:\.follow|manual\.Section)\("([\w/-]+\.md)"((?:,\s*"[^"]*")+)\)`)
	quoted   = regexp.MustCompile(`"([^"]*)"`)
)

// The end-to-end tests run rarely, so this finds a renamed section at once.
func TestSection_ExistsForEachEndToEndTest(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../e2e/*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range followed.FindAllStringSubmatch(string(source), -1) {
			for _, heading := range quoted.FindAllStringSubmatch(call[2], -1) {
				checked++
				section, err := Section(call[1], heading[1])
				if err != nil {
					t.Errorf("%s: %v", file, err)
				} else if strings.HasPrefix(call[0], ".follow") && len(Steps(section)) == 0 {
					t.Errorf("%s: %s has no example below %q", file, call[1], heading[1])
				}
			}
		}
	}
	if checked < 40 {
		t.Errorf("only %d sections were found", checked)
	}
}
