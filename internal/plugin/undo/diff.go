package undo

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"
)

const (
	maxDiffBytes = 256 << 10
	// maxDiffLines is how much of each diff the preview has, unless it shows everything.
	maxDiffLines = 20
	contextLines = 2
	lineWidth    = 100
	// maxIndentedBytes bounds indenting, whose result is quadratic in the nesting of a hostile value.
	maxIndentedBytes, maxIndentedDepth = 64 << 10, 32
)

// diff returns escaped lines that show how a value changes.
func diff(before, after []byte) []string {
	summary := []string{"-" + brief(before, len(before)), "+" + brief(after, len(after))}
	if max(len(before), len(after)) > maxDiffBytes || !isText(before) || !isText(after) {
		return summary
	}
	if a, b := indented(before), indented(after); a != nil && b != nil && !bytes.Equal(a, b) {
		before, after = a, b
	}
	old := escapedLines(before)
	text, err := udiff.ToUnified("", "", old, udiff.Lines(old, escapedLines(after)), contextLines)
	// The first three lines have the names of the files, and the position of the first hunk.
	if lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n"); err == nil && len(lines) > 3 {
		return lines[3:]
	}
	return summary
}

// indented returns JSON that is on one long line with a line for each field. It returns nil for any other value.
func indented(value []byte) []byte {
	if len(value) <= briefBytes || len(value) > maxIndentedBytes || bytes.Contains(bytes.TrimSpace(value), []byte("\n")) {
		return nil
	}
	depth := 0
	for _, b := range value {
		switch b {
		case '[', '{':
			depth++
		case ']', '}':
			depth = max(0, depth-1)
		}
		if depth > maxIndentedDepth {
			return nil
		}
	}
	var out bytes.Buffer
	if json.Indent(&out, value, "", "  ") != nil {
		return nil
	}
	return out.Bytes()
}

// escapedLines escapes each line. It continues a long line after a backslash, so that a difference at its end shows.
func escapedLines(value []byte) string {
	var out strings.Builder
	for line := range bytes.SplitSeq(value, []byte("\n")) {
		var pieces []string
		for piece := range slices.Chunk(bytes.Runes(line), lineWidth) {
			pieces = append(pieces, Escape([]byte(string(piece))))
		}
		fmt.Fprintln(&out, strings.Join(pieces, "\\\n"))
	}
	return out.String()
}
