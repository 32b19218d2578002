package main

import (
	"regexp"
	"strings"
)

// table has the rows of a reference page that begin with a name.
type table struct {
	names []string
	rows  map[string]row
}

// row is what a page says of a name: its default, if it has one, and the first sentence.
type row struct{ standard, meaning string }

// internal is the section of what only the operator itself reads.
const internal = "Records of the operator"

var (
	sentence = regexp.MustCompile(`^.*?[.:](?: |$)`)
	// Other defaults are explained in words, which may change without them.
	standard = regexp.MustCompile(`\bDefault(?::|s to)? ([0-9A-Z][^ ]*?|true|false)[.,;]?(?: |$)`)
	divider  = regexp.MustCompile(` \| `)
	// entry is a field of the API reference.
	entry = regexp.MustCompile("^\\* (`[^`]+`) \\((.*?)(?:, default `([^`]+)`)?\\): (.*)$")
)

// asRow returns a field's entry as the row of a table, and any other line as it is.
func asRow(line string) string {
	found := entry.FindStringSubmatch(line)
	if found == nil {
		return line
	}
	meaning := strings.ReplaceAll(found[4], "**", "")
	if found[3] != "" {
		meaning += " Default: " + found[3]
	}
	return "| " + found[1] + " | " + found[2] + " | " + meaning + " |"
}

// read takes the names with the kind of object to which the section is about.
func read(page string) table {
	t := table{rows: map[string]row{}}
	section, defaults := "", false
	for line := range strings.Lines(page) {
		line = asRow(strings.TrimSpace(line))
		if title, found := strings.CutPrefix(line, "## "); found {
			section = title
		}
		if strings.HasPrefix(line, "| ") && !strings.HasPrefix(line, "| `") && !strings.HasPrefix(line, "| -") {
			defaults = strings.Contains(line, "| default |")
		}
		if !strings.HasPrefix(line, "| `") || section == internal {
			continue
		}
		cells := divider.Split(strings.Trim(line, "| "), -1)
		name, meaning := cells[0], cells[len(cells)-1]
		if strings.HasPrefix(section, "Etcd") {
			name += " of " + section
		}
		r := row{meaning: strings.TrimRight(sentence.FindString(meaning+"."), ".: ")}
		if found := standard.FindStringSubmatch(meaning); found != nil {
			r.standard = found[1]
		}
		if defaults && strings.HasPrefix(cells[1], "`") {
			r.standard = cells[1]
		}
		t.names = append(t.names, name)
		t.rows[name] = r
	}
	return t
}
