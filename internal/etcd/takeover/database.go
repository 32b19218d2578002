package takeover

import (
	"bytes"
	"fmt"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
)

// encryptedPrefix begins a value that kube-apiserver encrypts at rest.
const encryptedPrefix = "k8s:enc:"

// Self identifies the Pod that makes the copy.
type Self struct {
	// Pod is NAMESPACE/NAME. Another Kubernetes cluster has this name only while it attempts the same takeover.
	Pod string
	// Owner is the UID of the EtcdCluster, which the Pod's owner reference contains.
	Owner string
}

// inspect describes a database. Reading all of its keys is optional, because it must not prolong the pause.
func inspect(path string, self Self, withKeys bool) (Copy, error) {
	var c Copy
	err := datadir.View(path, func(tx *bolt.Tx) error {
		revisions, err := datadir.ReadRevisions(tx)
		if err != nil {
			return err
		}
		c.Revision, c.AuthRevision, c.Size = revisions.Current, revisions.Authentication, tx.Size()
		c.Authentication, c.Managed = salvage.ReadAuthentication(tx)
		if err := each(tx, datadir.AlarmBucket, c.addAlarm); err != nil {
			return err
		}
		if err := each(tx, datadir.LeaseBucket, c.addLease); err != nil || !withKeys {
			return err
		}
		return c.readKeys(tx, self)
	})
	if err != nil {
		return c, fmt.Errorf("read the copy: %w", err)
	}
	return c, nil
}

// readKeys finds the largest value, and the Pod itself.
func (c *Copy) readKeys(tx *bolt.Tx, self Self) error {
	var largest []byte
	suffix := []byte("/pods/" + self.Pod)
	err := each(tx, datadir.KeyBucket, func(_, record []byte) error {
		if len(record) > len(largest) {
			largest = record
		}
		// The last record decides, and a deletion has no value.
		if value, found := valueOf(record, suffix); found && self.Pod != "" {
			c.OwnKubernetes = bytes.HasPrefix(value, []byte(encryptedPrefix)) || bytes.Contains(value, []byte(self.Owner))
		}
		return nil
	})
	if err != nil {
		return err
	}
	var kv mvccpb.KeyValue
	err = proto.Unmarshal(largest, &kv)
	c.LargestValue = int64(len(kv.Key) + len(kv.Value))
	return err
}

func each(tx *bolt.Tx, name string, visit func(key, value []byte) error) error {
	if bucket := tx.Bucket([]byte(name)); bucket != nil {
		return bucket.ForEach(visit)
	}
	return nil
}

func (c *Copy) addAlarm(key, _ []byte) error {
	var a etcdserverpb.AlarmMember
	err := proto.Unmarshal(key, &a)
	c.Alarms = append(c.Alarms, etcd.Alarm{MemberID: a.MemberID, Type: etcd.AlarmType(a.Alarm.String())})
	return err
}

func (c *Copy) addLease(_, value []byte) error {
	var l leasepb.Lease
	err := proto.Unmarshal(value, &l)
	if c.ShortestLease == 0 || l.TTL < c.ShortestLease {
		c.ShortestLease = l.TTL
	}
	return err
}

// valueOf returns the value in a record if its key has the suffix. kube-apiserver's --etcd-prefix can be anything, and
// it encrypts only values, never keys.
func valueOf(record, suffix []byte) ([]byte, bool) {
	if !bytes.Contains(record, suffix) {
		return nil, false
	}
	var kv mvccpb.KeyValue
	err := proto.Unmarshal(record, &kv)
	return kv.Value, err == nil && bytes.HasSuffix(kv.Key, suffix)
}
