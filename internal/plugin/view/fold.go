package view

import (
	"strings"
	"time"
	"unicode/utf8"
)

// longText is the length from which a text gets a line for each sentence, however wide the output is.
const longText = 140

// Fold returns lead and then text, broken into lines as in a status.
func Fold(lead, text string, now time.Time, width int) string {
	var b strings.Builder
	fold(&b, lead, text, now, width)
	return b.String()
}

// fold writes lead and then text, wrapped with a hanging indent. A command has a line of its own and is not wrapped,
// so that it can be copied. A trailing runbook URL is dropped, because explain shows that page.
func fold(b *strings.Builder, lead, text string, now time.Time, width int) {
	text, _, _ = strings.Cut(text, "; see http")
	words, indent := strings.Fields(Clean(Local(text, now))), utf8.RuneCountInString(lead)
	lines := []string{strings.Join(words, " ")}
	if long := utf8.RuneCountInString(lines[0]) > longText; long || width > 0 {
		lines = breakLines(words, long, func(line string) bool {
			return width == 0 || indent+utf8.RuneCountInString(line) <= width
		})
	}
	b.WriteString(lead + strings.Join(lines, "\n"+strings.Repeat(" ", indent)) + "\n")
}

// breakLines fills lines with words. A command runs to the end of its sentence, and loses the period.
func breakLines(words []string, bySentence bool, fits func(string) bool) []string {
	var lines []string
	inCommand, closed := false, true
	for _, word := range words {
		begins, ends := word == "kubectl" && !inCommand, strings.HasSuffix(word, ".")
		if inCommand = inCommand || begins; inCommand {
			word = strings.TrimSuffix(word, ".")
		}
		if last := len(lines) - 1; closed || begins || (!inCommand && !fits(lines[last]+" "+word)) {
			lines = append(lines, word)
		} else {
			lines[last] += " " + word
		}
		closed, inCommand = ends && (inCommand || bySentence), inCommand && !ends
	}
	return lines
}
