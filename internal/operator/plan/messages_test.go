package plan_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/operator/plan"
)

const (
	// mostSentences and mostBytes limit a message to what an on-call engineer will read.
	mostSentences = 2
	mostBytes     = 300
)

// wordy returns the messages of a decision that are too long. Random clusters and scenario tables both check it.
func wordy(d plan.Decision) []string {
	var all []string
	for _, b := range slices.Concat(d.Problems.Blockers(), d.Problems.Notes()) {
		all = append(all, b.Text())
	}
	if d.Step != nil {
		all = append(all, fmt.Sprintf("%s: %s", d.Step, d.Reason))
	}
	return slices.DeleteFunc(all, func(message string) bool {
		return len(message) <= mostBytes && strings.Count(message, ". ") < mostSentences
	})
}
