package picture

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/judge"
)

// shownGap is the shortest time without an acknowledged write that is drawn in red.
const shownGap = time.Second

func timeline(h *history.History, v *judge.Verdict) *canvas {
	c := &canvas{Width: width, Y: 8, length: h.Length}
	c.endRow(fmt.Sprintf("%s: %d calls, %d acknowledged writes, %d faults, %d findings", h.Name, v.Calls,
		v.Acknowledged, len(h.Faults), len(v.Findings)), line)
	c.steps(h)
	c.faults(h)
	names := map[string]bool{}
	for _, look := range h.Looks {
		for _, m := range look.Members {
			names[m.Name] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		c.member(h, name)
	}
	c.operator(h)
	c.writes(h)
	c.findings(v)
	c.axis()
	c.legend()
	return c
}

func (c *canvas) steps(h *history.History) {
	var bars []labelled
	for i, s := range h.Steps {
		title := fmt.Sprintf("%s: %.0f s", s.Name, s.Length().Seconds())
		bars = append(bars, labelled{s.Span, s.Name, title, []string{"#dfe8d8", "#c5d6bb"}[i%2]})
	}
	c.lanes("scenario", bars)
}

func (c *canvas) faults(h *history.History) {
	var bars []labelled
	for _, f := range h.Faults {
		bar := labelled{f.Span, f.Kind, describe(f), orange}
		if f.Missed != "" {
			bar.label, bar.colour = "missed: "+f.Kind, lightGrey
		}
		bars = append(bars, bar)
	}
	c.lanes("faults", bars)
}

func describe(f history.Fault) string {
	return fmt.Sprintf("%s, %.1f s to %.1f s: %s %s%s", f.Kind, f.From.Seconds(), f.To.Seconds(),
		strings.Join(f.Members, " "), f.Note, f.Missed)
}

// roles are what a member can be. A later one is drawn over an earlier one.
var roles = []struct {
	name, colour string
	is           func(history.Member) bool
}{
	{"does not serve", grey, func(m history.Member) bool { return m.ID != 0 }},
	{"follower", lightBlue, func(m history.Member) bool { return m.Serves }},
	{"leader", blue, func(m history.Member) bool { return m.Leads }},
	{"learner", violet, func(m history.Member) bool { return m.Learner }},
}

func (c *canvas) member(h *history.History, name string) {
	for _, role := range roles {
		for _, span := range h.While(func(l history.Look) bool { return role.is(l.Member(name)) }) {
			c.bar(span, 4, line-4, role.colour, name+": "+role.name)
		}
	}
	for _, f := range h.Faults {
		if slices.Contains(f.Members, name) {
			c.bar(f.Span, -1, 5, orange, describe(f))
		}
	}
	c.endRow(name, line)
}

func (c *canvas) operator(h *history.History) {
	for _, span := range h.While(func(l history.Look) bool { return l.OperatorRuns }) {
		c.bar(span, 0, line, lightGrey, "the operator runs")
	}
	for _, act := range h.Acts {
		c.bar(moment(act.At), 0, line, "black", fmt.Sprintf("%.1f s: %s", act.At.Seconds(), act.What))
	}
	c.endRow("operator", line)
}

func (c *canvas) writes(h *history.History) {
	const height = 80
	counts := make([]float64, h.Length/time.Second+1)
	for _, chapter := range h.Chapters {
		for _, at := range chapter.Acknowledgements() {
			counts[at/time.Second]++
		}
	}
	most := max(1, slices.Max(counts))
	for second, count := range counts {
		from, bar := time.Duration(second)*time.Second, height*count/most
		c.bar(history.Span{From: from, To: min(h.Length, from+time.Second)}, height-bar, bar, green, "")
	}
	for _, gap := range h.Gaps() {
		if gap.Length() >= shownGap {
			c.bar(gap, 0, height, red, fmt.Sprintf("no write for %.1f s", gap.Length().Seconds()))
		}
	}
	c.write(width-right+6, -6, fmt.Sprint(most))
	c.write(width-right+6, height-12, "0")
	c.endRow("writes/s", height)
}

func (c *canvas) findings(v *judge.Verdict) {
	var bars []labelled
	for _, f := range v.FirstOfEachKind() {
		bars = append(bars, labelled{moment(f.At), string(f.Kind), f.Text, red})
	}
	if len(bars) > 0 {
		c.lanes("findings", bars)
	}
}

func (c *canvas) axis() {
	every := (c.length / 15).Truncate(10*time.Second) + 10*time.Second
	for at := time.Duration(0); at < c.length; at += every {
		c.bar(moment(at), -6, line, grey, "")
		c.write(c.x(at)+3, 0, fmt.Sprint(at.Seconds()))
	}
	c.endRow("seconds", line)
}

func (c *canvas) legend() {
	x := float64(left)
	explain := func(colour, name string) {
		c.Boxes = append(c.Boxes, box{X: x, Y: c.Y + 3, W: 12, H: 12, Colour: colour})
		c.write(x+16, 0, name)
		x += float64(36 + letter*len(name))
	}
	for _, role := range roles {
		explain(role.colour, role.name)
	}
	explain(orange, "fault")
	explain(lightGrey, "operator runs")
	explain("black", "step of the operator")
	explain(green, "acknowledged writes")
	explain(red, "no write for 1 s or more")
	c.endRow("", line)
}
