package judge

import (
	"slices"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/tests/v3/robustness/model"

	"github.com/quorate/quorate/test/chaos/history"
)

// chapter is a recorded chapter whose revisions count from 1 without a jump, as etcd's model needs them.
type chapter struct {
	history.Chapter
	// first is the revision at which the clients began.
	first int64
	// jump was subtracted from the revisions after first.
	jump int64
	// writes would have made all that the cluster remembers. The write at index 0 made revision 2.
	writes []model.EtcdRequest
	replay *model.EtcdReplay
	// settled are the calls with an answer, and the writes that took place without one.
	settled []*call
}

func (c *chapter) last() int64 { return int64(len(c.writes)) + 1 }

// open compares the members' memories, and replays them. It returns nil after a finding that leaves nothing to judge.
func (v *Verdict) open(recorded history.Chapter) *chapter {
	if len(recorded.Memories) == 0 {
		v.find(Unfinished, recorded.To, "no member says what it remembers")
		return nil
	}
	v.compareMemories(recorded)
	c := &chapter{Chapter: recorded, first: 1, jump: recorded.Preloaded}
	if c.jump > 0 {
		c.removeJump()
	}
	if recorded.Restore != nil && !v.continueAfterRestore(c) {
		return nil
	}
	for _, event := range recorded.Memories[0].Events {
		switch revision := event.Revision - c.jump; {
		case revision == c.last()+1:
			c.writes = append(c.writes, model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{}})
		case revision != c.last() || revision == c.first:
			v.find(Lost, c.To, "the cluster remembers revision %d right after %d", event.Revision, c.last()+c.jump)
			return nil
		}
		txn := c.writes[len(c.writes)-1].Txn
		txn.OperationsOnSuccess = append(txn.OperationsOnSuccess, model.EtcdOperation{
			Type: event.Type, Put: model.PutOptions{Key: event.Key, Value: event.Value},
			Delete: model.DeleteOptions{Key: event.Key},
		})
	}
	c.replay = model.NewReplay(append([]model.EtcdRequest{c.nameAllKeys()}, c.writes...))
	return c
}

func (v *Verdict) compareMemories(c history.Chapter) {
	first := c.Memories[0]
	for _, other := range c.Memories[1:] {
		if !slices.Equal(first.Events, other.Events) {
			v.find(Different, c.To, "%s and %s remember different histories", first.Member, other.Member)
		}
		if first.Hash != other.Hash {
			v.find(Different, c.To, "%s has the hash %x, %s has %x", first.Member, first.Hash, other.Member, other.Hash)
		}
	}
}

// nameAllKeys is a request that changes nothing in an empty cluster. The model panics on a key that it has not met.
func (c *chapter) nameAllKeys() model.EtcdRequest {
	operations := make([]porcupine.Operation, len(c.Calls))
	for i, call := range c.Calls {
		operations[i].Input = call.Request
	}
	txn := &model.TxnRequest{}
	for _, key := range model.ModelKeys(operations) {
		txn.OperationsOnSuccess = append(txn.OperationsOnSuccess,
			model.EtcdOperation{Type: model.DeleteOperation, Delete: model.DeleteOptions{Key: key}})
	}
	return model.EtcdRequest{Type: model.Txn, Txn: txn}
}
