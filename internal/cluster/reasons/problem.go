package reasons

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Problem is anything that a status reports: something that is wrong, or that the operator waits for. Create it with
// Wait, Note or a Cause, and add the rest with its methods:
//
//	reasons.Wait(v1alpha1.ReasonMemberLost, "demo-1 is lost").Do(reasons.ReplaceMember.With(command))
//	reasons.ImageNotFound.About(image).Of("demo-1")
type Problem struct {
	// Level says where it is shown, and what it holds up.
	Level Level
	// Reason is what conditions report it as.
	Reason string
	// Cause is its row in the table. Only a problem that has one is listed in status.waits, and can require action.
	Cause *Cause
	// Subject is what it is about, such as an image, a PVC or a cluster ID. Code reads this, never the texts.
	Subject string
	// Member is the affected member; empty if the problem affects the whole cluster.
	Member string
	// Quota is set if the cause is VolumeQuotaExceeded.
	Quota *QuotaUse

	// Message says what is wrong, in one sentence.
	Message string
	// Next continues the message with what happens next, or what the user can do.
	Next string
	// Action is what the user must do. Without it and without Next, the cause's action applies.
	Action Action
	// Summary holds the sentences that conditions show instead of those three; nil for most problems.
	Summary []string

	// Blocks are the classes of steps that later rules must not take.
	Blocks Class
	// Since is when the problem began; zero if only the status remembers that.
	Since time.Time
	// Deadline is when the operator stops waiting and continues; zero if there is no such time.
	Deadline time.Time
	// Vague means that Kubernetes shows only a symptom right now, so an earlier, more exact cause still applies.
	Vague bool
	// AwaitsEtcd means that etcd is about to resolve it, and that no event will signal that.
	AwaitsEtcd bool
}

// Class is a set of classes of steps, which package planner defines.
type Class int

// Wait returns a blocker. It requires action if its reason does, or once it is given one with Do.
func Wait(reason, message string) Problem {
	p := Problem{Level: LevelBlocker, Reason: reason, Message: message}
	if cause := Of(reason); cause.NeedsAction {
		p.Cause = cause
	}
	return p
}

// Note returns a problem that only Progressing shows: background work with its reason, or a recommendation with the
// reason AsSpecified.
func Note(reason, message string) Problem {
	if reason == v1alpha1.ReasonAsSpecified {
		return Problem{Level: LevelRecommendation, Reason: reason, Message: message}
	}
	return Problem{Level: LevelActivity, Reason: reason, Message: message}
}

// Problem returns a problem with the cause's level and message.
func (c *Cause) Problem() Problem { return c.With("") }

// With is Problem with the detail in the cause's message.
func (c *Cause) With(detail string) Problem {
	message := strings.Replace(cmp.Or(c.Message, "%s"), "%s", detail, 1)
	return Problem{Level: c.Level, Reason: c.Reason, Cause: c, Message: message}
}

// About is With for a detail that is the problem's subject.
func (c *Cause) About(subject string) Problem { return c.With(subject).About(subject) }

// About sets the subject.
func (p Problem) About(subject string) Problem {
	p.Subject = subject
	return p
}

// Of sets the member.
func (p Problem) Of(member string) Problem {
	p.Member = member
	return p
}

// Then says what happens next. For something that the user can do, use Suggest or Do.
func (p Problem) Then(next string) Problem {
	p.Next = next
	return p
}

// Suggest continues the message with an action. Unlike Do, it does not make the problem require action.
func (p Problem) Suggest(a Action) Problem { return p.Then(a.text) }

// Do sets the action, and so lists the problem in status.waits. NoAction changes nothing.
func (p Problem) Do(a Action) Problem {
	if a != NoAction {
		p.Action, p.Cause = a, cmp.Or(p.Cause, Of(p.Reason))
	}
	return p
}

// Blocking makes the problem a blocker, and forbids these classes of steps.
func (p Problem) Blocking(classes ...Class) Problem {
	p.Level = LevelBlocker
	for _, c := range classes {
		p.Blocks |= c
	}
	return p
}

// ShownAs makes the problem a blocker that conditions describe differently. status.waits still shows its cause.
func (p Problem) ShownAs(reason string, sentences ...string) Problem {
	p.Level, p.Reason, p.Summary = LevelBlocker, reason, nonEmpty(sentences...)
	return p
}

// AtRest marks a note about something that the operator is not working on.
func (p Problem) AtRest() Problem {
	p.Level = LevelDeferred
	return p
}

// Brief leaves a long action to status.waits and ActionRequired.
func (p Problem) Brief() Problem { return p.ShownAs(p.Reason, p.Message, p.Next) }

// Within limits the grace period.
func (p Problem) Within(limit time.Duration) Problem {
	p.Cause = p.Cause.after(min(p.Cause.GracePeriod, limit))
	return p
}

// Transient keeps the problem from requiring action.
func (p Problem) Transient() Problem {
	p.Cause = p.Cause.transient()
	return p
}

// NotBefore extends the grace period of a problem that awaits the cloud. Any other is left as it is.
func (p Problem) NotBefore(grace time.Duration) Problem {
	if p.Cause != nil && p.Cause.AwaitsCloud {
		p.Cause = p.Cause.after(max(p.Cause.GracePeriod, grace))
	}
	return p
}

// Sentences are what a condition says about the problem.
func (p Problem) Sentences() []string {
	if p.Summary != nil {
		return p.Summary
	}
	return nonEmpty(p.Message, p.Next, p.Action.text)
}

// Text is the sentences as one message.
func (p Problem) Text() string { return Join(p.Sentences()...) }

// Advice is the action that status.waits shows; NoAction if the message already continues with it.
func (p Problem) Advice() Action {
	if p.Action != NoAction || p.Next != "" || p.Cause == nil {
		return p.Action
	}
	return p.Cause.Action
}

// Problems is a list of problems, the most important first.
type Problems []Problem

// Blockers returns the problems that keep the cluster from being Ready.
func (l Problems) Blockers() Problems { return l.with(func(e Effects) bool { return e.BlocksReady }) }

// Warnings returns the other problems that status.waits lists.
func (l Problems) Warnings() Problems { return l.with(func(e Effects) bool { return e.InWaits }) }

// Notes returns the problems that only Progressing shows.
func (l Problems) Notes() Problems {
	return l.with(func(e Effects) bool { return !e.BlocksReady && !e.InWaits })
}

// Mentioned returns the problems that Progressing shows in this way.
func (l Problems) Mentioned(how Mention) Problems {
	return l.with(func(e Effects) bool { return e.InProgressing == how })
}

func (l Problems) with(effect func(Effects) bool) Problems {
	var list Problems
	for _, p := range l {
		if effect(p.Level.Effects()) {
			list = append(list, p)
		}
	}
	return list
}

// Find returns the first problem with this reason; nil if there is none.
func (l Problems) Find(reason string) *Problem {
	if i := slices.IndexFunc(l, func(p Problem) bool { return p.Reason == reason }); i >= 0 {
		return &l[i]
	}
	return nil
}

// AdvisedError is an error that comes with advice.
type AdvisedError struct {
	Err    error
	Advice Action
}

func (e *AdvisedError) Error() string { return Join(e.Err.Error(), e.Advice.text) }
func (e *AdvisedError) Unwrap() error { return e.Err }

// KnownError is an error whose problem is known.
type KnownError struct {
	Err     error
	Problem Problem
}

func (e *KnownError) Error() string { return e.Err.Error() }
func (e *KnownError) Unwrap() error { return e.Err }

// WaitOn is Wait for an error. The advice of an AdvisedError, which wrapping leaves at the end, comes next.
func WaitOn(reason string, err error) Problem {
	if advised, is := errors.AsType[*AdvisedError](err); is {
		return Wait(reason, strings.TrimSuffix(err.Error(), ". "+advised.Advice.text)).Suggest(advised.Advice)
	}
	return Wait(reason, err.Error())
}
