package status

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/backups"
)

// verdict is the status of a condition, with its reason and message. Its problem has a cause if it may require action.
type verdict struct {
	status metav1.ConditionStatus
	reasons.Problem
}

func yes(reason, message string) verdict {
	return verdict{metav1.ConditionTrue, reasons.Note(reason, message)}
}

func no(p reasons.Problem) verdict { return verdict{metav1.ConditionFalse, p} }

// starting is a normal wait, which requires action only if it does not end.
func starting(message string) verdict {
	return no(backups.Leading(v1alpha1.ReasonStarting, "", reasons.BackupSlow.With(message)))
}

func (v verdict) condition(kind string, generation int64) metav1.Condition {
	return metav1.Condition{
		Type: kind, Status: v.status, Reason: v.Reason, Message: state.StripVaryingErrorParts(v.Message),
		ObservedGeneration: generation,
	}
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
