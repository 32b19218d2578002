package hashing

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/etcd"
)

// restingCluster has three members, of which the second one leads.
type restingCluster struct {
	version        string
	size           int64
	autoCompaction *v1alpha1.AutoCompaction
	window         *v1alpha1.MaintenanceWindow
	clientCompacts bool
	hashErr        error
}

type watchedReplica struct {
	*replica
	onHash func() error
}

func (r watchedReplica) HashKV(ctx context.Context, revision int64) (etcd.Hash, error) {
	if err := r.onHash(); err != nil {
		return etcd.Hash{}, err
	}
	return r.replica.HashKV(ctx, revision)
}

// observeFor returns the slots of the members that were hashed, in order, and the times.
func (r restingCluster) observeFor(t *testing.T, length time.Duration) (slots string, times []time.Time) {
	t.Helper()
	h, data, clients := newWorld(), &replica{revision: 5}, map[string]etcd.Client{}
	c := statetest.Formed(3).RunVersion(r.version, 0, 1, 2).Build()
	c.Object.CreationTimestamp = metav1.NewTime(h.now)
	c.Object.Spec.Etcd = &v1alpha1.EtcdOptions{AutoCompaction: r.autoCompaction}
	c.Object.Spec.Maintenance = &v1alpha1.MaintenanceSpec{Window: r.window}
	c.Etcd.Leader = c.Members[1].ID
	for _, m := range c.Members {
		clients[string(m.Pod.UID)] = watchedReplica{data, func() error {
			slots, times = fmt.Sprint(slots, m.Slot), append(times, h.now)
			return r.hashErr
		}}
	}
	pollIfDue := map[bool]time.Duration{true: 5 * time.Second, false: time.Minute}
	for end := h.now.Add(length); h.now.Before(end); h.now = h.now.Add(pollIfDue[c.Etcd.ComparisonDue]) {
		c.Etcd.HashesDue = nil
		if data.revision++; r.clientCompacts {
			data.compacted = data.revision - 1
		}
		for i := range c.Members {
			c.Members[i].Probe.Revision, c.Members[i].Probe.DBSizeInUse = data.revision, r.size
		}
		h.reconcile(t, c, clients)
		h.finish()
	}
	return slots, times
}

func TestUpdate_AtRest(t *testing.T) {
	const turns = 10
	for name, row := range map[string]struct {
		cluster restingCluster
		perTurn string
	}{
		"the default etcd is hashed":          {restingCluster{version: releases.Default}, "201"},
		"3.6 is hashed, the leader last":      {restingCluster{version: releases.Etcd36, size: 8 << 20}, "201"},
		"so is 3.5":                           {restingCluster{version: releases.Etcd35}, "201"},
		"not if that may stall clients":       {restingCluster{version: releases.Etcd36, size: 9 << 20}, ""},
		"also if it is idle with a retention": {restingCluster{version: releases.Etcd36, autoCompaction: &v1alpha1.AutoCompaction{}}, "201"},
		"not if a client compacts":            {restingCluster{version: releases.Etcd36, clientCompacts: true}, ""},
		"a turn has three attempts":           {restingCluster{version: releases.Etcd36, hashErr: errors.New("lost")}, "222"},
	} {
		t.Run(name, func(t *testing.T) {
			if got, _ := row.cluster.observeFor(t, turns*hashInterval); got != strings.Repeat(row.perTurn, turns) {
				t.Errorf("hashed the slots %q, want %q in each of %d turns", got, row.perTurn, turns)
			}
		})
	}
}

func TestUpdate_WaitsForTheWindow(t *testing.T) {
	saturdays := &v1alpha1.MaintenanceWindow{Schedule: "0 3 * * 6", Duration: &metav1.Duration{Duration: 10 * time.Minute}}
	_, times := restingCluster{version: releases.Etcd36, window: saturdays}.observeFor(t, 15*24*time.Hour)
	if len(times) != 6 {
		t.Errorf("got hashes at %v, want three in each of two windows", times)
	}
	for _, at := range times {
		if !strings.HasPrefix(at.UTC().Format("Mon 15:04"), "Sat 03:0") {
			t.Errorf("a member was hashed at %s", at)
		}
	}
}

func TestUpdate_ReportsWhileHashing(t *testing.T) {
	h := newWorld()
	observe := func() state.Etcd {
		c, clients := statetest.Formed(3).RunVersion(releases.Default, 0, 1, 2).Build(), map[string]etcd.Client{}
		for i, revision := range []int64{9, 8, 9} {
			c.Members[i].Probe.Revision, c.Members[i].Probe.DBSizeInUse = revision, 300<<20
			clients[string(c.Members[i].Pod.UID)] = &replica{revision: revision}
		}
		h.reconcile(t, c, clients)
		return c.Etcd
	}
	observe()
	h.finish() // the sample
	observe()
	if got := observe(); !got.DifferenceSuspected || !got.Hashing {
		t.Errorf("before the hashes are known, got %+v", got)
	}
	if h.finish(); observe().Hashing {
		t.Error("the members still count as hashing")
	}
}
