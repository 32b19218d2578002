package objects

import (
	"bytes"
	"slices"
	"strings"
)

// offered is how many deletions are worth listing. More deletions of single objects are routine.
const offered = 3

// churn are the resources that controllers delete all the time.
var churn = []string{
	pods, "events", "leases", "masterleases", "peerserverleases", "endpoints", "endpointslices", "ipaddresses",
	"replicasets", "controllerrevisions", "jobs", "certificatesigningrequests", "volumeattachments",
}

// Deletion is an object, and the revision that removed its key.
type Deletion struct {
	Name     Name
	Revision int64
}

// Deletions notices the keys of a kube-apiserver in a history, and which deletions may be accidents.
type Deletions struct {
	// Prefix is the kube-apiserver's key prefix, or empty if no key looked like a Kubernetes object.
	Prefix             string
	namespaces, others []Deletion
}

// Add takes the next write. The beginning of its value is enough.
func (d *Deletions) Add(revision int64, key, value []byte, deleted bool) {
	if d.Prefix == "" {
		d.Prefix = prefixOf(string(key), value)
	}
	if d.Prefix == "" || !deleted {
		return
	}
	name, valid := nameOf(d.Prefix, key)
	if !valid || slices.Contains(churn, name.Resource) {
		return
	}
	list := &d.others
	if name.Resource == namespaces {
		list = &d.namespaces
	}
	earlier := slices.DeleteFunc(*list, func(other Deletion) bool { return other.Name == name })
	*list = append(earlier[max(0, len(earlier)-offered):], Deletion{Name: name, Revision: revision})
}

// prefixOf recognizes another --etcd-prefix than the default by the value. Hosted control planes use /NAME/.
func prefixOf(key string, value []byte) string {
	switch {
	case strings.HasPrefix(key, DefaultPrefix):
		return DefaultPrefix
	case len(key) == 0 || !bytes.HasPrefix(value, protobufMagic) && !bytes.HasPrefix(value, encryptedMagic):
		return ""
	}
	_, rest, _ := strings.Cut(key[1:], "/")
	return key[:len(key)-len(strings.TrimPrefix(rest, DefaultPrefix[1:]))]
}

// Suspects returns the last deleted namespaces, or else the deleted objects if they are few.
func (d *Deletions) Suspects() []Deletion {
	if len(d.namespaces) > 0 || len(d.others) > offered {
		return d.namespaces[max(0, len(d.namespaces)-offered):]
	}
	return d.others
}
