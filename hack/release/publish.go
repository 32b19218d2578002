package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/partial"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// Release is what one version consists of in a registry.
type Release struct {
	// Image is an archive of "release join"; it knows its own name.
	Image string
	// Materials is a bill of materials in CycloneDX's format. It is optional.
	Materials string
	// Packaged are the files of the charts, and Charts is the address below which they go.
	Packaged []string
	Charts   string
}

// piece is what a registry keeps under one tag.
type piece struct {
	tag    name.Tag
	digest v1.Hash
	push   func(name.Reference, ...remote.Option) error
	// login says how to pull it from a private repository.
	login string
}

func (p piece) reference() string { return p.tag.Name() + "@" + p.digest.String() }

// Publish pushes what the registry lacks, and returns image and charts by tag and digest. It changes nothing if one of
// the tags has other content. The login is that of Docker, Podman or skopeo.
func (r Release) Publish(ctx context.Context, say func(format string, args ...any)) ([]string, error) {
	dir, err := os.MkdirTemp("", "quorate-publish-")
	if err != nil {
		return nil, fmt.Errorf("publish: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	tag, index, err := Open(r.Image, dir)
	if err != nil {
		return nil, err
	}
	pieces, err := r.pieces(tag, index)
	if err != nil {
		return nil, err
	}
	options := []remote.Option{remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)}
	if err := push(ctx, pieces, options, say); err != nil {
		return nil, err
	}
	if err := r.attach(tag.Context(), index, options, say); err != nil {
		return nil, err
	}
	warnIfPrivate(ctx, pieces, say)
	var references []string
	for _, p := range pieces {
		references = append(references, p.reference())
	}
	return references, nil
}

// push uploads the missing pieces, once it is clear that none will be rejected.
func push(ctx context.Context, pieces []piece, options []remote.Option, say func(format string, args ...any)) error {
	var addresses []string
	for _, p := range pieces {
		addresses = append(addresses, p.tag.Context().Name())
	}
	repositories, err := parseRepositories(addresses...)
	if err != nil {
		return err
	}
	if err := checkPush(ctx, repositories); err != nil {
		return err
	}
	missing, err := lacking(pieces, options)
	if err != nil {
		return err
	}
	for i, p := range pieces {
		if !missing[i] {
			say("%s is there already", p.reference())
			continue
		}
		if err := p.push(p.tag, options...); err != nil {
			return advised(fmt.Errorf("push %s: %w", p.tag, err), repositories)
		}
		say("pushed %s", p.reference())
	}
	return nil
}

// pieces are the image and the charts, in this order, so that no chart is published before its image.
func (r Release) pieces(tag name.Tag, index v1.ImageIndex) ([]piece, error) {
	image, err := index.Digest()
	if err != nil {
		return nil, err
	}
	pushIndex := func(to name.Reference, options ...remote.Option) error {
		return remote.WriteIndex(to, index, options...)
	}
	pieces := []piece{
		{tag, image, pushIndex, "set imagePullSecrets in the chart and spec.image.pullSecrets in each EtcdCluster"},
	}
	for _, file := range r.Packaged {
		chartTag, chart, err := readChart(file, r.Charts)
		if err != nil {
			return nil, err
		}
		digest, err := chart.Digest()
		if err != nil {
			return nil, err
		}
		if err := sameRegistry(tag.Registry, chartTag.Registry); err != nil {
			return nil, err
		}
		pieces = append(pieces, piece{chartTag, digest, chart.push, "run \"helm registry login\" before you install it"})
	}
	return pieces, nil
}

// lacking says which pieces the registry does not have, and refuses those whose tag has other content.
func lacking(pieces []piece, options []remote.Option) ([]bool, error) {
	missing := make([]bool, len(pieces))
	var refused error
	for i, p := range pieces {
		switch there, err := remote.Get(p.tag, options...); {
		case answered(err, http.StatusNotFound), answered(err, http.StatusForbidden) && !listed(p.tag, options):
			missing[i] = true
		case err != nil:
			return nil, fmt.Errorf("look for %s: %w", p.tag, err)
		case there.Digest != p.digest:
			refused = errors.Join(refused, fmt.Errorf("%s exists with other content, %s instead of %s. "+
				"Commit your changes and leave VERSION unset, or choose a new one", p.tag, there.Digest, p.digest))
		}
	}
	return missing, refused
}

// listed reports whether the repository may have the tag. Artifactory can answer 403 instead of 404 for a
// missing one (RTFACT-13797), so crane treats both alike. The list keeps that from overwriting an unreadable version.
func listed(tag name.Tag, options []remote.Option) bool {
	tags, err := remote.List(tag.Context(), options...)
	if err != nil {
		return !answered(err, http.StatusNotFound, http.StatusForbidden)
	}
	return slices.Contains(tags, tag.TagStr())
}

// attach adds the bill of materials to the image. Not every registry takes it, and the release is complete without it.
func (r Release) attach(
	to name.Repository, index v1.ImageIndex, options []remote.Option, say func(format string, args ...any),
) error {
	if r.Materials == "" {
		return nil
	}
	content, err := os.ReadFile(r.Materials)
	if err != nil {
		return fmt.Errorf("attach the bill of materials: %w", err)
	}
	image, err := partial.Descriptor(index)
	if err != nil {
		return fmt.Errorf("attach the bill of materials: %w", err)
	}
	bill, err := materials(content, *image)
	if err != nil {
		return fmt.Errorf("attach the bill of materials: %w", err)
	}
	digest, err := bill.Digest()
	if err != nil {
		return fmt.Errorf("attach the bill of materials: %w", err)
	}
	err = bill.push(to.Digest(digest.String()), options...)
	if answer, is := errors.AsType[*transport.Error](err); is && answer.StatusCode < http.StatusInternalServerError {
		say("the registry takes no bill of materials (%s): publish %s next to it",
			http.StatusText(answer.StatusCode), r.Materials)
		return nil
	}
	if err != nil {
		return fmt.Errorf("attach the bill of materials: %w", err)
	}
	say("attached the bill of materials to %s@%s", to, image.Digest)
	return nil
}
