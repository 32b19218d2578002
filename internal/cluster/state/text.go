package state

import (
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/reasons"
)

// varyingParts matches the parts of an error that vary between attempts: the source port of a connection, and the
// current time.
var varyingParts = regexp.MustCompile(`:\d+(->)|(current time )\S+ `)

// StripVaryingErrorParts removes the parts of a message that vary between attempts, so that repeated failures do not
// change the status.
func StripVaryingErrorParts(message string) string {
	return varyingParts.ReplaceAllString(message, "$1$2")
}

// Truncate shortens a text to limit bytes plus three dots. It cuts the middle, because errors put their cause last.
func Truncate(text string, limit int) string { return reasons.Shorten(text, limit) }

// Count formats a number with its noun, which must have a regular plural.
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// FormatBytes formats bytes for display, rounded down to whole MiB.
func FormatBytes(bytes int64) string {
	const mib = 1 << 20
	if bytes > mib {
		bytes = bytes / mib * mib
	}
	return resource.NewQuantity(bytes, resource.BinarySI).String()
}

// Limits, in bytes, for text from other components.
const (
	// MaxMessage applies to a whole message that goes into a record or the status.
	MaxMessage = 400
	// MaxQuoted applies to text that is quoted within one of our messages.
	MaxQuoted = 120
)

// Names returns the names of the members.
func Names(members []Member) []string {
	var list []string
	for _, m := range members {
		list = append(list, m.Name)
	}
	return list
}

// JoinNames lists all of the members in a message.
func JoinNames(members []Member) string { return strings.Join(Names(members), ", ") }

// Abbreviate lists the first few names, so that the message stays readable.
func Abbreviate(names []string) string {
	const most = 3
	if len(names) <= most+1 {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// DescribeSizeMismatch says how many voters are wanted, and how many there are.
func DescribeSizeMismatch(c *Cluster) string {
	return fmt.Sprintf("the spec asks for %s, and etcd has %d", Count(c.Replicas(), "voter"), c.VoterCount())
}
