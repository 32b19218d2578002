package archive

import (
	"fmt"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// Numbers of fields in etcd's messages (etcd api/mvccpb/kv.proto, server/lease/leasepb/lease.proto).
const (
	keyField        = 1
	keyVersionField = 4
	keyValueField   = 5
	keyLeaseField   = 6
	leaseIDField    = 1
	leaseTTLField   = 2
)

// NewEvent encodes a key as etcd's store does: fields in ascending order, and only the key for a deletion.
func NewEvent(e *mvccpb.Event) (Event, error) {
	deleted, kv := e.GetType() == mvccpb.Event_DELETE, e.GetKv()
	if deleted {
		kv = &mvccpb.KeyValue{Key: kv.GetKey()}
	}
	b, err := proto.MarshalOptions{Deterministic: true}.Marshal(kv)
	if err != nil {
		return Event{}, fmt.Errorf("encode a key: %w", err)
	}
	return Event{Deleted: deleted, Record: b}, nil
}

// keyOf is the key in a record.
func keyOf(record []byte) []byte {
	key, _ := findField(record, keyField)
	return key
}

// LeaseOf is the lease in a record; 0 when there is none.
func LeaseOf(record []byte) int64 {
	_, lease := findField(record, keyLeaseField)
	return int64(lease)
}

// findField looks up a field without decoding the others, because the value can be large.
func findField(record []byte, wanted protowire.Number) ([]byte, uint64) {
	for len(record) > 0 {
		number, kind, n := protowire.ConsumeTag(record)
		if n < 0 {
			break
		}
		record = record[n:]
		if number == wanted {
			if kind == protowire.VarintType {
				value, _ := protowire.ConsumeVarint(record)
				return nil, value
			}
			value, _ := protowire.ConsumeBytes(record)
			return value, 0
		}
		if n = protowire.ConsumeFieldValue(number, kind, record); n < 0 {
			break
		}
		record = record[n:]
	}
	return nil, 0
}

// leaseRecord encodes a lease as etcd stores it, with its full TTL remaining.
func leaseRecord(id, seconds int64) []byte {
	b := protowire.AppendTag(nil, leaseIDField, protowire.VarintType)
	b = protowire.AppendVarint(b, uint64(id))
	b = protowire.AppendTag(b, leaseTTLField, protowire.VarintType)
	return protowire.AppendVarint(b, uint64(seconds))
}
