// Package view makes of objects, events and members' answers what a person needs to see of etcd clusters. It is pure:
// whatever shows clusters (the plugin, its page, its report) shows this, so they never disagree.
package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Known is what could be found out. Everything but the clusters may be missing: Unread then says what and why, and the
// view shows the rest.
type Known struct {
	// Time is now, best by the clock of Kubernetes. Texts show times in its location.
	Time     time.Time
	Clusters []v1alpha1.EtcdCluster
	Archives []v1alpha1.EtcdArchive
	Users    []v1alpha1.EtcdUser
	// Pods and Claims may be of any cluster, and of none.
	Pods   []corev1.Pod
	Claims []corev1.PersistentVolumeClaim
	Nodes  []corev1.Node
	Events []corev1.Event
	// Answers are what members said when they were asked.
	Answers []Answer
	// Operator is nil when nobody may know whether it runs.
	Operator *Operator
	Unread   []Gap
}

// Answer is what one member said of itself. Numbers are 0 when they are not known.
type Answer struct {
	Namespace, Member string
	// Version of etcd.
	Version string
	Leader  bool
	// Size of the database file, what of it is in use, and the quota.
	Size, InUse, Quota int64
	// Committed and Applied are indexes of raft's log.
	Committed, Applied int64
	// CertificateEnds is when the certificate expires that the member shows to clients.
	CertificateEnds time.Time
}

// Operator is the sign of life that the operator gives: its Lease.
type Operator struct {
	Namespace string
	// Renewed is when the Lease was last renewed; zero when there never was one.
	Renewed time.Time
}

// Silent reports whether the operator has given no sign for longer than a restart takes.
func (o Operator) Silent(now time.Time) bool { return now.Sub(o.Renewed) > silence }

// silence is how long nothing is heard from an operator that is merely restarted or moved.
const silence = time.Minute

// Gap is something that could not be read, and why.
type Gap struct {
	What string `json:"what"`
	Why  string `json:"why"`
}

// Overview is all clusters, those in most trouble first.
type Overview struct {
	Time     time.Time `json:"time"`
	Summary  string    `json:"summary"`
	Clusters []Cluster `json:"clusters"`
	Missing  []Gap     `json:"missing,omitempty"`
}

// Look makes the view of all clusters.
func Look(k Known) Overview {
	o := Overview{Time: k.Time, Clusters: []Cluster{}, Missing: k.Unread}
	for i := range k.Clusters {
		o.Clusters = append(o.Clusters, lookAt(k, &k.Clusters[i]))
	}
	slices.SortStableFunc(o.Clusters, func(a, b Cluster) int {
		return cmp.Or(cmp.Compare(a.trouble(), b.trouble()), strings.Compare(a.Namespace, b.Namespace),
			strings.Compare(a.Name, b.Name))
	})
	o.Summary = summary(o.Clusters)
	return o
}

// summary answers first whether anybody has to act.
func summary(clusters []Cluster) string {
	if len(clusters) == 0 {
		return "There is no etcd cluster."
	}
	act, archives, down, degraded, works, asleep, going := 0, 0, 0, 0, 0, 0, 0
	for _, c := range clusters {
		switch {
		case c.Act:
			act++
		case c.ArchiveWaits():
			archives++
		case c.State == Degraded:
			degraded++
		case c.State == Hibernated:
			asleep++
		case c.State == Deleting:
			going++
		case !c.State.Serves():
			down++
		case c.State == Working || c.State == Waiting:
			works++
		}
	}
	rest := len(clusters) - act - archives - down - degraded - works - asleep - going
	var parts []string
	for _, part := range []struct {
		n         int
		one, many string
	}{
		{act, "waits for you", "wait for you"}, {archives, "has a backup problem", "have a backup problem"},
		{down, "does not serve yet", "do not serve yet"}, {degraded, "is degraded", "are degraded"},
		{works, "serves and is being worked on", "serve and are being worked on"},
		{rest, "serves", "serve"}, {asleep, "is hibernated", "are hibernated"},
		{going, "is being deleted", "are being deleted"},
	} {
		switch {
		case part.n == 1:
			parts = append(parts, "1 cluster "+part.one)
		case part.n > 1:
			parts = append(parts, fmt.Sprintf("%d clusters %s", part.n, part.many))
		}
	}
	text := strings.Join(parts, ", ") + "."
	if act+archives+down+degraded == 0 {
		return "Nothing to do: " + text
	}
	return text
}
