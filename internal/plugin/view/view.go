// Package view turns Kubernetes objects, events and member metrics into a summary of etcd clusters. It is pure. The
// plugin's status command, dashboard and support bundle all render it, so they always agree.
package view

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Known is the input of a view. Anything but the clusters may be missing; Unread then lists what and why.
type Known struct {
	// Time is the current time, preferably from the API server. Times are shown in its location.
	Time time.Time
	// Namespace is where the clusters were read from; empty for all namespaces.
	Namespace string
	Clusters  []v1alpha1.EtcdCluster
	Archives  []v1alpha1.EtcdArchive
	Users     []v1alpha1.EtcdUser
	// Pods and PVCs may include objects of other clusters, or of none.
	Pods   []corev1.Pod
	PVCs   []corev1.PersistentVolumeClaim
	Nodes  []corev1.Node
	Events []corev1.Event
	// BackupPods are the Pods of the cluster's EtcdArchives. Like Rejections, they are read only for a single cluster.
	BackupPods []corev1.Pod
	// Answers are the members' own metrics.
	Answers []Answer
	// Rejections are from the members' logs, which are read only for a single cluster.
	Rejections []Rejection
	// Operator is nil if the user cannot determine whether the operator is running.
	Operator *Operator
	Unread   []Gap
}

// Answer is what a member reported about itself. Unknown numbers are 0.
type Answer struct {
	Namespace, Member string
	// Version of etcd.
	Version string
	Leader  bool
	// Size, InUse and Quota are the database's file size, used size and quota in bytes.
	Size, InUse, Quota int64
	// Committed and Applied are Raft log indexes.
	Committed, Applied int64
	// Load is nil if it could not be measured.
	Load     *Load
	Progress Progress
	// Blocked means that etcd responds, but that its metrics wait for its storage. Nothing else is known then.
	Blocked bool
	// CertificateEnds is when the member's server certificate expires.
	CertificateEnds time.Time
	// HandshakeLate reports whether a new connection to its client port timed out.
	HandshakeLate bool
	// Leaderless reports whether it knows no leader. After a start, etcd accepts no client until it has found one.
	Leaderless bool
}

// Operator is the operator's liveness, as shown by its leader election Lease.
type Operator struct {
	Namespace string
	// Renewed is when the Lease was last renewed; zero when there never was one.
	Renewed time.Time
}

// Silent reports whether the Lease has gone unrenewed for longer than a restart takes.
func (o Operator) Silent(now time.Time) bool { return now.Sub(o.Renewed) > silence }

// silence is how long a restart or reschedule of the operator may take.
const silence = time.Minute

// Gap is something that could not be read, and why.
type Gap struct {
	What string `json:"what"`
	Why  string `json:"why"`
}

// The values of Gap.What on which a view depends.
const (
	UnreadArchives = "archives"
	UnreadPods     = "Pods"
	UnreadNodes    = "nodes"
)

// whyUnread says why something could not be read, and reports whether that is so.
func (k Known) whyUnread(what string) (string, bool) {
	for _, gap := range k.Unread {
		if gap.What == what {
			return gap.Why, true
		}
	}
	return "", false
}

func (k Known) lacks(what string) bool {
	_, unread := k.whyUnread(what)
	return unread
}

// NotInLists says what a list leaves out, because reading it from every member would be slow.
const NotInLists = "Rejected clients and load are checked only in the view of one cluster."

// Overview lists all clusters, least healthy first.
type Overview struct {
	Time    time.Time `json:"time"`
	Summary string    `json:"summary"`
	// Unprotected counts the clusters that have no backup, or are open to anyone.
	Unprotected string    `json:"unprotected,omitempty"`
	Clusters    []Cluster `json:"clusters"`
	Missing     []Gap     `json:"missing,omitempty"`

	// Verdict and Counts are the two parts of the Summary. There is no Verdict if the Counts begin with a problem.
	Verdict string `json:"-"`
	Counts  string `json:"-"`

	namespace string
}

// Scope says where the clusters were read from.
func (o Overview) Scope() string {
	if o.namespace == "" {
		return "all namespaces"
	}
	return "namespace " + o.namespace
}

// Build builds the view of all clusters.
func Build(k Known) Overview {
	o := Overview{Time: k.Time, Clusters: []Cluster{}, Missing: k.Unread, namespace: k.Namespace}
	for i := range k.Clusters {
		o.Clusters = append(o.Clusters, viewOf(k, &k.Clusters[i]))
	}
	slices.SortStableFunc(o.Clusters, func(a, b Cluster) int {
		return cmp.Or(cmp.Compare(a.Group(), b.Group()), slices.Index(order, a.State)-slices.Index(order, b.State),
			strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
	})
	o.setSummary()
	o.Unprotected = unprotected(o.Clusters)
	return o
}
