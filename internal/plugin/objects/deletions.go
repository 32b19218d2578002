package objects

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/archive/query"
)

// churn are the resources that controllers delete all the time.
var churn = []string{
	pods, "events", "leases", "masterleases", "peerserverleases", "endpoints", "endpointslices", "ipaddresses",
	"replicasets", "controllerrevisions", "jobs", "certificatesigningrequests", "volumeattachments",
}

// moment is a revision, and its time if that is known.
type moment struct {
	revision int64
	at       time.Time
}

// deletion is what a history says about the last life of an object. What it does not say is zero.
type deletion struct {
	name    Name
	created int64
	// began is the write that marked it for deletion, or else the same as ended, which removed its key.
	began, ended moment
	// back is the revision that has created it again.
	back int64
}

// Deletions notices the keys of a kube-apiserver in a history, and which deletions may be accidents.
type Deletions struct {
	// Prefix is the kube-apiserver's key prefix, or empty if no key looked like a Kubernetes object.
	Prefix        string
	living, ended map[Name]deletion
	// encrypted has the last write of each Helm release whose records cannot be read.
	encrypted map[Name]deletion
	// uninstalled has the releases whose last record was kept after an uninstall.
	uninstalled map[Name]moment
}

// Add takes the next change. The beginnings of its values are enough.
func (d *Deletions) Add(c query.Change) {
	if d.living == nil {
		d.living, d.ended, d.encrypted = map[Name]deletion{}, map[Name]deletion{}, map[Name]deletion{}
		d.uninstalled = map[Name]moment{}
	}
	for _, e := range c.Events {
		if d.Prefix == "" {
			d.Prefix = prefixOf(string(e.Key), e.Value)
		}
		if d.Prefix == "" {
			continue
		}
		if name, valid := nameOf(d.Prefix, e.Key); valid && !slices.Contains(churn, name.Resource) {
			d.add(name, e, moment{c.Revision, c.Time})
		}
	}
}

func (d *Deletions) add(name Name, e query.Event, now moment) {
	life := d.living[name]
	life.name = name
	release, isRecord := helmRelease(name)
	if e.Action != query.Updated {
		delete(d.uninstalled, release)
	}
	switch {
	case e.Action == query.Deleted:
		life.began, life.ended = cmp.Or(life.began, d.encryptedUninstall(name, now), now), now
		d.ended[name] = life
		delete(d.living, name)
	case e.Action == query.Created:
		d.living[name] = deletion{name: name, created: now.revision}
		delete(d.encrypted, release)
		if former, found := d.ended[name]; found {
			former.back = now.revision
			d.ended[name] = former
		}
	case isRecord && bytes.HasPrefix(e.Value, encryptedMagic):
		d.encrypted[release] = deletion{name: name, began: now}
	case startsTerminating(e.Value), isRecord && bytes.Contains(e.Value, uninstallingLabel):
		life.began = cmp.Or(life.began, now)
		d.living[name] = life
		if isRecord {
			d.uninstalled[release] = now
		}
	}
}

// uninstallingLabel is status=uninstalling in protobuf. Helm sets it on the release's last record, deletes the objects,
// and then deletes all records (pkg/action/uninstall.go). A record that comes back with it blocks upgrades.
var uninstallingLabel = []byte("status\x12\x0cuninstalling")

// helmRelease returns the release of which an object is a record.
func helmRelease(record Name) (release Name, isRecord bool) {
	name, isRecord := strings.CutPrefix(record.Name, "sh.helm.release.v1.")
	if end := strings.LastIndex(name, ".v"); isRecord && end > 0 {
		return Name{Namespace: record.Namespace, Name: name[:end]}, true
	}
	return Name{}, false
}

// encryptedUninstall takes the last update of an encrypted record for the beginning of an uninstall, unless that was
// long ago or the record is deleted with its namespace.
func (d *Deletions) encryptedUninstall(record Name, now moment) moment {
	release, _ := helmRelease(record)
	last := d.encrypted[release]
	if last.name == record && now.follows(last.began) && d.living[record.home()].began.revision == 0 {
		return last.began
	}
	return moment{}
}

// missing returns the deletions that are not undone, in the order in which they began.
func (d *Deletions) missing() (all []deletion) {
	reclaimed := false
	for name, one := range d.ended {
		if one.back == 0 || name.IsContainer() { // a namespace may be back without its contents
			all = append(all, one)
		}
		reclaimed = reclaimed || name.Resource == pvcs
	}
	slices.SortFunc(all, byBeginning)
	// Kubernetes deletes these as a consequence: a volume with its data, and the APIService of a definition's group.
	groups := map[string]bool{}
	for _, one := range all {
		if one.name.Resource == definitions {
			groups[one.name.group()] = true
		}
	}
	return slices.DeleteFunc(all, func(one deletion) bool {
		return (reclaimed && one.name.Resource == volumes) || (one.name.Resource == apiServices && groups[one.name.group()])
	})
}

func byBeginning(a, b deletion) int {
	return cmp.Or(cmp.Compare(a.began.revision, b.began.revision), cmp.Compare(a.name.String(), b.name.String()))
}

// prefixOf recognizes another --etcd-prefix than the default by the value. Hosted control planes use /NAME/.
func prefixOf(key string, value []byte) string {
	switch {
	case strings.HasPrefix(key, DefaultPrefix):
		return DefaultPrefix
	case len(key) == 0 || (!bytes.HasPrefix(value, protobufMagic) && !bytes.HasPrefix(value, encryptedMagic)):
		return ""
	}
	_, rest, _ := strings.Cut(key[1:], "/")
	return key[:len(key)-len(strings.TrimPrefix(rest, DefaultPrefix[1:]))]
}
