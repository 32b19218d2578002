package backups

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/report"
)

// place is a bucket on a server, or a PVC, as a message would name them.
type place struct{ container, server string }

func placeOf(d v1alpha1.ArchiveDestination) place {
	if d.Volume != nil {
		return place{container: "PVC " + d.Volume.ClaimName}
	}
	return place{"s3://" + d.S3.Bucket, ptr.Deref(d.S3.Endpoint, "")}
}

// storage is what the backup Pods have stored at a place.
type storage struct {
	lineages []*lineage
	copies   []encryptedCopy
	// proofs are the times of the restore tests that have passed.
	proofs []time.Time
	// named are the records of EtcdBackups, by their UIDs.
	named map[string]namedBackup
}

// lineage has the writes of a cluster up to until, which is zero while it is empty.
type lineage struct {
	id           string
	cluster      uint64
	began, until time.Time
	superseded   bool
}

// encryptedCopy is a full copy, with the keys that decrypt it.
type encryptedCopy struct {
	at   time.Time
	keys []string
}

type namedBackup struct {
	owner string
	at    time.Time
	keys  []string
}

func (w *world) storageAt(p place) *storage {
	if w.stores[p] == nil {
		w.stores[p] = &storage{named: map[string]namedBackup{}}
	}
	return w.stores[p]
}

// storageOf is the storage that the Pod's arguments name.
func (w *world) storageOf(pod *corev1.Pod) *storage {
	var d v1alpha1.ArchiveDestination
	w.must(json.Unmarshal([]byte(argumentsOf(pod)["--destination"]), &d))
	return w.storageAt(placeOf(d))
}

// argumentsOf has the command and the flags of the Pod's program.
func argumentsOf(pod *corev1.Pod) map[string]string {
	all := map[string]string{}
	for _, argument := range pod.Spec.Containers[0].Command {
		name, value, hasValue := strings.Cut(argument, "=")
		if all[name] = value; !hasValue {
			all[name] = "true"
		}
	}
	return all
}

func (s *storage) clone() *storage {
	c := &storage{copies: slices.Clone(s.copies), proofs: slices.Clone(s.proofs), named: maps.Clone(s.named)}
	for _, l := range s.lineages {
		c.lineages = append(c.lineages, new(*l))
	}
	return c
}

// lineagesOf returns what a restore of the cluster's newest state could choose.
func (s *storage) lineagesOf(cluster uint64) []*lineage {
	return slices.DeleteFunc(slices.Clone(s.lineages), func(l *lineage) bool { return l.cluster != cluster || l.superseded })
}

// openLineage continues the cluster's last lineage, or begins one. Programs that start in the same round list the
// storage before the other has written to it.
func (w *world) openLineage(s *storage) *lineage {
	for _, l := range slices.Backward(s.lineagesOf(w.clusterID)) {
		if l.began.Before(w.now) {
			return l
		}
	}
	l := &lineage{id: fmt.Sprint("lineage-", w.now.Unix(), "-", len(s.lineages)), cluster: w.clusterID, began: w.now}
	s.lineages = append(s.lineages, l)
	return l
}

// rivalsOf returns the other lineages of the same cluster, after it has recorded which of them are superseded.
func (s *storage) rivalsOf(own *lineage, supersedes string) (rivals []report.Rival) {
	for _, l := range s.lineagesOf(own.cluster) {
		l.superseded = l != own && slices.Contains(strings.Split(supersedes, ","), l.id)
		if l != own && !l.superseded {
			rivals = append(rivals, report.Rival{Lineage: l.id, Time: l.until})
		}
	}
	return rivals
}

// locked is the time range of the copies that the keys do not decrypt.
func (s *storage) locked(keys []string) (h *report.Hole) {
	for i, c := range s.copies {
		if len(c.keys) > 0 && !sets.New(c.keys...).HasAny(keys...) {
			h = &report.Hole{From: s.copies[0].at, To: c.at, First: 1, Last: 7, Open: i == len(s.copies)-1}
		}
	}
	return h
}

// release is the retention of named backups, as archive.ReleaseNamedBackups has it.
func (w *world) release(s *storage, arguments map[string]string) {
	listed := w.now
	if text, given := arguments["--kept-at"]; given {
		w.must(listed.UnmarshalText([]byte(text)))
	}
	maps.DeleteFunc(s.named, func(id string, b namedBackup) bool {
		unlisted := b.owner == arguments["--owner"] && !strings.Contains(arguments["--kept"], id)
		return unlisted && b.at.Before(listed) && w.now.Sub(b.at) >= 24*time.Hour
	})
}

// check is archive.CheckNamedBackups.
func (w *world) check(s *storage, arguments map[string]string) report.Checked {
	if arguments["--kept"] == "" {
		return report.Checked{}
	}
	found, keys := &report.NamedBackups{Missing: new(big.Int), Locked: new(big.Int)}, w.keyIDs(arguments["--identity"] != "")
	for i, id := range strings.Split(arguments["--kept"], ",") {
		switch b, stored := s.named[id]; {
		case !stored:
			found.Missing.SetBit(found.Missing, i, 1)
		case len(b.keys) > 0 && !sets.New(b.keys...).HasAny(w.withRetiredKeys(keys)...):
			found.Locked.SetBit(found.Locked, i, 1)
		}
	}
	return report.Checked{NamedBackups: found}
}
