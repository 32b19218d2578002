package reasons

import (
	"slices"
	"strings"
)

// Join joins sentences, which have no final period, and leaves out the empty ones.
func Join(sentences ...string) string { return strings.Join(nonEmpty(sentences...), ". ") }

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
}

// Shorten cuts the middle out of a text that is longer than limit bytes, and marks the cut with three dots. It keeps
// more of the end, because Go errors put the cause last and our messages put the advice last.
func Shorten(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	head, tail := text[:limit/3], text[len(text)-(limit-limit/3):]
	if i := strings.LastIndexByte(head, ' '); i >= 0 && len(head)-i <= longWord {
		head = head[:i+1]
	}
	if i := strings.IndexByte(tail, ' '); i >= 0 && i < longWord {
		tail = tail[i:]
	}
	return strings.ToValidUTF8(head, "") + "..." + strings.ToValidUTF8(tail, "")
}

// longWord is how many more bytes Shorten drops to avoid cutting a word.
const longWord = 16

// oneLine joins the lines of a text, and removes its final period.
func oneLine(text string) string {
	return strings.TrimRight(strings.Join(strings.Fields(text), " "), ". ")
}
