package main

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// Each module is either updated or listed as pinned, so a new one needs a decision.
func TestDependabot_UpdatesAllButPinnedModules(t *testing.T) {
	var config struct {
		Updates []struct{ Directories []string }
	}
	if err := yaml.Unmarshal([]byte(read(t, top+".github/dependabot.yml")), &config); err != nil {
		t.Fatal(err)
	}
	var updated []string
	for _, update := range config.Updates {
		updated = append(updated, update.Directories...)
	}
	_, section, _ := strings.Cut(read(t, top+"docs/develop/dependencies.md"), "\n## Updates\n")
	pinned := regexp.MustCompile("`(hack/tools/[^`]+)`").FindAllStringSubmatch(section, -1)
	for _, dir := range findModules(t) {
		isPinned := slices.ContainsFunc(pinned, func(pattern []string) bool {
			matches, _ := path.Match(pattern[1], dir)
			return matches
		})
		if slices.Contains(updated, "/"+dir) == isPinned {
			t.Errorf("%s must be in exactly one of .github/dependabot.yml and docs/develop/dependencies.md#updates", dir)
		}
	}
}

func findModules(t *testing.T) (dirs []string) {
	t.Helper()
	for _, pattern := range []string{"hack/*/go.mod", "test/*/go.mod", "hack/tools/*/go.mod", "hack/tools/*/package.json"} {
		files, err := filepath.Glob(top + pattern)
		if err != nil || len(files) == 0 {
			t.Fatalf("nothing matches %s: %v", pattern, err)
		}
		for _, file := range files {
			dirs = append(dirs, path.Dir(strings.TrimPrefix(file, top)))
		}
	}
	return dirs
}
