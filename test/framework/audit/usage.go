package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// maxAge is how long a saved Usage counts. An older one is probably about other code.
const maxAge = 24 * time.Hour

// Usage is what one or more test runs have used of the operator's permissions.
type Usage struct {
	// AllTests are the tests that exist, and Tests those that ran.
	AllTests []string `json:"allTests"`
	Tests    []string `json:"tests"`
	Granted  []string `json:"granted"`
	Unused   []string `json:"unused"`
}

// Save writes the usage to a new file in the directory.
func (u Usage) Save(dir string) error {
	content, err := json.Marshal(u)
	if err != nil {
		return fmt.Errorf("encode the used permissions: %w", err)
	}
	file := filepath.Join(dir, fmt.Sprintf("%d-%d.json", time.Now().UnixNano(), os.Getpid()))
	if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(file, content, 0o644)); err != nil {
		return fmt.Errorf("save the used permissions: %w", err)
	}
	return nil
}

// LoadUsage joins the recent files below the directory. A permission is unused if no run has used it.
func LoadUsage(dir string, now time.Time) (Usage, error) {
	var all Usage
	var used []string
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		u, err := loadRecent(file, now)
		all.AllTests, all.Tests = union(all.AllTests, u.AllTests), union(all.Tests, u.Tests)
		all.Granted, used = union(all.Granted, u.Granted), union(used, without(u.Granted, u.Unused))
		return err
	})
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Usage{}, fmt.Errorf("read the used permissions: %w", err)
	}
	all.Unused = without(all.Granted, used)
	return all, nil
}

// MissingTests are the tests that did not run.
func (u Usage) MissingTests() []string { return without(u.AllTests, u.Tests) }

func loadRecent(file string, now time.Time) (Usage, error) {
	var u Usage
	info, err := os.Stat(file)
	if err != nil || now.Sub(info.ModTime()) > maxAge {
		return u, err
	}
	content, err := os.ReadFile(file)
	if err != nil {
		return u, err
	}
	if err := json.Unmarshal(content, &u); err != nil {
		return u, fmt.Errorf("%s: %w", file, err)
	}
	return u, nil
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func without(all, some []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(s string) bool { return slices.Contains(some, s) })
}
