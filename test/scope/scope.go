// Package scope selects the etcd that tests run, and lets a slow test do less in make test than in make test-full,
// which runs before a release.
package scope

import (
	"fmt"
	"os"
	"slices"

	"github.com/quorate/quorate/internal/cluster/releases"
)

// Choose returns full if the variable QUORATE_TEST_FULL is set, and otherwise quick.
func Choose[T any](quick, full T) T {
	if os.Getenv("QUORATE_TEST_FULL") != "" {
		return full
	}
	return quick
}

// Etcd is the release for tests and benchmarks that need no particular one. It is the operator's default, unless the
// variable TEST_ETCD names another minor version.
func Etcd() string {
	minor := os.Getenv("TEST_ETCD")
	if minor == "" {
		return releases.Default
	}
	if releases.Of(minor) == "" {
		panic(fmt.Sprintf("TEST_ETCD is %q: set it to a minor version that Quorate runs, such as 3.6", minor))
	}
	return releases.Of(minor)
}

// EtcdMinor is the minor version of Etcd.
func EtcdMinor() string { return releases.Minor(Etcd()) }

// EtcdMinors are the etcd versions for a test that repeats itself for each: EtcdMinor and those whose bugs it tests, or
// all supported ones.
func EtcdMinors(withBugs ...string) []string {
	quick := slices.Compact(slices.Sorted(slices.Values(append(withBugs, EtcdMinor()))))
	return Choose(quick, releases.Minors())
}
