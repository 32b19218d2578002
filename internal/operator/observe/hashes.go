package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// hashRetry is how long to wait after a failure before asking for a hash again.
const hashRetry = 10 * time.Second

// hashOf identifies what was hashed: the data of one process, up to a revision. Only an alarm shows that the data of a
// process has changed, so the active alarms are included. After a new alarm, all processes hash again.
type hashOf struct {
	pod       types.UID
	container string
	revision  int64
	alarms    string
}

func (h hashOf) key() string {
	return fmt.Sprintf("hash of %s %s %d %s", h.pod, h.container, h.revision, h.alarms)
}

// hashes are remembered while an alarm says that data is corrupt. etcd accepts no writes then, so what was hashed stays
// the same. To hash a large database takes minutes, longer than a reconcile.
type hashes map[hashOf]etcd.Hash

// askHashes makes every process hash its data, up to the revision that all of them have, when an alarm reports corrupt
// data. That runs in the background, and its completion wakes the reconciler.
func (o *Observer) askHashes(c *state.Cluster, a *answers, pods []state.Pod, clients podClients) {
	mem := o.memoryOf(c)
	called := state.Cluster{Etcd: a.etcd}
	if !called.DataDiffers() {
		mem.hashes.set(nil)
		return
	}
	common, alarms := a.commonRevision(), a.corruptAlarms()
	var asked []hashOf
	for _, p := range pods {
		if clients[p.UID] != nil {
			asked = append(asked, hashOf{p.UID, p.ContainerID, common, alarms})
		}
	}
	if mem.hashes.get() == nil {
		mem.hashes.set(&hashes{}) // from now on hashes are taken in
	}
	mem.hashes.change(func(known hashes) hashes { // hashes of earlier processes and revisions are dropped
		known = maps.Clone(known)
		maps.DeleteFunc(known, func(of hashOf, _ etcd.Hash) bool { return !slices.Contains(asked, of) })
		return known
	})
	a.hashes = map[types.UID]state.Hash{}
	for _, of := range asked {
		// For a compacted revision, only the members that have not restarted return a cached hash. That hash is needed
		// to find a member that the alarm does not name.
		fresh := !called.HasUnattributedAlarm() && a.probes[of.pod].Revision == common
		o.beginHash(c, of, clients[of.pod], fresh)
		if h, done := mem.hashes.get()[of]; done {
			a.hashes[of.pod] = state.Hash{Value: h.Value, Revision: h.Revision, Compacted: h.Compacted}
		}
		a.etcd.Hashing = a.etcd.Hashing || o.Operations.Of(clusterKey(c), of.key()).Running
	}
}

// beginHash makes a process hash its data, unless the hash is known, is being computed, or has just failed.
func (o *Observer) beginHash(c *state.Cluster, of hashOf, client etcd.Client, fresh bool) {
	cluster, mem := clusterKey(c), o.memoryOf(c)
	last := o.Operations.Of(cluster, of.key())
	if _, done := mem.hashes.get()[of]; done || last.Err != nil && o.Now().Sub(last.Ended) < hashRetry {
		return
	}
	hash := client.HashKV
	if fresh {
		hash = comparedMember{client, of.revision}.hashUpTo
	}
	o.Operations.Start(cluster, of.key(), func(ctx context.Context) error {
		h, err := hash(ctx, of.revision)
		if err == nil {
			mem.hashes.change(func(known hashes) hashes { return copyWith(known, of, h) })
		}
		return err
	})
}

// commonRevision is the latest revision that all responding members have, excluding those reported as corrupt.
func (a *answers) commonRevision() int64 {
	called := state.Cluster{Etcd: a.etcd}
	common := int64(0)
	for _, p := range a.probes {
		if p.Answered && !called.HasCorruptAlarm(p.MemberID) && (common == 0 || p.Revision < common) {
			common = p.Revision
		}
	}
	return common
}

// corruptAlarms are the corruption alarms that the members report, even while the alarms cannot be listed.
func (a *answers) corruptAlarms() string {
	others := func(said state.Alarm) bool { return !said.Means().DataDiffers }
	return fmt.Sprint(slices.DeleteFunc(a.reportedAlarms(), others))
}
