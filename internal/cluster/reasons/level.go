package reasons

import "github.com/quorate/quorate/api/v1alpha1"

// Level says how serious a problem is. Its row in levels has all that follows from that.
type Level int

const (
	// LevelWarning is a fault that the operator does not wait for. It is the default for a Cause.
	LevelWarning Level = iota
	// LevelBlocker is what the operator waits for.
	LevelBlocker
	// LevelRisk endangers data or writes in the future. It is as urgent as a warning, but holds up no change.
	LevelRisk
	// LevelAdvisory is something that the user may accept for a long time, so it must not hide any other problem.
	LevelAdvisory
	// LevelTransient is something that the operator ends by itself.
	LevelTransient
	// LevelNotice is something that the user may have meant.
	LevelNotice
	// LevelActivity is work in the background.
	LevelActivity
	// LevelDeferred is background work that the operator is not doing now.
	LevelDeferred
	// LevelRecommendation is a better way to do something.
	LevelRecommendation
)

// Effects are what a level does.
type Effects struct {
	// BlocksReady means that the first such problem is the reason of Ready and Progressing.
	BlocksReady bool
	// InWaits means that status.waits lists it. A blocker is listed if it has a cause, at the level of that cause.
	InWaits bool
	// InProgressing says how the condition Progressing shows it.
	InProgressing Mention
	// MayRequireAction means that it sets ActionRequired after its grace period.
	MayRequireAction bool
	// Urgent means that ActionRequired reports it ahead of the problems that are not.
	Urgent bool
	// ExplainsStall means that it can be why a change does not finish. NoProgress is not reported with it, and a plugin
	// command stops waiting for its change once it requires action.
	ExplainsStall bool
}

// Mention is how Progressing shows a problem.
type Mention int

const (
	// NotMentioned leaves it out.
	NotMentioned Mention = iota
	// AsReason makes Progressing True. The message has it as AsDetail does.
	AsReason
	// AsDetail adds it to the message. A single sentence is added only while the message stays brief.
	AsDetail
	// InFull adds it to the message.
	InFull
	// WhileIdle adds its first sentence while the operator has nothing to do, for scripts that read Progressing.
	WhileIdle
)

var levels = map[Level]Effects{
	LevelBlocker:        {BlocksReady: true, InProgressing: AsReason},
	LevelWarning:        {InWaits: true, MayRequireAction: true, Urgent: true, ExplainsStall: true},
	LevelRisk:           {InWaits: true, MayRequireAction: true, Urgent: true},
	LevelAdvisory:       {InWaits: true, MayRequireAction: true},
	LevelTransient:      {InWaits: true},
	LevelNotice:         {InWaits: true, InProgressing: WhileIdle},
	LevelActivity:       {InProgressing: AsReason},
	LevelDeferred:       {InProgressing: AsDetail},
	LevelRecommendation: {InProgressing: InFull},
}

// Effects returns the level's row.
func (l Level) Effects() Effects { return levels[l] }

// LevelOf returns the level of an entry of status.waits. The status stores no level, so it comes from the reason's row,
// also for a variant with another level. See Cause.MayBeNotice for the exception.
func LevelOf(w v1alpha1.Wait) Level {
	cause := Of(w.Reason)
	if cause.MayBeNotice && !Due(w) {
		return LevelNotice
	}
	return cause.Level
}
