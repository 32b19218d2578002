package plan_test

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/operator/plan"
)

const (
	// mostSentences and mostBytes are what people read of one thing at night.
	mostSentences = 2
	mostBytes     = 300
)

// wordy are the messages of a decision that are too long. All random clusters and the tables of rules are asked.
func wordy(d plan.Decision) []string {
	var all []string
	for _, b := range slices.Concat(d.Blocked, d.Pending) {
		all = append(all, b.Message)
	}
	if d.Step != nil {
		all = append(all, fmt.Sprintf("%s: %s", d.Step, d.Reason))
	}
	return slices.DeleteFunc(all, func(message string) bool {
		return len(message) <= mostBytes && strings.Count(message, ". ") < mostSentences
	})
}
