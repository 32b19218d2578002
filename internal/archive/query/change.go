package query

import (
	"bytes"
	"time"
)

const (
	// maxEvents is how many keys of a revision are kept, because one deletion can have millions.
	maxEvents = 10
	// maxValue is how many bytes of each value are kept.
	maxValue = 4 << 10
)

// Action is what happened to a key.
type Action string

// The actions. etcd reports the expiry of a lease as a deletion.
const (
	Created Action = "created"
	Updated Action = "updated"
	Deleted Action = "deleted"
)

// Event is the change of one key.
type Event struct {
	Action Action
	// Value may be only the beginning of the value, which has Size bytes.
	Key, Value []byte
	Size       int
	Lease      int64
}

// Change summarizes what one revision did to a range of keys.
type Change struct {
	Revision int64
	// Time is zero if it is unknown. If Late is set, the revision may have been written much earlier.
	Time time.Time
	Late bool

	Created, Updated, Deleted int
	// Events are the first few.
	Events []Event
}

// Count returns the number of keys that changed.
func (c *Change) Count() int { return c.Created + c.Updated + c.Deleted }

// Add counts a write.
func (c *Change) Add(w Key) {
	action, count := Updated, &c.Updated
	switch w.Version {
	case 0:
		action, count = Deleted, &c.Deleted
	case 1:
		action, count = Created, &c.Created
	}
	*count++
	if len(c.Events) < maxEvents {
		c.Events = append(c.Events, Event{
			Action: action, Key: bytes.Clone(w.Key), Lease: w.Lease,
			Value: bytes.Clone(w.Value[:min(len(w.Value), maxValue)]), Size: len(w.Value),
		})
	}
}
