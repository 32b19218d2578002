package main

import (
	"encoding/json"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// artifact is a file that a registry keeps like an image.
type artifact struct {
	manifest v1.Manifest
	blobs    []v1.Layer
}

// newArtifact has one file, and a configuration that says what the file is.
func newArtifact(config, file v1.Layer) (artifact, error) {
	made := artifact{
		manifest: v1.Manifest{SchemaVersion: 2, MediaType: types.OCIManifestSchema1},
		blobs:    []v1.Layer{config, file},
	}
	about, err := partial.Descriptor(config)
	if err != nil {
		return artifact{}, err
	}
	content, err := partial.Descriptor(file)
	if err != nil {
		return artifact{}, err
	}
	made.manifest.Config, made.manifest.Layers = *about, []v1.Descriptor{*content}
	return made, nil
}

// MediaType is that of an image's manifest: every registry takes it.
//
//nolint:unparam // go-containerregistry's interface has the error
func (a artifact) MediaType() (types.MediaType, error) { return a.manifest.MediaType, nil }

// RawManifest is the same for the same file.
func (a artifact) RawManifest() ([]byte, error) { return json.Marshal(a.manifest) }

// Digest is that of the manifest.
func (a artifact) Digest() (v1.Hash, error) { return partial.Digest(a) }

// push writes the file before the manifest that names it.
func (a artifact) push(to name.Reference, options ...remote.Option) error {
	for _, blob := range a.blobs {
		if err := remote.WriteLayer(to.Context(), blob, options...); err != nil {
			return err
		}
	}
	return remote.Put(to, a, options...)
}

const (
	billOfMaterials types.MediaType = "application/vnd.cyclonedx+json"
	nothing         types.MediaType = "application/vnd.oci.empty.v1+json"
)

// materials is a bill of materials that belongs to an image. Scanners find it by the digest of the image.
func materials(content []byte, image v1.Descriptor) (artifact, error) {
	made, err := newArtifact(static.NewLayer([]byte("{}"), nothing), static.NewLayer(content, billOfMaterials))
	if err != nil {
		return artifact{}, err
	}
	made.manifest.ArtifactType, made.manifest.Subject = string(billOfMaterials), &image
	return made, nil
}
