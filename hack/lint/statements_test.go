package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckStatements(t *testing.T) {
	for statement, want := range map[string]string{
		"if retire(); done {}":                  "head of this if",
		"if x.n++; done {}":                     "head of this if",
		"if a {} else if x.f = g(); done {}":    "head of this if",
		"if m[k], ok = g(); ok {}":              "head of this if",
		"switch retire(); {}":                   "head of this switch",
		"return a && b || c":                    "parentheses",
		"return a || (b && (c || d && e))":      "parentheses",
		"return (a && b) || c":                  "",
		"if v := g(); v {}":                     "",
		"if x.f, err = g(); err != nil {}":      "",
		"if a, b = b, a; a && (b || done) {}":   "",
		"switch v := g(); { case v: retire() }": "",
	} {
		t.Run(statement, func(t *testing.T) {
			root, files := t.TempDir(), []string{"p.go", "p_test.go"}
			for _, name := range files {
				if err := os.WriteFile(filepath.Join(root, name), []byte("package p\nfunc f() {\n"+statement+"\n}\n"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			findings, err := checkStatements(root, files)
			if err != nil {
				t.Fatal(err)
			}
			if want == "" && len(findings) == 0 {
				return
			}
			if want == "" || len(findings) != 1 || !strings.HasPrefix(findings[0], "p.go:3: ") || !strings.Contains(findings[0], want) {
				t.Errorf("got %q, want %q for p.go alone", findings, want)
			}
		})
	}
}
