package state

import (
	"regexp"
	"strings"
)

// passing is what errors tell of one attempt only: the port that a connection came from, and the present time.
var passing = regexp.MustCompile(`:\d+(->)|(current time )\S+ `)

// Lasting is a message that stays the same while attempts fail the same way, so that not each of them changes a status.
func Lasting(message string) string { return passing.ReplaceAllString(message, "$1$2") }

// Truncate cuts a text for people after limit bytes, and shows that by three dots.
func Truncate(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit], "") + "..."
}
