package report

import "time"

// Rivalry is what keeps a restore of the newest state from choosing an archiver's own lineage.
type Rivalry struct {
	// Cluster is the ID of the archived cluster.
	Cluster uint64 `json:"cluster"`
	// Rivals are the other lineages that such a restore could select, oldest first.
	Rivals []Rival `json:"rivals,omitempty"`
	// StartedEmpty reports whether the archived cluster started without the data that the folder already had.
	StartedEmpty bool `json:"startedEmpty,omitempty"`
	// Others are all other lineages that can be restored, superseded or not, by their earliest time.
	Others []Other `json:"others,omitempty"`
}

// Other is the time range of another lineage in the same folder. Until is zero while it is being written.
type Other struct {
	Lineage string    `json:"lineage"`
	From    time.Time `json:"from"`
	Until   time.Time `json:"until,omitzero"`
}

// Rival is a lineage in the same folder that is not superseded.
type Rival struct {
	Lineage string `json:"lineage"`
	// Began says how it began, and Earlier reports whether that was before the archiver's own lineage.
	Began   string `json:"began"`
	Earlier bool   `json:"earlier,omitempty"`
	// Revision and Time are where it ends.
	Revision int64     `json:"revision"`
	Time     time.Time `json:"time"`
	// Restorable is the last revision that can be restored, if that is lower because of a hole.
	Restorable int64 `json:"restorable,omitempty"`
	// Active reports whether its archiver is running.
	Active bool `json:"active,omitempty"`
}
