package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode/utf8"
)

// shownRecent is how many events the text shows, so that it fits on a screen.
const shownRecent = 5

// unknown stands for what could not be found out.
const unknown = "?"

// Text renders one cluster for a terminal, wrapped at width. A width of 0 keeps each sentence whole.
func (c Cluster) Text(now time.Time, width int) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s  (namespace %s)  etcd %s  %s  %s\n", c.Name, c.Namespace, cmp.Or(c.Version, unknown), c.State,
		c.Summary)
	c.writeAnswer(&b, now, width)
	if c.Reason != "" && (c.Act || !c.AtRest()) {
		fmt.Fprintf(&b, "  more: kubectl quorate explain %s\n", c.Reason)
	}
	for _, note := range c.Notes {
		fold(&b, "  ! ", note, now, width)
	}
	if len(c.Members) > 0 {
		b.WriteString("\n")
		c.writeMembers(&b, now, width)
	}
	if c.Connection != nil {
		b.WriteString("\n")
		fold(&b, "connect   ", c.Connection.String(), now, width)
	}
	if len(c.OldVolumes) > 0 {
		fold(&b, "old PVCs  ", strings.Join(c.OldVolumes, " "), now, width)
	}
	if load := c.loadSummary(); load != "" {
		fold(&b, "load      ", load, now, width)
	}
	c.writeUsers(&b, now, width)
	c.writePast(&b, now, width)
	writeMissing(&b, c.Missing, now, width)
	return b.String()
}

// writeAnswer writes what is happening, and whether an administrator must act.
func (c Cluster) writeAnswer(b *strings.Builder, now time.Time, width int) {
	if c.DownSince != nil {
		fmt.Fprintf(b, "  Down since %s\n", Moment(*c.DownSince, now))
	}
	lead := "  " + c.when(now)
	if c.Act {
		call := "  ACTION REQUIRED: "
		if c.ActBefore != nil {
			call = "  ACT BEFORE " + Moment(*c.ActBefore, now) + ": "
		}
		fold(b, call, c.Message, now, width)
		if c.Advice != SeeMessage {
			fold(b, strings.Repeat(" ", len(call)), strings.ToUpper(c.Advice[:1])+c.Advice[1:], now, width)
		}
		for _, also := range c.Also {
			fold(b, "  ALSO: ", also, now, width)
		}
		c.Message = ""
	}
	if (c.Message == "" || c.undated) && c.when(now) != "" {
		b.WriteString(strings.TrimRight(lead, " ") + "\n")
		lead = "  "
	}
	if c.Message != "" {
		fold(b, lead, c.Message, now, width)
	}
	c.writeConcerns(b, now, width)
	if !c.Act {
		fold(b, "  ", c.todo(), now, width)
	}
	if c.IfItLasts != "" {
		fold(b, "  IF THIS LASTS: ", c.IfItLasts, now, width)
	}
}

// writeConcerns writes the problems of backups and clients.
func (c Cluster) writeConcerns(b *strings.Builder, now time.Time, width int) {
	if c.BackupUnchecked != "" && c.todo() != backupsUnchecked {
		fold(b, "  BACKUP: ", "could not be checked: "+c.BackupUnchecked, now, width)
	}
	for _, a := range c.FailingArchives() {
		fold(b, "  BACKUP: ", a.Name+": "+a.Message, now, width)
	}
	if withdrawn := c.WithdrawnText(); withdrawn != "" {
		fold(b, "  ACCESS: ", withdrawn, now, width)
	}
	if refused := c.RefusedText(); refused != "" {
		fold(b, "  ACCESS: ", refused, now, width)
	}
	if rejected := c.RejectedText(now); rejected != "" {
		fold(b, "  REJECTED: ", rejected, now, width)
	}
	for _, busy := range c.Busy {
		fold(b, "  BUSY: ", busy, now, width)
	}
}

// when describes the start and end times.
func (c Cluster) when(now time.Time) string {
	switch {
	case c.Since == nil, c.SinceOutage() && c.Until == nil:
		return ""
	case c.Until != nil:
		return fmt.Sprintf("since %s, until %s  ", Moment(*c.Since, now), Moment(*c.Until, now))
	default:
		return fmt.Sprintf("since %s  ", Moment(*c.Since, now))
	}
}

// todo is the advice when the cluster itself needs no action.
func (c Cluster) todo() string {
	calm := c.Advice == nothingToDo || c.Advice == NothingUrgent || c.Advice == backupsUnchecked
	switch {
	case !c.State.Serves() && c.State != Hibernated && calm:
		return notYet
	case c.ArchiveWaits():
		return "backups need attention"
	case calm && slices.ContainsFunc(c.Archives, Archive.failing):
		return "backups are not up to date, but " + notYet
	case calm && c.WithdrawnText() != "":
		return "see below why, and how to end that access"
	case calm && c.RefusesOwnUser():
		return "a user needs attention"
	case c.Advice == nothingToDo && slices.ContainsFunc(c.Archives, func(a Archive) bool { return a.Starting }):
		return "backups are starting, and " + notYet
	default:
		return c.Advice
	}
}

func (a Archive) failing() bool { return !a.OK && !a.Starting }

func (c Cluster) writeMembers(b *strings.Builder, now time.Time, width int) {
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tROLE\tHEALTH\tNODE\tZONE\tDB\tRAFT LAG\tCERT EXPIRY\tUPTIME\tVERSION")
	for _, m := range c.Members {
		row := m.row(now)
		if c.State == Hibernated && m.Started == nil {
			row[2] = "stopped"
		}
		fmt.Fprintln(table, strings.Join(row, "\t"))
	}
	_ = table.Flush() // a strings.Builder takes everything
	for _, m := range c.Members {
		if m.Message != "" && c.State != Hibernated && !strings.Contains(c.Message, m.Message) {
			fold(b, "  "+m.Name+": ", m.Message, now, width)
		}
	}
}

func (m Member) row(now time.Time) []string {
	node, db, behind, certificate, up := cmp.Or(m.Node, "-"), unknown, unknown, unknown, unknown
	if m.NodeReady != nil && !*m.NodeReady {
		node += " (not ready)"
	}
	if m.Database != nil {
		db = m.Database.String()
	}
	if m.Behind != nil {
		behind = fmt.Sprint(*m.Behind)
	}
	if m.CertificateEnds != nil {
		certificate = Age(m.CertificateEnds.Sub(now))
	}
	if text, known := m.Uptime(now); known {
		up = cmp.Or(text, "-")
	}
	zone := "-"
	if m.zoneUnread {
		zone = unknown
	}
	return []string{
		m.Name, string(m.Role), m.Standing(), node, cmp.Or(m.Zone, zone), db, behind, certificate, up,
		cmp.Or(m.Version, unknown),
	}
}

// writePast writes where the data came from, what can be restored, and what happened recently.
func (c Cluster) writePast(b *strings.Builder, now time.Time, width int) {
	if len(c.Archives)+len(c.Recent) > 0 || c.Origin != "" {
		b.WriteString("\n")
	}
	if c.Origin != "" {
		fold(b, "origin    ", c.Origin, now, width)
	}
	for _, a := range c.Archives {
		if a.failing() {
			a.Message = "failing (see above)"
		}
		text := a.Name + ": " + a.Message
		if times := a.times(now); times != "" {
			text = fmt.Sprintf("%s: %s; %s", a.Name, times, a.Message)
		}
		if a.Gaps > 0 {
			text += fmt.Sprintf("; %d gaps", a.Gaps)
		}
		fold(b, map[bool]string{true: "backup    ", false: "backup !  "}[!a.failing()], text, now, width)
	}
	lead := "events    "
	for _, h := range c.Recent[:min(len(c.Recent), shownRecent)] {
		brief, _ := h.Brief(now) // --output yaml has the rest
		fold(b, lead+Moment(h.Time, now)+"  ", brief, now, width)
		lead = "          "
	}
}

func writeMissing(b *strings.Builder, missing []Gap, now time.Time, width int) {
	if len(missing) > 0 {
		b.WriteString("\n")
	}
	for _, gap := range missing {
		fold(b, "not shown  ", gap.What+": "+gap.Why, now, width)
	}
}

// Text renders all clusters for a terminal, one per line.
func (o Overview) Text(width int) string {
	var b strings.Builder
	fold(&b, "", o.Summary, o.Time, width)
	if o.Unprotected != "" {
		b.WriteString(o.Unprotected + "\n")
	}
	if len(o.Clusters) == 0 && o.namespace != "" {
		b.WriteString("To search all namespaces: kubectl quorate status -A\n")
	}
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	if len(o.Clusters) > 0 {
		b.WriteString("\nClusters in " + o.Scope() + ":\n")
		fmt.Fprintln(table, "  NAMESPACE\tNAME\tSTATE\tHEALTHY\tETCD\tBACKUP\tSINCE\tMESSAGE")
	}
	for _, c := range o.Clusters {
		fmt.Fprintln(table, strings.Join(c.row(o.Time), "\t"))
	}
	_ = table.Flush() // a strings.Builder takes everything
	if len(o.Clusters) > 0 {
		b.WriteString("\n" + NotInLists + "\n")
	}
	text := cut(b.String(), width)
	b.Reset()
	writeMissing(&b, o.Missing, o.Time, width)
	return text + b.String()
}

// row is the cluster's line in the list.
func (c Cluster) row(now time.Time) []string {
	mark, since, message := "  ", "-", cmp.Or(c.Cause(now), c.Summary)
	if c.Urgent() || c.NeedsAttention() {
		mark = "! "
	}
	if at := c.CauseSince(); at != nil {
		since = Moment(*at, now)
	}
	if c.Open {
		message = "open to anyone; " + message
	}
	return []string{
		mark + c.Namespace, c.Name, string(c.State), c.Quorum.Count(),
		cmp.Or(c.Version, unknown), string(c.Backup), since, Clean(Local(message, now)),
	}
}

// cut shortens lines that are wider than the terminal.
func cut(text string, width int) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if width > 1 && utf8.RuneCountInString(line) > width {
			lines[i] = string([]rune(line)[:width-1]) + "…"
		}
	}
	return strings.Join(lines, "\n")
}
