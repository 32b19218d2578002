package main

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
)

// Open unpacks an archive into an empty directory, and returns its image with the tag that Join gave it. The image
// can be read as long as the directory exists.
func Open(file, dir string) (name.Tag, v1.ImageIndex, error) {
	if err := unpack(file, dir); err != nil {
		return name.Tag{}, nil, fmt.Errorf("open %s: %w", file, err)
	}
	tag, image, err := tagged(dir)
	if err != nil {
		return name.Tag{}, nil, fmt.Errorf("open %s: %w", file, err)
	}
	return tag, image, nil
}

func tagged(dir string) (name.Tag, v1.ImageIndex, error) {
	top, err := layout.ImageIndexFromPath(dir)
	if err != nil {
		return name.Tag{}, nil, err
	}
	manifest, err := top.IndexManifest()
	if err != nil {
		return name.Tag{}, nil, err
	}
	for _, image := range manifest.Manifests {
		if image.Annotations[tagAnnotation] == "" {
			continue
		}
		tag, err := name.NewTag(image.Annotations[nameAnnotation])
		if err != nil {
			return name.Tag{}, nil, err
		}
		index, err := top.ImageIndex(image.Digest)
		return tag, index, err
	}
	return name.Tag{}, nil, errors.New("no image in it has a tag: write it with \"release join\"")
}

func unpack(file, dir string) (err error) {
	source, err := os.Open(file)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	for archive := tar.NewReader(source); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := extract(root, header.Name, archive); err != nil {
			return err
		}
	}
}

func extract(root *os.Root, file string, content io.Reader) error {
	if err := root.MkdirAll(path.Dir(file), 0o755); err != nil {
		return err
	}
	target, err := root.Create(file)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, content)
	return errors.Join(err, target.Close())
}
