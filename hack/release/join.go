package main

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// By these annotations tools find an image in an archive: those of OCI by its tag, containerd by its whole name.
const (
	tagAnnotation  = "org.opencontainers.image.ref.name"
	nameAnnotation = "io.containerd.image.name"
)

// Join writes an OCI archive whose index lists the image of each tarball, and returns the digest of that index. The
// same input gives the same bytes.
func Join(reference string, tarballs []string, file string) (digest string, err error) {
	tag, err := name.NewTag(reference)
	if err != nil {
		return "", fmt.Errorf("archive image %q: %w", reference, err)
	}
	dir, err := os.MkdirTemp("", "quorate-image-")
	if err != nil {
		return "", fmt.Errorf("archive image %s: %w", reference, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	hash, err := write(tag, tarballs, dir)
	if err != nil {
		return "", fmt.Errorf("archive image %s: %w", reference, err)
	}
	if err := pack(dir, file); err != nil {
		return "", fmt.Errorf("archive image %s: %w", reference, err)
	}
	return hash.String(), nil
}

// index lists images, with the fields in the order of OCI's own types. Tools that copy an index may write it anew, in
// that order: its digest stays the same only if it had it before.
type index struct {
	SchemaVersion int             `json:"schemaVersion"`
	MediaType     types.MediaType `json:"mediaType"`
	Manifests     []indexEntry    `json:"manifests"`
}

type indexEntry struct {
	MediaType types.MediaType `json:"mediaType"`
	Digest    string          `json:"digest"`
	Size      int64           `json:"size"`
	Platform  platform        `json:"platform"`
}

type platform struct {
	Architecture string `json:"architecture"`
	OS           string `json:"os"`
}

// write fills a directory in OCI's image layout. The index stands there under two names, because a node finds an image
// that is asked for by tag and digest only under the name with the digest.
func write(tag name.Tag, tarballs []string, dir string) (v1.Hash, error) {
	path, err := layout.Write(dir, empty.Index)
	if err != nil {
		return v1.Hash{}, err
	}
	all := index{SchemaVersion: 2, MediaType: types.OCIImageIndex}
	for _, file := range tarballs {
		image, err := writeImage(path, file)
		if err != nil {
			return v1.Hash{}, fmt.Errorf("%s: %w", file, err)
		}
		all.Manifests = append(all.Manifests, image)
	}
	content, err := json.Marshal(all)
	if err != nil {
		return v1.Hash{}, err
	}
	digest, size, err := v1.SHA256(bytes.NewReader(content))
	if err != nil {
		return v1.Hash{}, err
	}
	if err := path.WriteBlob(digest, io.NopCloser(bytes.NewReader(content))); err != nil {
		return v1.Hash{}, err
	}
	for _, names := range []map[string]string{
		{tagAnnotation: tag.TagStr(), nameAnnotation: tag.Name()},
		{nameAnnotation: tag.Context().Digest(digest.String()).Name()},
	} {
		err := path.AppendDescriptor(v1.Descriptor{
			MediaType: types.OCIImageIndex, Digest: digest, Size: size, Annotations: names,
		})
		if err != nil {
			return v1.Hash{}, err
		}
	}
	return digest, nil
}

func writeImage(path layout.Path, file string) (indexEntry, error) {
	image, err := compressed(file)
	if err != nil {
		return indexEntry{}, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return indexEntry{}, err
	}
	descriptor, err := partial.Descriptor(image)
	if err != nil {
		return indexEntry{}, err
	}
	return indexEntry{
		MediaType: descriptor.MediaType, Digest: descriptor.Digest.String(), Size: descriptor.Size,
		Platform: platform{Architecture: config.Architecture, OS: config.OS},
	}, path.WriteImage(image)
}

// compressed is the image of a tarball in OCI's format, with compressed layers: registries keep them as they are.
func compressed(file string) (v1.Image, error) {
	packed, err := tarball.ImageFromPath(file, nil)
	if err != nil {
		return nil, err
	}
	config, err := packed.ConfigFile()
	if err != nil {
		return nil, err
	}
	layers, err := packed.Layers()
	if err != nil {
		return nil, err
	}
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	for i, packed := range layers {
		layer, err := tarball.LayerFromOpener(packed.Uncompressed, tarball.WithMediaType(types.OCILayer))
		if err != nil {
			return nil, err
		}
		image, err = mutate.Append(image, mutate.Addendum{Layer: layer, History: config.History[i]})
		if err != nil {
			return nil, err
		}
	}
	return mutate.ConfigFile(image, config)
}

// pack writes a directory as a tarball.
func pack(dir, file string) (err error) {
	target, err := os.Create(file)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	archive := tar.NewWriter(target)
	err = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return add(archive, dir, path)
	})
	return errors.Join(err, archive.Close())
}

func add(archive *tar.Writer, dir, path string) error {
	inside, err := filepath.Rel(dir, path)
	if err != nil {
		return err
	}
	source, err := os.Open(path)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	info, err := source.Stat()
	if err != nil {
		return err
	}
	err = archive.WriteHeader(&tar.Header{
		Typeflag: tar.TypeReg, Name: filepath.ToSlash(inside), Size: info.Size(), Mode: 0o644, ModTime: time.Unix(0, 0),
	})
	if err != nil {
		return err
	}
	_, err = io.Copy(archive, source)
	return err
}
