// Package contents describes what can be restored from an archive, for scripts and user interfaces. It depends on no
// storage library, so that the kubectl plugin can use it.
package contents

import (
	"slices"
	"time"
)

// Archive is the content of one archive. All times are whole, restorable seconds, so they can be pasted into a command.
type Archive struct {
	// Bytes is the size in the store.
	Bytes int64 `json:"bytes"`
	// Lineages are sorted from oldest to newest.
	Lineages []Lineage `json:"histories"`
}

// Lineage is what can be restored from one lineage.
type Lineage struct {
	ID      string    `json:"lineage"`
	Created time.Time `json:"begun,omitzero"`
	// ClusterID is status.clusterID of the archived EtcdCluster.
	ClusterID string `json:"clusterID,omitempty"`
	Bytes     int64  `json:"bytes"`
	// Origin is a phrase that says how the lineage began, such as with a restore or with an empty cluster.
	Origin string `json:"began,omitempty"`
	// Active reports whether an archiver is writing to this lineage.
	Active bool `json:"active,omitempty"`
	// Replaced reports whether another lineage superseded this one, so that its newest state is outdated.
	Replaced bool `json:"replaced,omitempty"`
	// Newest is the state that a restore without a target selects. It is nil if there is no full copy.
	Newest *State `json:"newest,omitempty"`
	// Stretches are the time ranges that can be restored, oldest first.
	Stretches []Stretch `json:"stretches,omitempty"`
	// Untimed are the ranges that can be restored only by revision, because the archiver did not see when the revisions
	// were written. Unchecked is the time up to which there may be more; zero if the whole log was checked.
	Untimed   []Stretch `json:"untimed,omitempty"`
	Unchecked time.Time `json:"unchecked,omitzero"`
	// Holes are the gaps between the stretches, and after the last one.
	Holes []Hole `json:"holes,omitempty"`
	// Snapshots are the scheduled snapshots. No state between two of them can be restored.
	Snapshots []State `json:"snapshots,omitempty"`
	// Backups are the named backups.
	Backups []Backup `json:"backups,omitempty"`
	// RestoreTests are the passed restore tests that have not expired, oldest first. RestoreTestsError is set instead if
	// they could not be read.
	RestoreTests      []RestoreTest `json:"restoreTests,omitempty"`
	RestoreTestsError string        `json:"restoreTestsError,omitempty"`
	// Locked reports whether the newest state is encrypted with a key that the reader does not have.
	Locked bool `json:"locked,omitempty"`
	// Problem is a sentence that says what prevents a restore, or "".
	Problem string `json:"problem,omitempty"`
}

// State is the state of the cluster at a point in time.
type State struct {
	Time     time.Time `json:"time"`
	Revision int64     `json:"revision"`
}

// Stretch is a time range in which any time and any revision can be restored.
type Stretch struct {
	From State `json:"from"`
	To   State `json:"to"`
}

// Hole is a time range that cannot be restored.
type Hole struct {
	// Before and After are the nearest restorable states. Without After, nothing newer can be restored.
	Before State  `json:"before"`
	After  *State `json:"after,omitempty"`
	// Stored is the last revision in the store after an open hole. It is unusable without the missing revisions.
	Stored *State `json:"stored,omitempty"`
}

// Backup is the named state of an EtcdBackup.
type Backup struct {
	Name string `json:"name"`
	State
	// Bytes is the size of the database.
	Bytes int64 `json:"databaseBytes,omitempty"`
	// Gone reports whether the copy was deleted from the store.
	Gone bool `json:"gone,omitempty"`
}

// RestoreTest is a restore test that has passed.
type RestoreTest struct {
	// Time is when it passed.
	Time     time.Time `json:"time"`
	Revision int64     `json:"revision"`
	Keys     int       `json:"keys"`
	// Etcd is the etcd version that served the data.
	Etcd string `json:"etcd"`
	// HashMatched reports whether the data was also compared with the members' hash, which exists after a compaction.
	HashMatched bool `json:"hashMatched"`
}

// Check is what a restore would find. Either State or Refusal is set.
type Check struct {
	// State describes the state that would be restored.
	State string `json:"state,omitempty"`
	// Lineage and Revision identify it.
	Lineage  string `json:"lineage,omitempty"`
	Revision int64  `json:"revision,omitempty"`
	// Refusal says why the restore would be refused, and names the nearest states.
	Refusal string `json:"refusal,omitempty"`
	// Namesakes are set with the Refusal if several backups have the requested name.
	Namesakes []Namesake `json:"namesakes,omitempty"`
}

// Namesake is one of several backups with the same name.
type Namesake struct {
	Lineage string `json:"lineage"`
	// Revision selects the backup if its lineage has several of that name; otherwise it is 0.
	Revision int64 `json:"revision,omitempty"`
	// Description has the backup's date and revision, and says how its lineage began.
	Description string `json:"description"`
}

// Candidates returns the lineages that "the newest" can refer to, including any that cannot be read.
func (a Archive) Candidates() []Lineage {
	var could []Lineage
	for _, l := range a.Lineages {
		if !l.Replaced {
			could = append(could, l)
		}
	}
	return could
}

// NeedsKey reports whether a missing key hides what could be the newest state.
func (a Archive) NeedsKey() bool {
	return slices.ContainsFunc(a.Candidates(), func(l Lineage) bool { return l.Locked })
}

// Choice is a way to restore the newest state of one lineage.
type Choice struct {
	Candidate Lineage
	// Lineage and Revision are what the restore must specify: the lineage if there are several candidates, and the
	// revision if more was stored than can be restored. Zero values need not be specified.
	Lineage  string
	Revision int64
}

// Choices returns a choice for each candidate that can be restored. Callers show all of them, and never pick one.
func (a Archive) Choices() []Choice {
	var choices []Choice
	could := a.Candidates()
	for _, l := range could {
		if l.Newest == nil {
			continue
		}
		c := Choice{Candidate: l}
		if n := len(l.Holes); n > 0 && l.Holes[n-1].After == nil {
			c.Revision = l.Newest.Revision
		}
		if len(could) > 1 {
			c.Lineage = l.ID
		}
		choices = append(choices, c)
	}
	return choices
}
