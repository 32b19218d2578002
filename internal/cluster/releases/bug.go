package releases

import (
	"maps"
	"slices"
)

// Bug is a known bug in etcd. Its texts are printed in the manual.
type Bug struct {
	// Effect says what goes wrong, as a clause that a status can quote.
	Effect string
	// Source is etcd's report, or the function that has the bug.
	Source string
	// FixedIn has the first release with the fix, or Unfixed, for each minor version that has the bug. An unfixed bug
	// carries over to the next minor version, until an entry such as "3.7": "3.7.0" says otherwise.
	FixedIn  Fixes
	Response Response
	// Handling says what Quorate does, if Response leaves that open.
	Handling string
}

// Fixes are releases by their minor version.
type Fixes map[string]string

// Unfixed means that every release of a minor version has the bug.
const Unfixed = ""

// Response is what Quorate does about a bug.
type Response int

// A new row takes effect by its response alone, except that WorkAround and Detect need code of their own.
const (
	// Refuse keeps a release out of spec.version, upgrades and downgrades.
	Refuse Response = iota
	// RefuseTenants gives no restricted user a first certificate.
	RefuseTenants
	// WarnTenants asks for a patch release if there are restricted users.
	WarnTenants
	// Warn asks for a patch release.
	Warn
	// WorkAround prevents the effect.
	WorkAround
	// Detect notices the effect afterward.
	Detect
	// Document only lists the bug.
	Document
)

// Affects reports whether a release such as 3.6.18 has the bug. A minor version such as 3.6 stands for its first
// release, a suffix such as -rc.1 is ignored, and an unknown version has no bugs.
func (b *Bug) Affects(release string) bool {
	fix, has := b.fixIn(Minor(release))
	return has && (fix == Unfixed || Older(release, fix))
}

// Affected returns the fix for each minor version that has the bug in some release, including those that inherit it.
func (b *Bug) Affected() Fixes {
	fixes := Fixes{}
	for _, minor := range slices.AppendSeq(Minors(), maps.Keys(b.FixedIn)) {
		if b.Affects(minor) {
			fixes[minor], _ = b.fixIn(minor)
		}
	}
	return fixes
}

// fixIn returns the entry for a minor version, which may be inherited.
func (b *Bug) fixIn(minor string) (fix string, has bool) {
	if fix, listed := b.FixedIn[minor]; listed {
		return fix, true
	}
	i := indexOf(minor)
	if i < 1 {
		return "", false
	}
	fix, has = b.fixIn(Minor(tested[i-1]))
	return Unfixed, has && fix == Unfixed
}

// Bugs are rows of the table.
type Bugs []*Bug

// With returns the bugs that get one of the responses.
func With(responses ...Response) Bugs {
	return known.filter(func(b *Bug) bool { return slices.Contains(responses, b.Response) })
}

// In returns those of the bugs that the release has.
func (bugs Bugs) In(release string) Bugs {
	return bugs.filter(func(b *Bug) bool { return b.Affects(release) })
}

// FixFor returns the first patch release that has all the fixes that a release lacks, or "" if it lacks none.
func (bugs Bugs) FixFor(release string) string {
	last := ""
	for _, b := range bugs.In(release) {
		if fix, _ := b.fixIn(Minor(release)); last == "" || Older(last, fix) {
			last = fix
		}
	}
	return last
}

func (bugs Bugs) filter(keep func(*Bug) bool) Bugs {
	var kept Bugs
	for _, b := range bugs {
		if keep(b) {
			kept = append(kept, b)
		}
	}
	return kept
}
