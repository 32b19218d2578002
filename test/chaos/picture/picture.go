// Package picture draws a history: a timeline, and below it the calls around the first finding.
package picture

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"os"
	"path/filepath"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/judge"
)

// Page is the file that shows everything.
const Page = "index.html"

const timelineFile, callsFile = "timeline.svg", "calls.html"

//go:embed index.html timeline.svg
var files embed.FS

var templates = template.Must(template.ParseFS(files, "*"))

// Draw writes the page and its parts into a directory.
func Draw(dir string, h *history.History, v *judge.Verdict) error {
	page := struct {
		Name, Around string
		Timeline     *canvas
		Findings     []judge.Finding
	}{Name: h.Name, Timeline: timeline(h, v), Findings: v.FirstOfEachKind()}
	at, what := focus(h, v)
	if model, calls := v.Excerpt(at); len(calls) > 0 {
		page.Around = fmt.Sprintf("%s, at %.1f s", what, at.Seconds())
		_, info := porcupine.CheckOperationsVerbose(model, calls, time.Minute)
		shown := history.Span{From: time.Duration(calls[0].Call), To: time.Duration(calls[len(calls)-1].Return)}
		info.AddAnnotations(annotations(h, v, shown))
		if err := porcupine.VisualizePath(model, info, filepath.Join(dir, callsFile)); err != nil {
			return fmt.Errorf("draw the calls: %w", err)
		}
	}
	return errors.Join(render(dir, timelineFile, page.Timeline), render(dir, Page, page))
}

func focus(h *history.History, v *judge.Verdict) (time.Duration, string) {
	switch {
	case len(v.Findings) > 0:
		return v.Findings[0].At, "the first finding"
	case len(h.Faults) > 0:
		return h.Faults[0].From, "the first fault"
	default:
		return 0, "the beginning"
	}
}

func annotations(h *history.History, v *judge.Verdict, shown history.Span) []porcupine.Annotation {
	var all []porcupine.Annotation
	add := func(span history.Span, row, label, details, colour string) {
		if span.Overlaps(shown) {
			all = append(all, porcupine.Annotation{
				Tag: row, Start: int64(span.From), End: int64(span.To), Description: label,
				Details: template.HTMLEscapeString(details), BackgroundColor: colour,
			})
		}
	}
	for _, f := range h.Faults {
		add(f.Span, "faults", f.Kind, describe(f), orange)
	}
	for _, f := range v.FirstOfEachKind() {
		add(moment(f.At), "findings", string(f.Kind), f.Text, red)
	}
	return all
}

func render(dir, name string, data any) error {
	var text bytes.Buffer
	if err := templates.ExecuteTemplate(&text, name, data); err != nil {
		return fmt.Errorf("draw %s: %w", name, err)
	}
	return os.WriteFile(filepath.Join(dir, name), text.Bytes(), 0o644)
}
