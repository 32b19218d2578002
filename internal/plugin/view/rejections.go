package view

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// longestRedial is the longest that a gRPC client waits between attempts to connect: 120 s, plus 20% of jitter.
	longestRedial = 150 * time.Second
	// RejectionWindow holds at least two attempts of a client that keeps trying.
	RejectionWindow = 2 * longestRedial
)

// Rejection counts the attempts of one client that failed with one error. etcd logs the Address of a TLS handshake,
// and the User of a login.
type Rejection struct {
	Address string    `json:"address,omitempty"`
	User    string    `json:"user,omitempty"`
	Error   string    `json:"error"`
	Count   int       `json:"count"`
	Last    time.Time `json:"last"`
}

// GroupRejections adds up the rejections by client and error, the most frequent first.
func GroupRejections(list []Rejection) []Rejection {
	groups := map[Rejection]Rejection{}
	for _, r := range list {
		key := Rejection{Address: r.Address, User: r.User, Error: r.Error}
		r.Count += groups[key].Count
		if groups[key].Last.After(r.Last) {
			r.Last = groups[key].Last
		}
		groups[key] = r
	}
	return slices.SortedFunc(maps.Values(groups), func(a, b Rejection) int {
		return cmp.Or(b.Count-a.Count, b.Last.Compare(a.Last))
	})
}

// rejectionFixes are by a part of the error of Go's crypto/tls, or of etcd. The first match applies.
var rejectionFixes = []struct{ part, fix string }{
	{"remote error", "The client refuses etcd's certificate. Give it the current ca.crt, and check the host name it uses"},
	{"unknown authority", "The client's certificate is from another CA. Give it the current Secret, and restart it"},
	{"expired", "The client's certificate is not valid now. Restart the client, so that it loads the renewed Secret"},
	{"provide a certificate", "The client has no certificate from this cluster's CA. Give it the current Secret"},
	{"does not look like a TLS", "The client does not use TLS. Give it an https:// endpoint and the client Secret"},
	{"authentication failed", "The user name or password is wrong. Restart the client with its current Secret"},
}

// Fix says what the error means, and what to do; empty for an unusual error.
func (r Rejection) Fix() string {
	for _, row := range rejectionFixes {
		if strings.Contains(r.Error, row.part) {
			return row.fix
		}
	}
	return ""
}

// withoutBackupPods leaves out the rejections of the cluster's own backup Pods. They have the former certificate for a
// moment after a recovery. If that lasts, their EtcdArchive reports it.
func withoutBackupPods(k Known) []Rejection {
	return slices.DeleteFunc(slices.Clone(k.Rejections), func(r Rejection) bool {
		return slices.ContainsFunc(k.BackupPods, func(pod corev1.Pod) bool {
			ownsAddress := pod.Status.Phase == corev1.PodRunning && !pod.Spec.HostNetwork
			return ownsAddress && slices.Contains(pod.Status.PodIPs, corev1.PodIP{IP: r.Address})
		})
	})
}

// ongoing are the rejections of clients that may still be trying. A single attempt is not worth a warning.
func ongoing(list []Rejection, now time.Time) []Rejection {
	return slices.DeleteFunc(slices.Clone(list), func(r Rejection) bool {
		return r.Count < 2 || now.Sub(r.Last) > longestRedial
	})
}

// RejectedText sums up the rejected clients; empty if there are none.
func (c Cluster) RejectedText(now time.Time) string {
	if len(c.Rejected) == 0 {
		return ""
	}
	r := c.Rejected[0]
	who := "a client at " + r.Address + " failed to connect"
	if r.Address == "" {
		who = "user " + r.User + " failed to log in"
	}
	text := fmt.Sprintf("%s %d times, last at %s: %s", who, r.Count, Second(r.Last, now), r.Error)
	if more := len(c.Rejected) - 1; more > 0 {
		text += fmt.Sprintf(" (and %d more)", more)
	}
	return text
}
