package report

import (
	"cmp"
	"time"
)

// RetiredSuffix follows the name of an identity file or Secret entry, and so names the keys that only decrypt.
const RetiredSuffix = ".retired"

// Exposed describes the objects that are plain although the archive has a key, or that a retired key opens.
type Exposed struct {
	// Unknown means that the search failed, so that the other fields say nothing.
	Unknown bool `json:"unknown,omitempty"`
	// Newest means that a new full copy must replace some, and Expiring that retention has yet to delete some.
	Newest   bool `json:"newest,omitempty"`
	Expiring bool `json:"expiring,omitempty"`
	// Replaced is when a later copy first passed a restore test. The retention window counts from then.
	Replaced time.Time `json:"replaced,omitzero"`
	// Backups are the exposed named backups of the current lineage, and Lineages the other lineages with any exposed
	// object. Retention deletes neither a named backup nor the last state of a lineage.
	Backups  Group `json:"backups,omitzero"`
	Lineages Group `json:"lineages,omitzero"`
}

// Group stands for a list of names that might not fit in a termination message.
type Group struct {
	First string `json:"first"`
	Count int    `json:"count"`
}

// Add counts a name.
func (g *Group) Add(name string) {
	g.First = cmp.Or(g.First, name)
	g.Count++
}
