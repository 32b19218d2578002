package view

import (
	"slices"
	"time"
)

// FailingArchives are the cluster's archives that need action or are not up to date.
func (c Cluster) FailingArchives() []Archive {
	return slices.DeleteFunc(slices.Clone(c.Archives), func(a Archive) bool { return !a.failing() })
}

// Concern is the most important problem that neither the cluster's state nor its message shows; empty if it has none.
func (c Cluster) Concern(now time.Time) string {
	switch failing := c.FailingArchives(); {
	case len(failing) > 0:
		return "backup " + failing[0].Name + ": " + failing[0].Message
	case c.WithdrawnText() != "":
		return c.WithdrawnText()
	case c.RefusesOwnUser():
		return c.RefusedText()
	case len(c.Rejected) > 0:
		return c.RejectedText(now)
	case len(c.Busy) > 0:
		return c.Busy[0]
	default:
		return c.IfItLasts
	}
}

// NeedsAttention reports whether an administrator should look at the cluster, whatever its state is.
func (c Cluster) NeedsAttention() bool { return c.Act || c.Concern(time.Time{}) != "" }

// Outage reports whether clients are not served, or may not be, although the cluster is neither new nor stopped.
func (c Cluster) Outage() bool { return c.State == Down || c.State == Unknown || c.State == Restoring }

// Urgent reports whether the cluster has a mark in every view: in a list, and in the title of a page.
func (c Cluster) Urgent() bool { return c.Act || c.Outage() || len(c.FailingArchives()) > 0 }

// MessageSince is when the Message began; nil if the status does not say.
func (c Cluster) MessageSince() *time.Time {
	if c.undated {
		return nil
	}
	return c.Since
}

// Cause is the cluster's line in a list: what is wrong, or else what is happening. It is empty if there is neither.
func (c Cluster) Cause(now time.Time) string {
	switch {
	case c.concernLeads():
		return c.Concern(now)
	case c.ArchiveWaits() && !c.Act:
		return c.Message + ". Also, " + c.Concern(now)
	default:
		return c.Message
	}
}

// CauseSince is when the Cause began; nil if that is not known.
func (c Cluster) CauseSince() *time.Time {
	if !c.concernLeads() {
		return c.MessageSince()
	}
	if failing := c.FailingArchives(); len(failing) > 0 {
		return failing[0].failingSince
	}
	return nil
}

func (c Cluster) concernLeads() bool {
	return c.NeedsAttention() && !c.Act && (c.AtRest() || c.Message == "")
}

// SinceOutage reports whether Since is the start of the outage, which the headline has already.
func (c Cluster) SinceOutage() bool {
	return c.DownSince != nil && c.Since != nil && c.Since.Equal(*c.DownSince)
}

// AtRest reports whether the cluster is as its spec asks.
func (c Cluster) AtRest() bool { return c.State == Serving || c.State == Hibernated }
