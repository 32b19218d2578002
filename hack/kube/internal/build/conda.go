package build

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/quorate/quorate/hack/kube/internal/command"
	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

// condaTimeout is about the time that compiling takes instead.
const condaTimeout timeout.Seconds = 600

func condaKey(version string) string {
	return strings.Join([]string{"kubernetes", version, "conda", runtime.GOARCH}, "-")
}

func haveMicromamba() bool {
	_, err := exec.LookPath("micromamba")
	return err == nil
}

// installFromConda returns the directory with the programs of Kubernetes. If the installation fails and the choice has
// an alternative, it says so and returns no directory.
func (b *Builder) installFromConda(ctx context.Context, choice kubernetesChoice) (string, error) {
	b.Report.Say("taking Kubernetes %s from conda-forge", choice.conda)
	dir, err := b.cached(condaKey(choice.conda), func(dir string) error {
		return b.Report.Step("install kubernetes "+choice.conda+" with micromamba", func() error {
			return createCondaEnvironment(ctx, choice.conda, dir)
		})
	})
	if err != nil && choice.otherwise != "" && ctx.Err() == nil {
		b.Report.Say("compiling Kubernetes %s instead, which takes minutes, because of this error: %v", choice.otherwise, err)
		return "", nil
	}
	return dir, err
}

// createCondaEnvironment keeps the whole environment, because its programs are linked dynamically and look for
// libraries relative to their own location.
func createCondaEnvironment(ctx context.Context, version, dir string) error {
	if !haveMicromamba() {
		return errors.New("micromamba is not on the PATH: install it, or use BINARIES=official")
	}
	const environment = "environment"
	pin := "==" + strings.TrimPrefix(version, "v")
	err := condaTimeout.Run(func(limit time.Duration) error {
		ctx, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		return command.Run(ctx, "micromamba", "create", "--yes", "--quiet", "--prefix", filepath.Join(dir, environment),
			"--override-channels", "--channel", "conda-forge",
			"kubernetes-server"+pin, "kubernetes-node"+pin, "kubernetes-client"+pin)
	})
	if err != nil {
		return err
	}
	for _, program := range kubernetesPrograms() {
		link := filepath.Join(dir, program)
		if err := os.Symlink(filepath.Join(environment, "bin", program), link); err != nil {
			return err
		}
		if err := command.Run(ctx, link, "--help"); err != nil {
			return fmt.Errorf("%s does not run on this machine: %w", program, err)
		}
	}
	return nil
}
