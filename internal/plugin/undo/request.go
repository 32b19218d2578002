package undo

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/objects"
)

// Request describes an undo.
type Request struct {
	Keys query.Range
	// To is the state of a reset, which discards all later writes.
	To Target
	// Revert takes back only the writes of these revisions, or with OnlyDeletions only their deletions.
	Revert        Revisions
	OnlyDeletions bool
	// Objects brings back deleted Kubernetes objects. The deletion is searched from Since on, unless To has the state.
	Objects []objects.Name
	Since   Target
	// Leases is empty for the default.
	Leases LeasePolicy
	// Into replaces the prefix of the keys that are written, unless it is nil.
	Into []byte
	// DeleteNew also deletes the keys that did not exist then.
	DeleteNew bool
	// UnchangedSince repeats the plan that was made at that revision, so that later writes are left alone. If it is 0,
	// the plan is made at the current revision.
	UnchangedSince int64
	// ShowAll includes every key in the preview.
	ShowAll bool
}

// Validate rejects a request that is wrong whatever the cluster holds.
func (r Request) Validate() error {
	written := r.Written()
	switch {
	case r.To.Revision < 0 || r.UnchangedSince < 0:
		return errors.New("a revision cannot be negative")
	case !slices.Contains([]LeasePolicy{"", SkipLeases, RestoreLeases, TakeLeases}, r.Leases):
		return errors.New("--leased-keys takes skip, restore or take")
	case r.Keys.Exact && (len(r.Keys.Prefix) == 0 || len(written.Prefix) == 0):
		return errors.New("--exact needs a key, and a key cannot be empty")
	case r.Into != nil && (len(r.Into) == 0 || r.Keys.Contains(r.Into) || written.Contains(r.Keys.Prefix)):
		return fmt.Errorf("--into %s overlaps %s, so the copy could overwrite the original: choose a separate prefix",
			Quote(r.Into), Quote(r.Keys.Prefix))
	default:
		return r.validateMode()
	}
}

// validateMode rejects a mix of a revert, a reset and the undo of an object.
func (r Request) validateMode() error {
	resetOnly := r.Into != nil || r.DeleteNew || r.UnchangedSince > 0
	for _, rule := range []struct {
		broken  bool
		message string
	}{
		{r.To.Revision > 0 && !r.To.Time.IsZero(), "specify either --time or --revision"},
		{r.Revert == nil && r.Objects == nil && !r.To.isSet(), "name the mistake with --revert, or the state to go back to " +
			"with either --time or --revision. kubectl quorate history shows them"},
		{r.Revert != nil && (resetOnly || r.To != Target{} || r.Objects != nil),
			"--revert excludes --time, --revision, --lineage, --object, --into, --delete-new and --unchanged-since"},
		{r.Revert == nil && r.OnlyDeletions, "--only-deletions needs --revert"},
		{len(r.Objects) > 1 && !r.To.isSet(), "several objects need one state: add --revision or --time"},
		{r.Objects == nil && r.Since.isSet(), "--since needs --object"},
		{r.Objects != nil && (resetOnly || r.Keys.Exact || r.Leases != ""),
			"--object excludes --exact, --leased-keys, --into, --delete-new and --unchanged-since"},
		{r.Objects != nil && !bytes.HasSuffix(r.Keys.Prefix, []byte("/")),
			"--object needs the kube-apiserver's --etcd-prefix with a final slash, such as " + objects.DefaultPrefix},
	} {
		if rule.broken {
			return errors.New(rule.message)
		}
	}
	return nil
}

// Written returns the keys that the undo may change.
func (r Request) Written() query.Range {
	if r.Into == nil {
		return r.Keys
	}
	return query.Range{Prefix: r.Into, Exact: r.Keys.Exact}
}

// renamed gives the keys of the past the names under which they are written.
// Invariant: nothing outside the prefix is written, whatever the archive sends.
func (r Request) renamed(past stream[query.Key]) stream[query.Key] {
	return func(each func(query.Key) error) error {
		var previous []byte
		return past(func(k query.Key) error {
			if !r.Keys.Contains(k.Key) || bytes.Compare(previous, k.Key) >= 0 {
				return fmt.Errorf("the key %s is outside the prefix or out of order", Quote(k.Key))
			}
			if previous = k.Key; r.Into != nil {
				k.Key = slices.Concat(r.Into, k.Key[len(r.Keys.Prefix):])
			}
			return each(k)
		})
	}
}

// Action is what an undo does with a key.
type Action int

// The actions. Only the first three write.
const (
	Create Action = iota
	Update
	Delete
	// Unchanged is for a key that has the old value and lease.
	Unchanged
	// KeepNew is for a key that did not exist then.
	KeepNew
	// SkipExpired is for a key whose lease is gone. Without a lease, a lock or a registration would stay forever.
	SkipExpired
	// SkipLeased is for a key that would get a lease, and SkipHeld for one that would be taken from a lease.
	SkipLeased
	SkipHeld
	// SkipWritten is for a key that was written again after the mistake, or a Service whose address was reused.
	SkipWritten
	// SkipObject is for any other Kubernetes object that is not created.
	SkipObject
	actions
)

func (a Action) writes() bool { return a <= Delete }

// step is the plan for one key.
type step struct {
	Action     Action
	Key, Value []byte
	Lease      int64
	// Absent means that the key did not exist in the past.
	Absent bool
	// Guard is the key's mod_revision in the preview. That of a key that does not exist is 0.
	Guard int64
	// Changed is the revision of the last write or deletion, if the preview names it.
	Changed int64
	// Pause and Replaceable are those of an objects.Decision.
	Pause       time.Duration
	Replaceable bool
	// Shown steps are in the preview. Only they have the value that they replace.
	Shown    bool
	Old      []byte
	OldLease int64
}

func (s step) hasLease() bool { return s.Lease != 0 || s.OldLease != 0 }

// decide compares the past and the present of a key. One of them is nil if the key does not exist then.
func (r Request) decide(past, present *query.Key) step {
	s := step{Action: Create}
	if present != nil {
		s = step{Action: Update, Key: present.Key, Guard: present.ModRevision, Old: present.Value, OldLease: present.Lease}
	}
	s.Absent = past == nil
	if s.Absent {
		s.Action = KeepNew
		if r.DeleteNew || r.Revert != nil {
			s.Action = Delete
			s.Action = r.permitted(s)
		}
		return s
	}
	// A copy gets no lease. etcd would refuse the lease to its owner, unless the owner may write the copy too
	// (etcdserver/apply/auth.go, checkLeasePuts).
	s.Key, s.Value = past.Key, past.Value
	if r.Into == nil {
		s.Lease = past.Lease
	}
	if present != nil && s.Lease == present.Lease && bytes.Equal(s.Value, present.Value) {
		s.Action = Unchanged
	} else {
		s.Action = r.permitted(s)
	}
	return s
}
