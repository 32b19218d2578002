package cli

import (
	"fmt"
	"os"

	"github.com/quorate/quorate/hack/kube/internal/build"
	"github.com/quorate/quorate/hack/kube/internal/download"
)

func binariesSource() (build.Source, error) {
	switch source := build.Source(os.Getenv("BINARIES")); source {
	case "", build.Compiled, build.Conda, build.Official:
		return source, nil
	default:
		return "", fmt.Errorf("BINARIES is %q: set it to %s, %s or %s, or leave it out",
			source, build.Compiled, build.Conda, build.Official)
	}
}

// downloads fetches the releases for BINARIES=official.
func downloads() *download.Client {
	return &download.Client{Mirror: os.Getenv("BINARIES_MIRROR"), Silence: 30}
}
