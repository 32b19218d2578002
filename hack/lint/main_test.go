package main

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRun(t *testing.T) {
	const broken = "package p\n\nvar _ int = \"\"\n"
	for name, tc := range map[string]struct {
		files  map[string]string
		linter string
		// otherSystems is the flag.
		otherSystems bool
		// want is a part of the error; empty if the run passes.
		want string
	}{
		"every file is covered": {files: map[string]string{
			"a.go": "//go:build e2e\n\npackage p\n", "b.go": "//go:build !e2e\n\npackage p\n",
			"c.go": "//go:build !linux\n\npackage p\n", "testdata/d.go": "//go:build new\n\npackage p\n",
		}},
		"a new tag":            {files: map[string]string{"a.go": "//go:build e2e && new\n\npackage p\n"}, want: "a.go: nothing compiles"},
		"a new system":         {files: map[string]string{"a_windows.go": "package p\n"}, want: "a_windows.go: nothing compiles"},
		"an error without tag": {files: map[string]string{"a_test.go": "//go:build !e2e\n\n" + broken}, want: "for linux"},
		"an error on macOS":    {files: map[string]string{"q/a.go": "//go:build !linux\n\n" + broken}, otherSystems: true, want: "./q in module . for darwin"},
		"macOS is left out":    {files: map[string]string{"q/a.go": "//go:build !linux\n\n" + broken}},
		"a mixed condition":    {files: map[string]string{"a.go": "package p\n\nvar _ = true && true || false\n"}, want: "a.go:3: put parentheses"},
		"a new module is linted": {
			files:  map[string]string{"hack/tools/new/go.mod": "module new\n", "hack/tools/new/a.go": "package p\n"},
			linter: "false", want: "lint module hack/tools/new",
		},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{"go.mod": "module p\n", "p.go": "package p\n", configFile: "run: {build-tags: [e2e]}"}
			maps.Copy(files, tc.files)
			var out strings.Builder
			err := run(checkout(t, files), cmp.Or(tc.linter, "true"), tc.otherSystems, &out)
			if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("got error %v, want %q:\n%s", err, tc.want, out.String())
			}
		})
	}
}

func checkout(t *testing.T, files map[string]string) string {
	t.Helper()
	root := t.TempDir()
	for name, content := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}
