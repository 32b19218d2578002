package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

// Check verifies that the image and the charts can be pushed to these repositories, before anything is compiled.
func Check(ctx context.Context, addresses ...string) error {
	repositories, err := parseRepositories(addresses...)
	if err != nil {
		return err
	}
	return checkPush(ctx, repositories)
}

// parseRepositories rejects what no registry needs to be asked about. It returns each repository once.
func parseRepositories(addresses ...string) ([]name.Repository, error) {
	var repositories []name.Repository
	for _, address := range addresses {
		if err := requireHost(address); err != nil {
			return nil, err
		}
		repository, err := name.NewRepository(address)
		if err != nil {
			return nil, err
		}
		// Docker Hub answers any other path with 401, as if the login were wrong.
		if dockerHub(repository.Registry) && strings.Count(address, "/") != 2 {
			return nil, fmt.Errorf("%s: Docker Hub only has repositories of the form docker.io/NAMESPACE/NAME. Set "+
				"REGISTRY=docker.io/NAMESPACE, and leave CHARTS unset or set it to another namespace", address)
		}
		repositories = append(repositories, repository)
		if err := sameRegistry(repositories[0].Registry, repository.Registry); err != nil {
			return nil, err
		}
	}
	return slices.Compact(repositories), nil
}

// requireHost rejects an address without a host, which would mean Docker Hub. A host has a dot or a colon.
func requireHost(address string) error {
	if host, _, _ := strings.Cut(address, "/"); !strings.ContainsAny(host, ".:") || strings.Contains(address, "://") {
		return fmt.Errorf("%q names no registry: begin with its host, as in registry.example/charts", address)
	}
	return nil
}

func sameRegistry(image, chart name.Registry) error {
	if image != chart {
		return fmt.Errorf("the image is for %s and the chart for %s: make the release for one registry", image, chart)
	}
	return nil
}

func dockerHub(registry name.Registry) bool {
	return registry.Name() == name.DefaultRegistry || registry.Name() == "registry-1.docker.io"
}

// checkPush starts and cancels an upload to each repository. It must precede any lookup: Quay answers 401 for a
// repository that does not exist (helm/helm#30987), and creates it when it issues a token for pushing (quay,
// endpoints/v2/v2auth.py).
func checkPush(ctx context.Context, repositories []name.Repository) error {
	for _, repository := range repositories {
		err := remote.CheckPushPermission(repository.Tag(name.DefaultTag), authn.DefaultKeychain, cancelable(
			func(r *http.Request) (*http.Response, error) {
				return remote.DefaultTransport.RoundTrip(r.WithContext(ctx))
			}))
		if err != nil {
			return advised(fmt.Errorf("cannot push to %s: %w", repository, err), repositories)
		}
	}
	return nil
}

// cancelable is a transport that gives its requests a context, which CheckPushPermission does not take.
type cancelable func(*http.Request) (*http.Response, error)

// RoundTrip implements http.RoundTripper.
func (c cancelable) RoundTrip(r *http.Request) (*http.Response, error) { return c(r) }

// advised adds what to do about a rejected push.
func advised(err error, repositories []name.Repository) error {
	var names []string
	for _, repository := range repositories {
		names = append(names, repository.RepositoryStr())
	}
	all, registry := strings.Join(names, " and "), repositories[0].RegistryStr()
	switch {
	case denied(err):
		return fmt.Errorf("%w\nRun \"docker login %s\" with an account that may push to %s. If it may not create "+
			"repositories, create them first", err, registry, all)
	// ECR may also just close the connection (aws/containers-roadmap#1970).
	case answered(err, http.StatusNotFound), errors.Is(err, io.EOF):
		return fmt.Errorf("%w\nSome registries, such as ECR, do not create repositories on push: create %s first", err, all)
	default:
		return err
	}
}

// answered reports whether the registry responded with one of these status codes.
func answered(err error, codes ...int) bool {
	answer, is := errors.AsType[*transport.Error](err)
	return is && slices.Contains(codes, answer.StatusCode)
}

func denied(err error) bool { return answered(err, http.StatusUnauthorized, http.StatusForbidden) }

// warnIfPrivate reports what cannot be pulled anonymously. New repositories on ghcr.io and Quay are private.
func warnIfPrivate(ctx context.Context, pieces []piece, say func(format string, args ...any)) {
	for _, p := range pieces {
		if _, err := remote.Head(p.tag, remote.WithContext(ctx)); denied(err) {
			say("%s is private: make its repository public, or %s", p.tag, p.login)
		}
	}
}
