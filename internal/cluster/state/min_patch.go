package state

import "strings"

// MinPatches are the oldest patch releases of a minor version that are safe for a purpose.
type MinPatches struct {
	// Upgrade is the oldest release that may be upgraded from or to, and the oldest that spec.version accepts. Older
	// ones lose learner promotions, or reject repairs in the next minor version.
	Upgrade string
	// Permissions is the oldest release on which a restricted user gets a first certificate. Raising it would refuse
	// users on clusters that admit them today.
	Permissions string
	// Prefixes is the oldest release without a known way around etcd's permission checks. Older ones get a warning.
	Prefixes string
}

// MinPatchesOf returns the minimums for a release's minor version. They are empty for an unknown minor version.
//
// Before 3.5.33, 3.6.14 and 3.7.1, an open-ended watch reads beyond the permitted keys (GHSA-xg4h-6gfc-h4m8). Before
// 3.5.36, an alarm turns off the checks of deletes and user changes, so a user who fills the database can become root
// (etcd-io/etcd#22386). Newer minor versions never had that bug. Before 3.5.37 and 3.6.18, a range_end that is present
// but empty is checked as one key, but reads all keys from there on (mkGteRange). 3.7 decodes it as absent.
func MinPatchesOf(release string) MinPatches {
	return map[string]MinPatches{
		"3.5": {Upgrade: "3.5.32", Permissions: "3.5.36", Prefixes: "3.5.37"},
		"3.6": {Upgrade: "3.6.14", Permissions: "3.6.14", Prefixes: "3.6.18"},
		"3.7": {Upgrade: "3.7.2", Permissions: "3.7.1", Prefixes: "3.7.1"},
	}[Minor(release)]
}

// AlarmSkipsPermissions reports whether any alarm turns off the release's checks of user and role changes.
func AlarmSkipsPermissions(release string) bool {
	return release != "" && Below(release, MinPatchesOf("3.5").Permissions)
}

// EnforcesPrefixes reports whether the release keeps a restricted user to its keys, as far as is known.
func EnforcesPrefixes(release string) bool { return !Below(release, MinPatchesOf(release).Prefixes) }

// Below reports whether a release is older than a minimum patch release. A suffix such as -rc.1 is ignored.
func Below(release, minPatch string) bool {
	number, _, _ := strings.Cut(release, "-")
	return Older(number, minPatch)
}
