// Package pages turns the pages that messages name, such as docs/runbooks/member-lost.md#memberlost, into URLs:
// whoever has only kubectl has no repository.
package pages

import (
	"regexp"
	"strings"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// URL is where the pages below docs/ can be read. With an empty one messages go on naming paths.
type URL string

const repository = "https://github.com/quorate/quorate/blob/"

// What "git describe" calls a release, and what else has a commit in it: v0.2.0, v0.2.0-3-g917bba2-dirty, 917bba2.
var (
	release = regexp.MustCompile(`^v\d+\.\d+\.\d+(-(alpha|beta|rc)[.\d]*)?$`)
	commit  = regexp.MustCompile(`^(?:.*-g)?([0-9a-f]{7,40})(?:-dirty)?$`)
)

// Of is the manual as it was when a version of the operator was built, else that of the main branch.
func Of(version string) URL {
	at := "main"
	if found := commit.FindStringSubmatch(version); found != nil {
		at = found[1]
	} else if release.MatchString(version) {
		at = version
	}
	return URL(repository + at + "/docs")
}

// page is one that a text names by its path in the repository, not in a URL.
var page = regexp.MustCompile(`(^|[^/\w])docs(/[\w/-]+\.md)`)

// Link replaces the pages that a text names by their URLs. The text that comes out is at most limit bytes long.
func (u URL) Link(text string, limit int) string {
	if u != "" {
		text = page.ReplaceAllString(text, "${1}"+strings.ReplaceAll(u.base(), "$", "$$")+"${2}")
	}
	return u.Shorten(text, limit)
}

// Explain does the same with the message of a condition, and ends it with the page about its reason, unless it names a
// page itself.
func (u URL) Explain(reason, message string, limit int) string {
	about := reasons.Page(reason, message)
	if u == "" || about == "" || message == "" || page.MatchString(message) || strings.Contains(message, u.base()) {
		return u.Link(message, limit)
	}
	// A command before it can still be copied with the semicolon.
	return u.Link(strings.TrimSuffix(message, ".")+see+about, limit)
}

const see = "; see "

// Shorten cuts a text to limit bytes, but keeps the URL at its end.
func (u URL) Shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	end := ""
	if at := strings.LastIndex(text, see+u.base()); u != "" && at >= 0 && len(text)-at < limit/2 {
		text, end = text[:at], text[at:]
	}
	const dots = 3
	return state.Truncate(text, limit-len(end)-dots) + end
}

func (u URL) base() string { return strings.TrimSuffix(string(u), "/") }
