package sim

import (
	"regexp"
	"slices"
)

// theme is a group of actions. Each schedule enables a few themes, because the faults of all at once would keep one
// another from getting anywhere (Groce et al., "Swarm Testing", 2012).
type theme struct {
	name    string
	actions func(*world) []action
	// setup is the action that prepares the world for it, if any.
	setup string
	// durable means that the cluster has volumes.
	durable bool
	// opening matches the actions that may come first, so that the others have something to disturb.
	opening string
	// pauses are how many times the operator may reconcile after one of the actions.
	pauses []int
	// excludes names a theme that cannot be set up in the same cluster.
	excludes string
	// joins names the only themes with which it can be combined, if there are few. It is not drawn like the others, but
	// added to half of the schedules that have only those.
	joins []string
}

// common is the theme of every schedule.
const common = "common"

func themes() []theme {
	long := []int{0, 0, 5, 15, 40}
	return []theme{
		{name: common, actions: commonActions},
		{name: "nodes", actions: nodeActions},
		{name: "volumes", actions: volumeActions},
		{name: "edits", actions: editActions},
		{name: "space", actions: spaceActions},
		{name: "certificates", actions: tlsActions},
		{name: "requests", actions: requestActions},
		{name: "admission", actions: admissionActions},
		{name: "interruptions", actions: interruptionActions},
		{name: "dns", actions: dnsActions, setup: cacheDNS, pauses: []int{5, 15, 30, 60}},
		{name: "publish", actions: publishActions, setup: missPublish},
		{name: "tls-change", actions: tlsChangeActions, opening: "enables TLS"},
		{name: "recovery", actions: recoveryActions, durable: true, opening: "^a majority", pauses: long},
		{name: "lost-nodes", actions: lostNodeActions, durable: true, opening: "^a majority", pauses: long},
		{name: "restores", actions: restoreActions, durable: true, opening: "asks for a restore"},
		{name: "disasters", actions: disasterActions, durable: true},
		{name: "takeover", actions: takeoverActions, durable: true, opening: "^until", pauses: []int{0, 1, 2}},
		{name: "tools", actions: toolActions, durable: true, opening: "."},
		{name: "stuck", actions: stuckActions, setup: addNodes, opening: "."},
		{name: "slow", actions: slowActions, opening: "."},
		{name: "cloud", actions: cloudActions, durable: true},
		{name: "overlaps", actions: overlapActions, opening: "."},
		{name: "unhealed", actions: unhealedActions},
		// Tenants need certificates from the start: the model has no clients that use plain text.
		{name: "tenants", actions: tenantActions, durable: true, pauses: []int{6, 0, 6, 1, 0, 2}, excludes: "tls-change"},
		{
			name: "separation", actions: separationActions, setup: installPool, durable: true, opening: "separation",
			joins: []string{"nodes", "edits", "space", "certificates", "tls-change", "requests", "admission", "interruptions", "unhealed"},
		},
	}
}

// allActions is the table of all actions.
func allActions(w *world) []action {
	list := slices.Concat(setupActions(w), drainScenarios(w), staleVoterScenarios(w), pastScenarios(w), ownDataScenarios(w),
		memoryScenarios(w), volumeAttributesScenarios(w))
	for _, t := range themes() {
		list = append(list, t.actions(w)...)
	}
	return list
}

// generator draws a schedule while it plays it, so that it draws only actions that apply.
type generator struct {
	*player
	themes []theme
}

// generate returns the script of a random schedule. It has the named themes, or random ones if none is named. Every
// other action matches focus, if that is set.
func generate(names []string, focus string) func(*player) {
	return func(p *player) {
		g := &generator{player: p}
		g.chooseThemes(names)
		g.setUp()
		for _, t := range g.themes {
			if t.opening != "" {
				g.draw([]theme{t}, t.opening)
			}
		}
		for range 4 + p.random.IntN(24) {
			if focus == "" || g.oneIn(2) || !g.draw(g.themes, focus) {
				g.draw(g.themes, "")
			}
		}
	}
}

func (g *generator) oneIn(n int) bool { return g.random.IntN(n) == 0 }

func (g *generator) has(name string) bool {
	return slices.ContainsFunc(g.themes, func(t theme) bool { return t.name == name })
}

func (g *generator) chooseThemes(names []string) {
	if len(names) == 0 {
		names = g.drawThemes()
	}
	for _, t := range themes() {
		if t.name == common || slices.Contains(names, t.name) && !g.has(t.excludes) {
			g.themes = append(g.themes, t)
		}
	}
}

func (g *generator) drawThemes() (names []string) {
	list := slices.DeleteFunc(themes(), func(t theme) bool { return t.name == common || t.joins != nil })
	for _, i := range g.random.Perm(len(list))[:1+g.random.IntN(5)] {
		names = append(names, list[i].name)
	}
	for _, t := range themes() {
		unfit := func(name string) bool { return !slices.Contains(t.joins, name) }
		if !slices.ContainsFunc(names, unfit) && g.oneIn(2) {
			names = append(names, t.name)
		}
	}
	return names
}

// do performs the action on this line. The arguments that it leaves out are drawn.
func (g *generator) do(line string) {
	e, err := parseEntry(line)
	must(err)
	g.perform(e)
}

// draw performs one of the themes' actions that match and apply, and reports whether there was one.
func (g *generator) draw(from []theme, matching string) bool {
	type choice struct {
		action string
		pauses []int
	}
	var choices []choice
	matches := regexp.MustCompile(matching).MatchString
	for _, t := range from {
		for _, a := range t.actions(g.world) {
			if !g.failed() && matches(a.name) && g.prevents(a) == "" {
				choices = append(choices, slices.Repeat([]choice{{a.name, t.pauses}}, a.weight)...)
			}
		}
	}
	if len(choices) == 0 {
		return false
	}
	c := choices[g.random.IntN(len(choices))]
	g.do(c.action)
	g.letWork(c.pauses)
	return true
}
