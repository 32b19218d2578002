package view

import (
	"strings"
	"time"
	"unicode/utf8"
)

// briefLength is how many characters of an event are shown at first.
const briefLength = 100

// Brief is the beginning of the event's message, without the advice that follows, which may no longer apply. It also
// reports whether that is the whole message.
func (h Happening) Brief(now time.Time) (text string, whole bool) {
	full := Clean(Local(h.Message, now))
	text, _, _ = strings.Cut(full, "; see http")
	text, _, _ = strings.Cut(text, ". ")
	text, _, hadCommand := strings.Cut(text, " kubectl ")
	tooLong := utf8.RuneCountInString(text) > briefLength
	if tooLong {
		text = string([]rune(text)[:briefLength])
		if end := strings.LastIndex(text, " "); end > 0 {
			text = text[:end]
		}
	}
	if tooLong || hadCommand {
		text = strings.TrimRight(text, " .,:;") + "…"
	}
	return text, text == full
}
