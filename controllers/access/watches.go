package access

import (
	"cmp"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
)

// etcd checks a watch only when it is created (server/etcdserver/api/v3rpc/watch.go, isWatchPermitted), so only a
// restart ends it. This file records which containers need one, and when. The cluster's controller restarts them.

const (
	// A rollout waits between minDelay and maxDelay. A user that is deleted and created again then costs no restart, and
	// one commit does not restart many clusters at once.
	minDelay, maxDelay = 2 * time.Minute, 10 * time.Minute
	// rolloutInterval limits the restarts that a tenant can cause.
	rolloutInterval = 24 * time.Hour
	// maxWithdrawnReads keeps tenants from filling the Secret NAME-root-user.
	maxWithdrawnReads = 32
)

// openWatches returns the record of withdrawn reads for the decision to give etcd the wanted users.
// Invariant: a read is recorded before etcd withdraws it, and its containers only afterward, so neither a crash of the
// operator nor a member that starts in between lets a watch escape.
// Invariant: at most one rollout starts in a day.
func (o observation) openWatches(wanted []permissions.User) jobs.OpenWatches {
	w := jobs.OpenWatches{Started: o.record.Watches.Started}
	for _, r := range o.record.Watches.Reads {
		if r.At.IsZero() {
			r.At, r.Containers = o.now.UTC(), o.containers
		}
		isBack := !o.store.Enabled || o.store.User(r.User).Reads(r.Prefix)
		if !isBack && haveCommonElement(r.Containers, o.containers) {
			w.Reads = append(w.Reads, r)
		}
	}
	degraded := meta.IsStatusConditionTrue(o.cluster.Status.Conditions, v1alpha1.ConditionDegraded)
	if start := o.nextRollout(w); !start.IsZero() && !start.After(o.now) && !degraded {
		w.Started = o.now.UTC()
		for i := range w.Reads {
			w.Reads[i].Due = true
		}
	}
	w.Reads = append(w.Reads, o.readsToWithdraw(wanted)...)
	if len(w.Reads) > maxWithdrawnReads {
		w.Reads = append(w.Reads[:maxWithdrawnReads-1], jobs.WithdrawnRead{}) // stands for the rest, and is never back
	}
	return w
}

// readsToWithdraw lists what users can read now, and cannot once etcd has the wanted users. The default withdraws
// nothing when it turns authentication on, because an upgrade of the operator must restart no member.
func (o observation) readsToWithdraw(wanted []permissions.User) (list []jobs.WithdrawnRead) {
	var have []permissions.User
	switch {
	case o.store.Enabled:
		for _, name := range slices.DeleteFunc(o.store.Unwanted(nil), permissions.IsPasswordUser) {
			have = append(have, o.store.User(name))
		}
	case permissions.RequiresAuthentication(o.cluster):
		for _, w := range o.rootSecretWithFullAccessUsers().Withdrawn {
			have = append(have, permissions.User{Name: etcdName(w.Name), All: true})
		}
	}
	keep := map[string]permissions.User{}
	for _, u := range wanted {
		keep[u.Name] = u
	}
	for _, u := range have {
		for _, prefix := range slices.DeleteFunc(u.ReadPrefixes(), keep[u.Name].Reads) {
			list = append(list, jobs.WithdrawnRead{User: u.Name, Prefix: prefix})
		}
	}
	return list
}

// earliestRollout returns when the delay and the interval allow the next rollout; zero if no read waits for one.
func (o observation) earliestRollout(w jobs.OpenWatches) time.Time {
	i := slices.IndexFunc(w.Reads, func(r jobs.WithdrawnRead) bool { return !r.Due && !r.At.IsZero() })
	if i < 0 {
		return time.Time{}
	}
	delay := minDelay + (time.Duration(crc32.ChecksumIEEE([]byte(o.cluster.UID)))*time.Second)%(maxDelay-minDelay)
	return slices.MaxFunc([]time.Time{w.Reads[i].At.Add(delay), w.Started.Add(rolloutInterval)}, time.Time.Compare)
}

// nextRollout is earliestRollout within the maintenance window, and not before now.
func (o observation) nextRollout(w jobs.OpenWatches) time.Time {
	earliest := o.earliestRollout(w)
	if earliest.IsZero() {
		return earliest
	}
	return state.InMaintenanceWindow(o.cluster, slices.MaxFunc([]time.Time{earliest, o.now}, time.Time.Compare))
}

// capAtNextRollout shortens the time until the next reconcile to when a rollout can start.
func (o observation) capAtNextRollout(again time.Duration) time.Duration {
	if start := o.nextRollout(o.record.Watches); start.After(o.now) {
		return min(again, start.Sub(o.now))
	}
	return again
}

// withdrawnReads returns the stored record in the form that the cluster's controller needs.
func (o observation) withdrawnReads() (list []state.WithdrawnRead) {
	earliest := o.earliestRollout(o.record.Watches)
	for _, r := range o.record.Watches.Reads {
		user := cmp.Or(strings.Replace(r.User, ".", "/", 1), "other users")
		list = append(list, state.WithdrawnRead{User: user, Containers: r.Containers, Due: r.Due, NotBefore: earliest})
	}
	return list
}
