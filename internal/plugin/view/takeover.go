package view

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Source describes the source of a takeover in a phrase.
func Source(t *v1alpha1.TakeOverStatus) string {
	facts := []string{"etcd " + ptr.Deref(t.SourceVersion, unknown)}
	if t.Size != nil {
		facts = append(facts, Bytes(*t.Size))
	}
	if t.Keys != nil {
		facts = append(facts, fmt.Sprintf("keys: %d", *t.Keys))
	}
	if len(t.Members) > 0 {
		facts = append(facts, "members: "+strings.Join(slices.Sorted(slices.Values(t.Members)), ", "))
	}
	return Clean(fmt.Sprintf("cluster %s (%s)", t.SourceID, strings.Join(facts, "; ")))
}

// TakeoverNotes says how far the takeover of spec.adopt has come, and lists the warnings of its trial.
func TakeoverNotes(obj *v1alpha1.EtcdCluster) []string {
	t := obj.Status.TakeOver
	if obj.Spec.Adopt == nil || t == nil {
		return nil
	}
	resume := fmt.Sprintf("kubectl quorate adopt %s -n %s", obj.Name, obj.Namespace)
	var stage string
	switch result := ptr.Deref(t.Result, ""); {
	case result == v1alpha1.TakeOverSwitched:
		return []string{"took over " + Source(t) + ": remove spec.adopt once the source is deleted"}
	case result == v1alpha1.TakeOverRollingBack:
		stage = "being rolled back, and WRITES MAY FAIL. To finish: " + resume + " --rollback. To cancel that: " +
			resume + " --cancel-rollback"
	case result == v1alpha1.TakeOverRolledBack:
		stage = "rolled back. The source accepts writes, and this cluster never starts again"
	case result == v1alpha1.TakeOverCanceled:
		stage = "canceled, and the source accepts writes. To try again: " + resume
	case result == v1alpha1.TakeOverCanceling:
		stage = "being canceled, and the source may still reject writes. If it was stopped: " + resume
	case t.CopiedRevision != nil:
		stage = fmt.Sprintf("WRITES ARE PAUSED. Copied up to revision %d, and waiting for the source to stop: %s",
			*t.CopiedRevision, resume)
	case t.FenceID != nil:
		stage = "WRITES ARE PAUSED, or about to be, for the final copy. To finish the takeover: " + resume
	case t.ExpectedPause != nil:
		stage = fmt.Sprintf("not started. Writes will pause for about %s: %s", Age(t.ExpectedPause.Duration), resume)
	default:
		stage = "not started"
	}
	notes := []string{"takeover of " + Source(t) + ": " + stage}
	for _, warning := range t.Warnings {
		notes = append(notes, "warning about the takeover: "+Clean(warning.Message))
	}
	return notes
}
