package explain

import (
	"regexp"
	"strings"
)

// errorsPage has a heading for each error of etcd's clients, with the error's texts in code font.
const errorsPage = "runbooks/errors.md"

var inCode = regexp.MustCompile("`([^`]+)`")

// clientError explains the error that a text contains. Clients wrap errors in prefixes and log lines, and the cause
// comes last, as in "context deadline exceeded ... connection refused".
func clientError(text string, width int) string {
	text = strings.ToLower(strings.Join(strings.Fields(text), " "))
	best, bestAt := "", -1
	for _, part := range readPage(errorsPage).parts {
		for _, known := range inCode.FindAllStringSubmatch(part.title, -1) {
			if at := strings.LastIndex(text, strings.ToLower(known[1])); at > bestAt {
				best, bestAt = part.text, at
			}
		}
	}
	if best == "" {
		return ""
	}
	return markdown(strings.TrimSpace(strings.TrimLeft(best, "#")), width) +
		"\nMore: kubectl quorate explain " + pageName(errorsPage) + "\n"
}
