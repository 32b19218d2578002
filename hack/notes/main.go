// Command notes prints the user-visible changes in a release. It compares the reference pages, which tests keep in sync
// with the code, with those of an earlier release:
//
//	notes -source https://github.com/quorate/quorate -version v0.2.0 [-since v0.1.0]
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// pages are read in this order. What their rows are called stands in front of a name in the notes.
var pages = []struct{ file, called string }{
	{"spec.md", "field"}, {"flags.md", "flag"}, {"metrics.md", "metric"}, {"annotations.md", "annotation or label"},
	{"status.md", "condition or reason"},
}

func main() {
	source := flag.String("source", "", "address of the repository")
	version := flag.String("version", "", "the release")
	since := flag.String("since", "", "the release before it; empty if there is none")
	flag.Parse()
	changed, err := compare(*since)
	if err != nil {
		fmt.Fprintln(os.Stderr, "notes:", err)
		os.Exit(1)
	}
	fmt.Print(changed.render(*source+"/blob/"+*version, *since))
}

func compare(since string) (changes, error) {
	var all changes
	if since == "" {
		return all, nil
	}
	for _, page := range pages {
		file := filepath.ToSlash(filepath.Join("docs", "reference", page.file))
		present, err := os.ReadFile(file)
		if err != nil {
			return all, fmt.Errorf("run it at the top of the repository: %w", err)
		}
		former, err := exec.Command("git", "show", since+":"+file).Output()
		if err != nil {
			return all, fmt.Errorf("read %s of %s: %w", file, since, err)
		}
		all.add(page.called, read(string(former)), read(string(present)))
	}
	return all, nil
}

// changes are lines of the notes.
type changes struct{ added, defaults, removed []string }

func (c *changes) add(called string, former, present table) {
	for _, name := range present.names {
		now, was := present.rows[name], former.rows[name]
		switch {
		case was == row{}:
			c.added = append(c.added, fmt.Sprintf("%s %s: %s", called, name, now.meaning))
		case was.standard != "" && now.standard != "" && was.standard != now.standard:
			c.defaults = append(c.defaults, fmt.Sprintf("%s %s: %s, was %s", called, name, now.standard, was.standard))
		}
	}
	for _, name := range former.names {
		if present.rows[name] == (row{}) {
			c.removed = append(c.removed, called+" "+name)
		}
	}
}

func (c *changes) render(source, since string) string {
	if since == "" {
		return "The first release. [README](" + source + "/README.md) says what it does, and how to install it.\n"
	}
	var out strings.Builder
	for _, part := range []struct {
		title string
		lines []string
	}{{"New", c.added}, {"Other defaults", c.defaults}, {"Gone", c.removed}} {
		if len(part.lines) > 0 {
			_, _ = fmt.Fprintf(&out, "## %s\n\n* %s\n\n", part.title, strings.Join(part.lines, "\n* "))
		}
	}
	if out.Len() == 0 {
		out.WriteString("Repairs only: no field, flag, metric or default has changed.\n\n")
	}
	_, _ = fmt.Fprintf(&out, "## Upgrade from %s\n\n[Upgrade the operator](%s/docs/operate/upgrade.md#the-operator) "+
		"has the command, and what to do before it. It restarts no member.\n", since, source)
	return out.String()
}
