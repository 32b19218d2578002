package view

import (
	"cmp"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Backup sums up a cluster's archives in one word.
type Backup string

// The words for backups. With several archives, the worst counts.
const (
	BackupOK       Backup = "ok"
	BackupStarting Backup = "starting"
	BackupFailing  Backup = "failing"
	BackupNone     Backup = "none"
	BackupUnknown  Backup = "unknown"
)

// backupsUnchecked replaces the advice that there is nothing to do.
const backupsUnchecked = "backups could not be checked"

const (
	noteNoBackup = "no backup: the cluster has no EtcdArchive, so its data exists only on the members"
	noteOpen     = "open to anyone: TLS is off, and no spec.networkPolicy limits who may read and write"
)

// setProtection says whether the cluster has a backup, and whether anyone can use it. The user may have meant either,
// so neither requires action.
func (c *Cluster) setProtection(k Known, obj *v1alpha1.EtcdCluster) {
	c.Backup, c.Open = c.backup(k, obj), isOpen(obj)
	if c.State == Deleting {
		return
	}
	if c.Backup == BackupNone {
		c.remind(noteNoBackup)
	}
	if c.Open {
		c.remind(noteOpen)
	}
	if c.Backup == BackupUnknown {
		why, _ := k.whyUnread(UnreadArchives)
		c.BackupUnchecked = cmp.Or(why, "the operator is not responding, so their status may be out of date")
		if c.Advice == nothingToDo || c.Advice == NothingUrgent {
			c.Advice = backupsUnchecked
		}
	}
}

func (c *Cluster) remind(note string) {
	c.Notes = append(c.Notes, note)
	if c.Advice == nothingToDo && (c.State.Serves() || c.State == Hibernated) {
		c.Advice = NothingUrgent
	}
}

func (c *Cluster) backup(k Known, obj *v1alpha1.EtcdCluster) Backup {
	_, isStale := silentSince(k, obj)
	switch {
	case k.lacks(UnreadArchives):
		return BackupUnknown
	case len(c.Archives) == 0:
		return BackupNone
	case len(c.FailingArchives()) > 0:
		return BackupFailing
	case isStale:
		return BackupUnknown
	case slices.ContainsFunc(c.Archives, func(a Archive) bool { return !a.OK }):
		return BackupStarting
	default:
		return BackupOK
	}
}

// isOpen reports whether any Pod can read and write, because the members have no TLS. For tls.plainClients, the
// operator reports PlainTextOpen. Without TLS, authentication is on only if it locks the operator out.
func isOpen(obj *v1alpha1.EtcdCluster) bool {
	locked := func(w v1alpha1.Wait) bool { return w.Reason == v1alpha1.ReasonAuthRequired }
	if metadata.PublishesTLS(obj) || slices.ContainsFunc(obj.Status.Waits, locked) {
		return false
	}
	return obj.Spec.NetworkPolicy == nil || slices.ContainsFunc(obj.Spec.NetworkPolicy.Clients, admitsAnyone)
}

func admitsAnyone(peer networkingv1.NetworkPolicyPeer) bool {
	if peer.IPBlock != nil {
		return strings.HasSuffix(peer.IPBlock.CIDR, "/0") && len(peer.IPBlock.Except) == 0
	}
	return peer.NamespaceSelector != nil && peer.NamespaceSelector.Size()+peer.PodSelector.Size() == 0
}

// unprotected counts the clusters that have no backup, or are open; empty if there are none.
func unprotected(clusters []Cluster) string {
	return sentence(
		count(clusters, "has no backup", "have no backup", func(c Cluster) bool { return c.Backup == BackupNone }),
		count(clusters, "is open to anyone", "are open to anyone", func(c Cluster) bool { return c.Open }))
}
