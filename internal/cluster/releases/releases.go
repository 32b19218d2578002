// Package releases names the etcd releases that Quorate is tested with, uses by default and recommends, and
// lists their known bugs.
package releases

import (
	"slices"
	"strings"
)

// The newest tested release of each minor version.
const (
	Etcd35 = "3.5.37"
	Etcd36 = "3.6.18"
	Etcd37 = "3.7.5"
)

const (
	// Default is what a new cluster without spec.version gets. It is chosen once for each cluster.
	Default = Etcd37
	// FirstDefault is the default of Quorate's first release, and what a cluster gets that may have no image of Default.
	// It does not follow Etcd36, because a mirror or a digest may provide only this release.
	FirstDefault = "3.6.18"
)

// tested is the table of the minor versions that Quorate runs, oldest first. "Adding a feature" in the manual says how
// to add one.
var tested = []string{Etcd35, Etcd36, Etcd37}

// Tested returns the newest tested release of each minor version, oldest first.
func Tested() []string { return slices.Clone(tested) }

// Newest returns the release of the newest minor version.
func Newest() string { return tested[len(tested)-1] }

// Minors returns the minor versions that Quorate runs, oldest first.
func Minors() []string {
	minors := make([]string, len(tested))
	for i, release := range tested {
		minors[i] = Minor(release)
	}
	return minors
}

// ListMinors names them in a message, as in "3.5, 3.6 or 3.7".
func ListMinors() string {
	minors := Minors()
	last := len(minors) - 1
	return strings.Join(minors[:last], ", ") + " or " + minors[last]
}

// Of returns the newest tested release of a minor version such as 3.6, or "" if Quorate does not run it.
func Of(minor string) string {
	if i := indexOf(minor); i >= 0 {
		return tested[i]
	}
	return ""
}

// IsSupported reports whether a release such as 3.6.18 belongs to a minor version that Quorate runs.
func IsSupported(release string) bool {
	minor := Minor(release)
	return release != minor && Of(minor) != ""
}

func indexOf(minor string) int {
	return slices.IndexFunc(tested, func(release string) bool { return Minor(release) == minor })
}
