// Package releases names the etcd releases that Quorate is tested with, uses by default and recommends, and
// lists their known bugs.
package releases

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
	// Newest is the release of the newest minor version.
	Newest = Etcd37
)

// Of returns the newest tested release of a minor version such as 3.6, or "" if Quorate does not run it.
func Of(minor string) string {
	return map[string]string{"3.5": Etcd35, "3.6": Etcd36, "3.7": Etcd37}[minor]
}
