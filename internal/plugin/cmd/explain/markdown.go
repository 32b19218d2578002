package explain

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

const (
	// readable is a width at which text is easy to read.
	readable = 100
	fence    = "```"
)

var (
	// linked is a link, or an image, of which the alternative text is shown.
	linked   = regexp.MustCompile(`!?\[([^\]]+)\]\(([^)]+)\)`)
	tableRow = regexp.MustCompile(`^\|(.*)\|\s*$`)
	ruler    = regexp.MustCompile(`^\|[-| :]+\|\s*$`)
	// mixedCase is a word as Kubernetes writes it, such as OOMKilled: its capitals matter.
	mixedCase = regexp.MustCompile(`[A-Z]\w*[a-z][A-Z]|[A-Z]{2}[a-z]`)
	listMark  = regexp.MustCompile(`^\s*([*-]|\d+\.) `)
)

// markdown shows a page of the manual in a terminal. Commands stay as they are, so that they can be copied.
func markdown(text string, width int) string {
	var b strings.Builder
	paragraph, code, blank := "", false, true
	flush := func() {
		if paragraph != "" {
			b.WriteString(plain(paragraph, width) + "\n")
		}
		paragraph = ""
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		marked := strings.HasPrefix(strings.TrimSpace(line), fence)
		if !code {
			line = strings.TrimPrefix(anchors.ReplaceAllString(line, ""), "> ")
		}
		cells, empty := tableRow.FindStringSubmatch(line), strings.TrimSpace(line) == ""
		if marked || code || standsAlone(line) {
			flush()
		}
		switch {
		case marked:
			code = !code
		case empty && !blank:
			b.WriteString("\n")
		case empty:
		case code:
			b.WriteString("    " + line + "\n")
		case cells != nil && i+1 < len(lines) && ruler.MatchString(lines[i+1]): // the head of a table
		case cells != nil:
			writeRow(&b, strings.Split(cells[1], "|"), width)
		case level(line) > 0:
			b.WriteString(title(plain(strings.TrimLeft(line, "# "), 0)) + "\n")
		case paragraph != "":
			paragraph += " " + strings.TrimSpace(line)
		default:
			paragraph = line
		}
		blank = empty || (marked && blank)
	}
	flush()
	return b.String()
}

func title(heading string) string {
	if mixedCase.MatchString(heading) {
		return heading
	}
	return strings.ToUpper(heading)
}

// standsAlone reports whether a line does not continue the previous paragraph.
func standsAlone(line string) bool {
	return strings.TrimSpace(line) == "" || tableRow.MatchString(line) || level(line) > 0 || listMark.MatchString(line)
}

// writeRow writes the first cell of a table's row and the others below it: terminals are narrow.
func writeRow(b *strings.Builder, cells []string, width int) {
	for i, cell := range cells {
		indent := "  "
		if i > 0 {
			indent = "      "
		}
		if cell = strings.TrimSpace(cell); strings.Trim(cell, "-:") != "" {
			b.WriteString(plain(indent+cell, width) + "\n")
		}
	}
}

// plain takes the marks off a line, and breaks it. What a link leads to is named when it is no page of the manual.
func plain(line string, width int) string {
	line = linked.ReplaceAllStringFunc(line, func(link string) string {
		parts := linked.FindStringSubmatch(link)
		if strings.Contains(parts[2], "://") {
			return parts[1] + " (" + parts[2] + ")"
		}
		target, section, isPart := strings.Cut(parts[2], "#")
		// The repository's README and the pages for developers are not embedded, but share names with pages that are.
		isNamesake := pageName(target) == "readme" || strings.Contains(target, "develop/")
		if isNamesake || !slices.Contains(pageNames(), pageName(target)) {
			return parts[1]
		}
		if isPart {
			return parts[1] + " (explain " + pageName(target) + "/" + section + ")"
		}
		return parts[1] + " (explain " + pageName(target) + ")"
	})
	line = strings.NewReplacer("**", "", "`", "").Replace(line)
	if width == 0 || width > readable {
		width = readable
	}
	indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
	hang := indent + strings.Repeat(" ", len(strings.TrimLeft(listMark.FindString(line), " ")))
	var b strings.Builder
	b.WriteString(indent)
	column := len(indent)
	for i, word := range strings.Fields(line) {
		size := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case column+1+size > width:
			b.WriteString("\n" + hang)
			column = len(hang)
		default:
			b.WriteString(" ")
			column++
		}
		b.WriteString(word)
		column += size
	}
	return b.String()
}
