package main

import (
	"encoding/json"
	"errors"
	"flag"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
)

// place is the location of an archive, which every command requires.
type place struct {
	destination v1alpha1.ArchiveDestination
	folder      string
	identity    string
	credentials string
}

func (p *place) flags(fs *flag.FlagSet) {
	fs.Func("destination", "spec.destination of the EtcdArchive, as JSON", func(s string) error {
		d := json.NewDecoder(strings.NewReader(s))
		d.DisallowUnknownFields()
		return d.Decode(&p.destination)
	})
	fs.StringVar(&p.folder, "folder", "", "folder of the archive below the prefix: NAMESPACE/NAME of its EtcdArchive")
	fs.StringVar(&p.identity, "identity", "", "file with the age identity of an encrypted archive")
	fs.StringVar(&p.credentials, "credentials", "", "directory with the keys of credentialsSecret, one per file "+
		"(default: read them from environment variables)")
}

// volumePath is where the PVC of a destination is mounted.
const volumePath = "/archive"

// open is the archive.
func (p *place) open() (store.Store, error) {
	if p.folder == "" {
		return nil, errors.New("--folder is missing: specify NAMESPACE/NAME of the EtcdArchive")
	}
	whole, prefix, err := p.whole()
	if err != nil {
		return nil, err
	}
	var places []store.Store
	for _, name := range spellings(prefix, p.folder) {
		places = append(places, store.Within(store.Destination(whole), name))
	}
	storage := store.Places(places[0], places[1:]...)
	if p.identity == "" {
		return unencrypted{storage}, nil
	}
	return encrypt(storage, p.identity)
}

// storage holds a snapshot that another tool uploaded.
func (p *place) storage() (store.Store, error) {
	whole, prefix, err := p.whole()
	return files{whole, prefix}, err
}

// whole returns the bucket, container or volume, and the prefix of Quorate's data in it.
func (p *place) whole() (storage store.Store, prefix string, err error) {
	secret := keys(p.credentials)
	switch d := p.destination; {
	case d.S3 != nil:
		prefix = ptr.Deref(d.S3.Prefix, "")
		storage, err = openS3(*d.S3, secret)
	case d.GCS != nil:
		prefix = ptr.Deref(d.GCS.Prefix, "")
		storage, err = openGCS(*d.GCS)
	case d.Azure != nil:
		prefix = ptr.Deref(d.Azure.Prefix, "")
		storage, err = openAzure(*d.Azure, secret)
	case d.Volume != nil:
		storage, err = store.NewDirectory(volumePath)
	default:
		err = errors.New("--destination is missing: specify spec.destination of the EtcdArchive, as JSON")
	}
	return storage, prefix, err
}

// spellings are the names that a folder below a prefix can have. The first has single slashes, however the prefix is
// written. Earlier releases used the prefix as is: etcd/ led to etcd//shop/demo, which is still read and continued.
func spellings(prefix, folder string) []string {
	tidy := single(prefix)
	names := []string{single(tidy + "/" + folder)}
	for _, name := range []string{tidy + "//" + folder, strings.Trim(prefix+"/"+folder, "/")} {
		if tidy != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// single returns a path with one slash between its elements, and no leading or trailing slash.
func single(path string) string {
	return strings.Join(strings.FieldsFunc(path, func(r rune) bool { return r == '/' }), "/")
}
