package status

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

const (
	// MaxMessage bounds the messages of conditions, in bytes.
	MaxMessage = 2000
	// MaxNote bounds the notes of events, in bytes: Kubernetes takes 1024.
	MaxNote = 980
	// briefMessage is the length in bytes up to which a message is easy to read during an incident.
	briefMessage = 300
)

// stableMessage fits a message into a condition, and removes details that differ between attempts.
func stableMessage(message string) string {
	return state.Truncate(state.StripVaryingErrorParts(message), MaxMessage)
}

// joinMessages builds a condition's message from the sentences and the problems, without repeating anything. A problem
// with advice or a recommendation is appended if the message stays within MaxMessage. A problem that is just one
// sentence is a minor detail: it is appended only after a single sentence, and only if the message stays within
// briefMessage.
func joinMessages(sentences []string, problems reasons.Problems) string {
	for _, p := range problems {
		message, more := reasons.Join(sentences...), p.Sentences()
		length := len(reasons.Join(message, p.Text()))
		isDetail := len(more) == 1 && p.Level.Effects().InProgressing != reasons.InFull
		switch {
		case message == "":
		case strings.Contains(message, p.Text()), length > MaxMessage:
			continue
		case isDetail && (length > briefMessage || len(sentences) > 1):
			continue
		}
		sentences = appendNewSentences(sentences, more)
	}
	return reasons.Join(sentences...)
}

// appendNewSentences adds a problem's sentences (more) to a message's sentences (said), without repeating what the
// message already says. Two rules often wait for the same thing.
func appendNewSentences(said, more []string) []string {
	if len(said) == 0 || len(more) == 0 {
		return append(said, more...)
	}
	more = slices.Clone(more)
	for i := range more {
		more[i] = strings.TrimSuffix(more[i], ": "+said[0])
	}
	at := slices.IndexFunc(said, func(sentence string) bool { return strings.Contains(sentence, more[0]) })
	if at < 0 {
		return append(said, more...)
	}
	return slices.Insert(said, at+1, more[1:]...) // they continue that sentence
}

// DescribeStep describes the next step, and adds its reason unless the step already includes it.
func DescribeStep(d plan.Decision) string { return withReason(d.Step.String(), d.Reason) }

// DescribeCompletedStep describes a completed step and its reason in the past tense, for the step's event.
func DescribeCompletedStep(d plan.Decision) string {
	return withReason(steps.DescribeExecuted(d.Step), d.Reason)
}

func withReason(step, reason string) string {
	if reason == "" || strings.Contains(step, reason) {
		return state.Truncate(step, MaxNote)
	}
	return state.Truncate(step+": "+reason, MaxNote)
}
