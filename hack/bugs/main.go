// Command bugs writes docs/reference/etcd-bugs.md from the table in internal/cluster/releases.
package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/releases"
)

const page = "docs/reference/etcd-bugs.md"

//go:embed introduction.txt
var introduction string

var responses = [...]string{
	releases.Refuse:        "Refuses the release",
	releases.RefuseTenants: "Admits no new restricted user (`PermissionsNotEnforced`)",
	releases.WarnTenants:   "Warns if there are restricted users (`PrefixNotEnforced`)",
	releases.Warn:          "Recommends a patch release",
	releases.WorkAround:    "Works around it",
	releases.Detect:        "Detects it",
	releases.Document:      "Nothing specific",
}

func main() {
	if err := os.WriteFile(page, []byte(render()), 0o644); err != nil {
		fmt.Fprintln(os.Stderr, "bugs:", err)
		os.Exit(1)
	}
}

func render() string {
	var out strings.Builder
	out.WriteString(introduction)
	for response, text := range responses {
		for _, b := range releases.With(releases.Response(response)) {
			effect := strings.ToUpper(b.Effect[:1]) + b.Effect[1:]
			fmt.Fprintf(&out, "| %s | %s | %s | %s |\n", effect, affected(b.Affected()), cmp.Or(b.Handling, text), b.Source)
		}
	}
	return out.String()
}

func affected(fixes releases.Fixes) string {
	var list []string
	for _, minor := range slices.Sorted(maps.Keys(fixes)) {
		if fix := fixes[minor]; fix != releases.Unfixed {
			minor += " before " + fix
		}
		list = append(list, minor)
	}
	return strings.Join(list, ", ")
}
