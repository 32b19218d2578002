package docs

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestArchitecture_NamesEveryPackage(t *testing.T) {
	page, err := os.ReadFile("develop/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(page), "## Where the code is")
	// The page names these as a group, or not at all.
	grouped := regexp.MustCompile(`/(rules|facts|cmd)/|test$|/testdata`)
	seen := map[string]bool{}
	err = fs.WalkDir(os.DirFS(".."), "internal", func(file string, _ fs.DirEntry, err error) error {
		dir := path.Dir(file)
		if err != nil || path.Ext(file) != ".go" || seen[dir] || grouped.MatchString(dir) {
			return err
		}
		if seen[dir] = true; !regexp.MustCompile("[`/]" + path.Base(dir) + "`").MatchString(table) {
			t.Errorf("add %s to the table in develop/architecture.md", dir)
		}
		return nil
	})
	if err != nil || len(seen) == 0 {
		t.Fatalf("found %d packages: %v", len(seen), err)
	}
}
