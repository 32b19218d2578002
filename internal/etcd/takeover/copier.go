// Package takeover copies a running etcd, the source, into the data directory of a new cluster. With consent it first
// fences the source with an alarm that stops all writes of keys. It runs in the restore Pod, and never lifts the fence.
package takeover

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/source"
)

// attempts is how often the fenced source is copied before the Pod fails. Changes of users pass the fence.
const attempts = 3

// Source is one member of the source. All calls reach the same process.
type Source interface {
	Ask(ctx context.Context) (source.Answer, error)
	// Fence sets the fence. Setting it again changes nothing.
	Fence(ctx context.Context, fence uint64) error
	// Copy downloads the database, in place of any earlier copy, and describes it.
	Copy(ctx context.Context) (Copy, error)
}

// Copy describes a downloaded database.
type Copy struct {
	Revision     int64
	AuthRevision uint64
	Alarms       []etcd.Alarm
	Size         int64
	// Authentication reports whether it is enabled, and Managed whether another EtcdCluster's operator enabled it.
	Authentication, Managed bool
	// ShortestLease is the shortest TTL in seconds, or 0.
	ShortestLease int64
	// LargestValue is the size of the largest value with its key.
	LargestValue int64
	// OwnKubernetes reports whether the database stores the Pod that copies it.
	OwnKubernetes bool
}

// Copier decides whether a source is fenced, and whether a copy is complete. It uses no files, network or clock.
type Copier struct {
	// Consent is the cluster ID that the user agreed to take over, or 0 for a trial. Fence is the ID of the fence.
	Consent, Fence uint64
	// Tried reports whether a trial copy of that cluster has passed.
	Tried bool
	// Version is the etcd release of the new cluster.
	Version string
	// Quota is the new cluster's database quota, and Room the space on its volume, in bytes. 0 means no limit.
	Quota, Room int64
	// WithoutTLS reports whether the new cluster has no certificates, and AuthenticationUnset whether its spec says
	// neither Enabled nor Disabled.
	WithoutTLS, AuthenticationUnset bool
}

// Run returns the copy to restore, and the source's last answer. It can be repeated after an interruption.
func (m Copier) Run(ctx context.Context, from Source) (Copy, source.Answer, error) {
	answer, err := from.Ask(ctx)
	if err == nil {
		err = m.checkSource(answer)
	}
	if err != nil {
		return Copy{}, answer, err
	}
	// Some refusals need the database, and none should come after the fence.
	if m.Consent == 0 || (!m.Tried && !answer.Fenced(m.Fence)) {
		trial, err := from.Copy(ctx)
		if err == nil {
			err = m.checkCopy(trial)
		}
		if err != nil || m.Consent == 0 {
			return trial, answer, err
		}
	}
	for range attempts {
		var c Copy
		if c, answer, err = m.copyFenced(ctx, from); err != nil || m.complete(c, answer) {
			return c, answer, err
		}
	}
	return Copy{}, answer, fmt.Errorf("the source changed during each of %d copies: stop changing its users and roles, "+
		"and do not disarm its alarm", attempts)
}

func (m Copier) copyFenced(ctx context.Context, from Source) (c Copy, after source.Answer, err error) {
	if err := from.Fence(ctx, m.Fence); err != nil {
		return c, after, err
	}
	if c, err = from.Copy(ctx); err != nil {
		return c, after, err
	}
	if err := m.checkCopy(c); err != nil {
		return c, after, err
	}
	if after, err = from.Ask(ctx); err != nil {
		return c, after, err
	}
	return c, after, m.checkAlarms(after.Alarms)
}

// complete reports whether a copy holds everything that the source has acknowledged.
func (m Copier) complete(c Copy, after source.Answer) bool {
	// Invariant: the copy contains our fence, so by raft's order it contains every write before it.
	hasFence := slices.Contains(c.Alarms, source.Fence(m.Fence))
	// Invariant: after the copy, the source still shows the fence and the copy's revisions.
	unchanged := after.Fenced(m.Fence) && after.Revision == c.Revision && after.AuthRevision == c.AuthRevision
	return hasFence && unchanged
}

// Exact reports whether a copy is restored with its revisions and history, and kept.
func (m Copier) Exact(c Copy) bool {
	// Invariant: only a fenced copy is restored without a bump. Any other would reuse revisions that clients have seen.
	return m.Consent != 0 && slices.Contains(c.Alarms, source.Fence(m.Fence))
}
