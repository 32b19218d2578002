// Package pages turns documentation paths in messages, such as docs/runbooks/member-lost.md#memberlost, into URLs,
// because kubectl users may not have the repository.
package pages

import (
	"regexp"
	"strings"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
)

// URL is the base URL of the pages under docs/. If it is empty, messages keep their paths.
type URL string

const repository = "https://github.com/quorate/quorate/blob/"

// The output of "git describe" for a release, and other versions that contain a commit: v0.2.0,
// v0.2.0-3-g917bba2-dirty, 917bba2.
var (
	release = regexp.MustCompile(`^v\d+\.\d+\.\d+(-(alpha|beta|rc)[.\d]*)?$`)
	commit  = regexp.MustCompile(`^(?:.*-g)?([0-9a-f]{7,40})(?:-dirty)?$`)
)

// Of returns the URL of the documentation for a version of the operator, falling back to the main branch.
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

// Link replaces the page paths in a text with their URLs. The result is at most limit bytes long.
func (u URL) Link(text string, limit int) string {
	if u != "" {
		text = page.ReplaceAllString(text, "${1}"+strings.ReplaceAll(u.base(), "$", "$$")+"${2}")
	}
	return u.Shorten(text, limit)
}

// Explain does the same for a condition message, and appends the page for its reason and subject, unless the message
// already refers to a page.
func (u URL) Explain(reason, subject, message string, limit int) string {
	about := reasons.Page(reason, subject)
	if u == "" || about == "" || message == "" || page.MatchString(message) || strings.Contains(message, u.base()) {
		return u.Link(message, limit)
	}
	// A command before it can still be copied with the semicolon.
	return u.Link(strings.TrimSuffix(message, ".")+see+about, limit)
}

const see = "; see "

// Shorten truncates a text to limit bytes, but keeps the URL at its end.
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
