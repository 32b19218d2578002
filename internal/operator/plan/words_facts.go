package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/cluster/state"
)

func rank(b bool) int {
	if b {
		return 1
	}
	return 0
}

// percent of whole that part is, rounded down; a whole of nothing is never filled.
func percent(part, whole int64) int64 {
	if whole <= 0 {
		return 0
	}
	return int64(float64(part) / float64(whole) * 100)
}

func names(members []state.Member) []string {
	var list []string
	for _, m := range members {
		list = append(list, m.Name)
	}
	return list
}

func namesOf(members []state.Member) string { return strings.Join(names(members), ", ") }

// abbreviate lists the first few names, so that the message stays readable.
func abbreviate(names []string) string {
	const most = 3
	if len(names) <= most+1 {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}

// otherSize says how many voters are wanted, and how many there are.
func otherSize(c *state.Cluster) string {
	return fmt.Sprintf("the spec asks for %s, and etcd has %d", state.Count(c.Replicas(), "voter"), c.VoterCount())
}

// maxProblem bounds a message from elsewhere, in bytes, that goes into a record or the status.
const maxProblem = 400

// maxHeard limits the length, in bytes, of text from other components that is quoted within a message.
const maxHeard = 120
