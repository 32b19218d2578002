package state

import (
	"regexp"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// passing is what errors tell of one attempt only: the port that a connection came from, and the present time.
var passing = regexp.MustCompile(`:\d+(->)|(current time )\S+ `)

// Lasting is a message that stays the same while attempts fail the same way, so that not each of them changes a status.
func Lasting(message string) string { return passing.ReplaceAllString(message, "$1$2") }

// Truncate shortens a text to limit bytes plus three dots. It cuts the middle, because errors put their cause last.
func Truncate(text string, limit int) string { return reasons.Shorten(text, limit) }
