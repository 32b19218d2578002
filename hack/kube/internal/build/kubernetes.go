package build

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
)

// Source is a value of BINARIES. The empty one leaves the choice to the Builder.
type Source string

const (
	// Compiled builds everything from its Go modules.
	Compiled Source = "source"
	// Conda takes Kubernetes from conda-forge and compiles the rest.
	Conda Source = "conda"
	// Official downloads the releases of Kubernetes, etcd and CoreDNS.
	Official Source = "official"
)

// kubernetesRelease has the patch releases of a minor version that a module below hack/tools pins and that conda-forge
// packages. One of them may be empty.
type kubernetesRelease struct{ minor, compiled, conda string }

// kubernetesReleases go from the newest to the oldest supported minor version.
func kubernetesReleases() []kubernetesRelease {
	return []kubernetesRelease{
		{minor: "1.38", compiled: "v1.38.0"},
		{minor: Minor(KubernetesVersion), compiled: KubernetesVersion},
		{minor: "1.34", compiled: "v1.34.4", conda: "v1.34.3"},
		{minor: "1.33", conda: "v1.33.4"},
		{minor: "1.31", conda: "v1.31.4"},
	}
}

// KubernetesMinors are the choices for Builder.Kubernetes, the newest first.
func KubernetesMinors() []string {
	var minors []string
	for _, release := range kubernetesReleases() {
		minors = append(minors, release.minor)
	}
	return minors
}

// Minor is 1.34 for v1.34.3.
func Minor(version string) string {
	return strings.TrimPrefix(version[:max(0, strings.LastIndexByte(version, '.'))], "v")
}

// kubernetesChoice says where Kubernetes comes from. If both versions are set, conda-forge is tried first.
type kubernetesChoice struct {
	conda string
	// otherwise is compiled or, with BINARIES=official, downloaded.
	otherwise string
	// note explains a choice that the user did not make.
	note string
}

// machine is what the choice of a Kubernetes depends on, besides the user's settings.
type machine struct {
	// compiled reports whether the cache holds this version.
	compiled func(version string) bool
	// conda reports whether this version is installed from conda-forge, or micromamba is there to install it.
	conda func(version string) bool
}

func (b *Builder) machine() machine {
	return machine{
		compiled: func(version string) bool {
			key, err := kubernetes(version).cacheKey(b.Hack, b.goVersion, runtime.GOARCH)
			return err == nil && b.has(key)
		},
		conda: func(version string) bool { return b.has(condaKey(version)) || haveMicromamba() },
	}
}

func (b *Builder) chooseKubernetes(m machine) (kubernetesChoice, error) {
	release, err := b.wantedRelease()
	switch {
	case err != nil:
		return kubernetesChoice{}, err
	case b.Source == Official:
		return kubernetesChoice{otherwise: cmp.Or(release.compiled, release.conda)}, nil
	case b.Source == Compiled && release.compiled == "":
		return kubernetesChoice{}, fmt.Errorf("no module in hack/tools compiles Kubernetes %s: "+
			"use BINARIES=conda or BINARIES=official", release.minor)
	case b.Source == Conda && release.conda == "":
		return kubernetesChoice{}, fmt.Errorf("no conda-forge package is pinned for Kubernetes %s: "+
			"use BINARIES=source or BINARIES=official", release.minor)
	case b.Source == Conda, release.compiled == "":
		return kubernetesChoice{conda: release.conda}, nil
	case b.Source == Compiled, release.conda == "", b.Kubernetes == "" && !b.Quick:
		return kubernetesChoice{otherwise: release.compiled}, nil
	}
	return quickest(release, m), nil
}

// wantedRelease is the release of the requested minor version, or else the default, with the newest that
// conda-forge has as the alternative.
func (b *Builder) wantedRelease() (kubernetesRelease, error) {
	releases := kubernetesReleases()
	if b.Kubernetes == "" {
		wanted := kubernetesRelease{minor: Minor(KubernetesVersion), compiled: KubernetesVersion}
		for _, release := range releases {
			wanted.conda = cmp.Or(wanted.conda, release.conda)
		}
		return wanted, nil
	}
	i := slices.Index(KubernetesMinors(), b.Kubernetes)
	if i < 0 {
		return kubernetesRelease{}, fmt.Errorf("there is no Kubernetes %s here: choose one of %s",
			b.Kubernetes, strings.Join(KubernetesMinors(), ", "))
	}
	return releases[i], nil
}

func quickest(release kubernetesRelease, m machine) kubernetesChoice {
	switch {
	case m.conda(release.conda): // even if the other is compiled, or the cache would decide what is tested
		return kubernetesChoice{conda: release.conda, otherwise: release.compiled}
	case m.compiled(release.compiled):
		return kubernetesChoice{
			otherwise: release.compiled, note: "using Kubernetes " + release.compiled + ", which is already compiled",
		}
	}
	return kubernetesChoice{
		otherwise: release.compiled,
		note: "compiling Kubernetes " + release.compiled + ", which takes minutes, because micromamba is not on the " +
			"PATH to install it from conda-forge",
	}
}

// startKubernetes starts the download, if there is one. The function that it returns waits for the download, compiles
// Kubernetes if that is still needed, and records the result. Both end with the context.
func (b *Builder) startKubernetes(ctx context.Context, work *background) (func(*Artifacts) error, error) {
	if _, err := os.Stat(b.kept.KubernetesDir); err == nil {
		return func(a *Artifacts) error {
			a.KubernetesVersion, a.KubernetesDir = b.kept.KubernetesVersion, b.kept.KubernetesDir
			return nil
		}, nil
	}
	choice, err := b.chooseKubernetes(b.machine())
	if err != nil {
		return nil, err
	}
	if choice.note != "" {
		b.Report.Say("%s", choice.note)
	}
	var dir string
	download := work.start(func() (err error) {
		if choice.conda != "" {
			dir, err = b.installFromConda(ctx, choice)
			return err
		}
		return b.prefetch(ctx, kubernetes(choice.otherwise))
	})
	return func(a *Artifacts) error {
		err := download()
		a.KubernetesVersion, a.KubernetesDir = choice.conda, dir
		if err == nil && dir == "" {
			a.KubernetesVersion = choice.otherwise
			a.KubernetesDir, err = b.compile(ctx, kubernetes(choice.otherwise))
		}
		return err
	}, nil
}

// Keeping returns a Builder for a running cluster, whose Kubernetes must stay the same.
func (b *Builder) Keeping(running Artifacts) *Builder {
	keeping := *b
	keeping.kept, keeping.Kubernetes = running, Minor(running.KubernetesVersion)
	return &keeping
}
