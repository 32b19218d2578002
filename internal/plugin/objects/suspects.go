package objects

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/archive/query"
)

// offered is how many accidents, or single objects, are worth listing. More deletions of single objects are routine.
const offered = 3

// Suspect is one reading of what may be an accident, and the undo for it.
type Suspect struct {
	// What describes the objects, and Caveats are sentences about what the undo leaves out.
	What    string
	Caveats []string
	// Partial means that it is a part of the suspect before it.
	Partial bool
	Objects []Name
	// Revision is the state that has the objects, or 0 if a Search finds it.
	Revision int64
}

// Suspects returns the last accidents. Each is followed by its parts that may be the accident on their own.
func (d *Deletions) Suspects() (all []Suspect) {
	groups := group(d.missing())
	for _, isRoutine := range []func([]deletion) bool{
		func(g []deletion) bool { return len(g) <= offered && len(commandsIn(g)) == 0 },
		func(g []deletion) bool { return len(commandsIn(g)) == 0 },
	} {
		if len(groups) > offered {
			groups = slices.DeleteFunc(groups, isRoutine)
		}
	}
	for _, g := range groups[max(0, len(groups)-offered):] {
		all = append(all, d.readings(g)...)
	}
	return all
}

// Preceding returns the accident that includes what was deleted shortly before a namespace or a definition, if anything
// was. The last change that was added must be the one that began its deletion.
func (d *Deletions) Preceding(container Name) (Suspect, bool) {
	end := d.living[container].began
	end.revision++
	d.add(container, query.Event{Action: query.Deleted}, end)
	for _, g := range group(d.missing()) {
		if slices.ContainsFunc(g[1:], func(one deletion) bool { return one.name == container }) {
			s := d.whole(g)
			s.What = describe(g[:len(g)-1])
			return s, !slices.ContainsFunc(g, deletion.lacksBeginning)
		}
	}
	return Suspect{}, false
}

// commandsIn returns the deletions that cause others.
func commandsIn(g []deletion) []deletion {
	return where(g, func(d deletion) bool { return d.name.IsContainer() || d.isUninstall() })
}

func where(all []deletion, wanted func(deletion) bool) []deletion {
	return slices.DeleteFunc(slices.Clone(all), func(d deletion) bool { return !wanted(d) })
}

// lacksBeginning reports whether an object has a finalizer, but the write that marked it is unknown or encrypted.
func (d deletion) lacksBeginning() bool {
	return d.began == d.ended && slices.Contains(finalized, d.name.Resource)
}

// isCausedBy reports whether a deletion is a part of another.
func (d deletion) isCausedBy(cause deletion) bool {
	return d.isDuring(cause) &&
		(cause.isUninstall() || slices.Contains([]Name{d.name, d.name.home(), d.name.definition()}, cause.name))
}

func (d *Deletions) readings(g []deletion) (all []Suspect) {
	parts := commandsIn(g)
	if len(parts) == 0 && len(g) <= offered {
		parts = g
	}
	if slices.ContainsFunc(g, deletion.lacksBeginning) { // the undo of a namespace searches further, or asks
		for _, part := range where(parts, func(part deletion) bool { return part.name.IsContainer() || len(g) == 1 }) {
			all = append(all, single(part))
		}
		return all
	}
	all = []Suspect{d.whole(g)}
	if len(parts) > offered {
		parts = slices.Concat(parts[:1], parts[len(parts)-offered+1:])
	}
	for _, part := range parts {
		s, size := d.alone(part, g)
		s.Partial = size < len(g)
		if s.Partial {
			all = append(all, s)
		} else {
			s.Caveats = all[0].Caveats
			all[0] = s
		}
	}
	return all
}

// alone returns the undo of one deletion and of those that it caused, and their number.
func (d *Deletions) alone(cause deletion, g []deletion) (Suspect, int) {
	home := d.ended[cause.name.home()] // nothing comes back without its namespace
	caused := where(g, func(one deletion) bool { return one.isCausedBy(cause) || one.isCausedBy(home) })
	if cause.isUninstall() {
		return d.whole(caused), len(caused)
	}
	return single(cause), len(caused)
}

func single(d deletion) Suspect {
	what := fmt.Sprintf("%s, deleted at revision %d", d.name, d.ended.revision)
	return Suspect{What: what, Objects: []Name{d.name}}
}

// whole returns the undo of all deletions of a group.
func (d *Deletions) whole(g []deletion) Suspect {
	s := Suspect{Revision: g[0].began.revision - 1}
	existed := where(g, func(one deletion) bool { return one.created <= s.Revision })
	s.What, s.Objects = describe(existed), d.shortList(existed)
	if n := len(g) - len(existed); n > 0 {
		s.Caveats = append(s.Caveats, fmt.Sprintf("This leaves out %d that did not exist yet at revision %d.", n, s.Revision))
	}
	for release, began := range d.uninstalled {
		if g[0].began.follows(began) &&
			slices.ContainsFunc(g, func(one deletion) bool { return one.name.home() == release.home() }) {
			s.Caveats = append(s.Caveats, "Helm has kept the history of "+release.path()+", so use helm rollback afterward.")
		}
	}
	slices.Sort(s.Caveats)
	return s
}

// shortList names a namespace in place of its objects, unless that would bring back others too. A namespace also
// covers the Jobs and Pods of a chart, which count as churn here.
func (d *Deletions) shortList(g []deletion) (names []Name) {
	members, inside, others := map[Name]bool{}, map[Name]int{}, map[Name]bool{}
	for _, one := range g {
		members[one.name] = true
		inside[one.name.home()]++
		if one.isUninstall() {
			inside[one.name.home()] += offered
		}
	}
	for name, one := range d.ended {
		if !members[name] && one.back == 0 && one.ended.revision > g[0].began.revision && one.created < g[0].began.revision {
			others[name.home()] = true
		}
	}
	for _, one := range g {
		if home := one.name.home(); members[home] || (home.Name != "" && inside[home] > offered && !others[home]) {
			names = append(names, home)
		} else if !members[one.name.definition()] {
			names = append(names, one.name)
		}
	}
	slices.SortFunc(names, func(a, b Name) int { return strings.Compare(a.String(), b.String()) })
	return slices.Compact(names)
}

// describe counts deletions by their resources.
func describe(g []deletion) string {
	if len(g) == 1 {
		return single(g[0]).What
	}
	counts, last, releases := map[string]int{}, int64(0), ""
	for _, d := range g {
		resource, _, _ := strings.Cut(d.name.Resource, ".")
		counts[resource]++
		last = max(last, d.ended.revision)
		if release, _ := helmRelease(d.name); d.isUninstall() {
			releases += ", with the Helm release " + release.path()
		}
	}
	var list []string
	for _, resource := range slices.Sorted(maps.Keys(counts)) {
		list = append(list, fmt.Sprint(resource, ": ", counts[resource]))
	}
	return fmt.Sprintf("%d objects deleted in revisions %d-%d%s (%s)", len(g), g[0].began.revision, last, releases,
		strings.Join(list, ", "))
}
