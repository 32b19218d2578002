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

// Add counts a key. Its version is etcd's: 1 after it was created, and 0 after it was deleted.
func (c *Change) Add(key, value []byte, version int64) {
	action, count := Updated, &c.Updated
	switch version {
	case 0:
		action, count = Deleted, &c.Deleted
	case 1:
		action, count = Created, &c.Created
	}
	*count++
	if len(c.Events) < maxEvents {
		c.Events = append(c.Events, Event{
			Action: action, Key: bytes.Clone(key), Value: bytes.Clone(value[:min(len(value), maxValue)]), Size: len(value),
		})
	}
}

// Merge adds another part of the same revision.
func (c *Change) Merge(other Change) {
	c.Created, c.Updated, c.Deleted = c.Created+other.Created, c.Updated+other.Updated, c.Deleted+other.Deleted
	c.Events = append(c.Events, other.Events[:min(len(other.Events), maxEvents-len(c.Events))]...)
}
