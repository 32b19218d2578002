package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/framework/audit"
)

func TestCheck_JoinsTheRuns(t *testing.T) {
	run := func(test string, unused ...string) audit.Usage {
		return audit.Usage{
			AllTests: []string{"TestA", "TestB"}, Tests: []string{test},
			Granted: []string{"get pods", "list pods"}, Unused: unused,
		}
	}
	for name, test := range map[string]struct {
		runs   []audit.Usage
		exempt map[string]string
		age    time.Duration
		want   string
	}{
		"each permission is used by some run": {runs: []audit.Usage{run("TestA", "get pods"), run("TestB", "list pods")}},
		"no run uses a permission": {
			runs: []audit.Usage{run("TestA", "list pods"), run("TestB", "list pods")}, want: `no test used "list pods"`,
		},
		"an unused permission is exempt": {
			runs: []audit.Usage{run("TestA", "list pods"), run("TestB", "list pods")}, exempt: map[string]string{"list pods": "why"},
		},
		"an exemption is outdated": {
			runs: []audit.Usage{run("TestA"), run("TestB")}, exempt: map[string]string{"get nodes": "why"}, want: `"get nodes" is not granted`,
		},
		"a part is missing":   {runs: []audit.Usage{run("TestA")}, want: "such as TestB"},
		"nothing ran":         {want: "no end-to-end results"},
		"the results are old": {runs: []audit.Usage{run("TestA"), run("TestB")}, age: 25 * time.Hour, want: "no end-to-end results"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "usage")
			for _, u := range test.runs {
				if err := u.Save(filepath.Join(dir, u.Tests[0])); err != nil {
					t.Fatal(err)
				}
			}
			usage, err := audit.LoadUsage(dir, time.Now().Add(test.age))
			if err != nil {
				t.Fatal(err)
			}
			err = check(usage, test.exempt)
			if (err == nil) != (test.want == "") || err != nil && !strings.Contains(err.Error(), test.want) {
				t.Errorf("got %v, want %q", err, test.want)
			}
		})
	}
}
