package steps

import "github.com/quorate/quorate/internal/cluster/state"

// The steps that keep the members' raft state and data in agreement. They are harmless, and run alongside other steps
// (as ensures).
type (
	// HashData starts hashing the members' data in the background. A later observation has the result.
	HashData struct{ Task state.HashTask }
	// AddRaftEntry has the voter with this ID propose one entry that changes no key and no revision.
	AddRaftEntry struct{ Through uint64 }
	// PadLog adds entries that change no key and no revision, so that the members save raft snapshots.
	PadLog struct{ Entries uint64 }
	// RecordRaftSnapshot records in the latch ConfigMap which snapshot the members must save, or have saved.
	RecordRaftSnapshot struct{ Record state.RaftSnapshot }
	// RecordStaleVoters records in the latch ConfigMap which members have forgotten a membership change.
	RecordStaleVoters struct{ Members []uint64 }
)

func (HashData) String() string           { return "hash the members' data" }
func (AddRaftEntry) String() string       { return "add a raft entry" }
func (PadLog) String() string             { return "make the members save raft snapshots" }
func (RecordRaftSnapshot) String() string { return "record the state of the raft snapshots" }
func (RecordStaleVoters) String() string  { return "record the members with stale raft voters" }

func (HashData) needsRecheckWithoutCache() bool           { return false }
func (AddRaftEntry) needsRecheckWithoutCache() bool       { return false }
func (PadLog) needsRecheckWithoutCache() bool             { return false }
func (RecordRaftSnapshot) needsRecheckWithoutCache() bool { return false }
func (RecordStaleVoters) needsRecheckWithoutCache() bool  { return false }
