// Package driver opens the destination of an archive as a store: S3, Google Cloud Storage, Azure Blob Storage or a
// volume, with or without encryption. Only quorate-archive can import it, so the operator links no cloud SDK.
package driver

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/archive/store"
)

// Place is the location of an archive.
type Place struct {
	Destination v1alpha1.ArchiveDestination
	// Folder is below the destination's prefix: NAMESPACE/NAME of the EtcdArchive.
	Folder string
	// Identity is the file with the age identity, and Credentials the directory with the keys. Both may be empty.
	Identity, Credentials string
}

// volumePath is where the PVC of a destination is mounted.
const volumePath = "/archive"

// Open returns the archive.
func (p *Place) Open() (store.Store, error) {
	if p.Folder == "" {
		return nil, errors.New("--folder is missing: specify NAMESPACE/NAME of the EtcdArchive")
	}
	whole, prefix, err := p.whole()
	if err != nil {
		return nil, err
	}
	var places []store.Store
	for _, name := range spellings(prefix, p.Folder) {
		places = append(places, store.Within(store.Destination(p.withKeyNames(whole)), name))
	}
	storage := store.Places(places[0], places[1:]...)
	if p.Identity == "" {
		return Unencrypted{storage}, nil
	}
	return Encrypt(storage, p.Identity)
}

// Directory returns the path of the archive's folder on its PVC; "" for object storage.
func (p *Place) Directory() string {
	if p.Destination.Volume == nil {
		return ""
	}
	return filepath.Join(volumePath, p.Folder)
}

// OpenFiles returns the whole destination, which may hold a snapshot that another tool uploaded.
func (p *Place) OpenFiles() (store.Store, error) {
	whole, prefix, err := p.whole()
	return files{p.withKeyNames(whole), prefix}, err
}

// whole returns the bucket, container or volume, and the prefix of Quorate's data in it.
func (p *Place) whole() (storage store.Store, prefix string, err error) {
	secret := keys(p.Credentials)
	switch d := p.Destination; {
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
	return redacting{storage, secret}, prefix, err
}

// spellings are the names that a folder below a prefix can have. The first has single slashes, however the prefix is
// written. Format 2 used the prefix as is: etcd/ led to etcd//shop/demo, which is still read and continued.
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
