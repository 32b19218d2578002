package undo

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// hostile is made of what terminals, shells and JSON readers act on.
var hostile = rapid.Map(rapid.SliceOfN(rapid.SampledFrom([]string{
	"a", "é", "世", " ", "\n", "\r", "\t", "\x00", "\x1b[2J", "\x7f", "\u009b", "\u202e", "\u200b", "\xff", "\xe4", `\`, `"`, "'",
	"$(x)", "`", "!", "%s", "~", "=", "*", strings.Repeat("世", 40),
}), 0, 8), func(parts []string) []byte { return []byte(strings.Join(parts, "")) })

func isHarmless(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) })
}

func preview(t interface{ Fatal(...any) }, p *Plan, steps ...step) string {
	var err error
	if p.steps, err = newSpool(); err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	for _, s := range steps {
		if err := p.add(s); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	if err := p.Print(context.Background(), &out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestPrint_EscapesHostileBytes(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		key, old, value := hostile.Draw(t, "key"), hostile.Draw(t, "old"), hostile.Draw(t, "value")
		change := query.Change{Revision: 2}
		change.Add(query.Key{Key: key, Value: value, Version: 1})
		var row, line, result bytes.Buffer
		if err := errors.Join((&Table{Out: &row, History: &History{}}).Add(Entry{Change: change}), Entry{Change: change}.PrintJSON(&line)); err != nil {
			t.Fatal(err)
		}
		Result{Counts: [outcomes]int64{Conflict: 1}, Examples: [outcomes][][]byte{Conflict: {key}}}.Print(&result)
		plan := preview(t, &Plan{Keys: query.Range{Prefix: key}, Into: old, ShowAll: rapid.Bool().Draw(t, "show all")},
			step{Action: Create, Key: key, Value: value}, step{Action: Update, Key: key, Value: value, Old: old},
			step{Action: Delete, Key: key, Old: old, Absent: true, Changed: 3}, step{Action: SkipHeld, Key: key, Value: value})
		var decoded jsonChange
		if err := json.Unmarshal(line.Bytes(), &decoded); err != nil {
			t.Fatal(err)
		}
		event := decoded.Keys[0]
		if !bytes.Equal(event.KeyBase64, key) || !bytes.Equal(event.ValueBase64, value) {
			t.Fatalf("JSON does not have the exact bytes: %s", &line)
		}
		for _, text := range []string{row.String(), line.String(), result.String(), plan, event.Key, *event.Value, reasons.ShellQuote(string(key))} {
			if !isHarmless(text) {
				t.Fatalf("printed %q", text)
			}
		}
		if strings.Count(row.String(), "\n") != 2 {
			t.Fatalf("a change is not one line below the header: %q", &row)
		}
		if !bytes.Equal(key, old) && (Quote(key) == Quote(old) || Escape(key) == Escape(old)) {
			t.Fatalf("%q and %q print the same", key, old)
		}
	})
}

func TestDiff(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", lineWidth)
	object := `{"name":"` + long[:50] + `","port":%d,"tls":true}`
	for name, c := range map[string]struct {
		before, after string
		want          []string
	}{
		"one line":               {"0.00", "3.50", []string{"-0.00", "+3.50"}},
		"lines":                  {"a\nb\nc\nd\ne", "a\nb\nc\nD\ne", []string{" b", " c", "-d", "+D", " e"}},
		"a final newline":        {"a", "a\n", []string{" a", "+"}},
		"the end of a long line": {long + "1", long + "2", []string{" " + long + `\`, "-1", "+2"}},
		"an escape sequence":     {"a", "\x1b[2J", []string{"-a", `+\x1b[2J`}},
		"binary":                 {"a", "k8s\x00\x01", []string{`-"a"`, "+(binary, 5 bytes)"}},
		"JSON on one line": {fmt.Sprintf(object, 1), fmt.Sprintf(object, 2), []string{
			" {", `   "name": "` + long[:50] + `",`, `-  "port": 1,`, `+  "port": 2,`, `   "tls": true`, " }",
		}},
	} {
		if diff := cmp.Diff(c.want, diff([]byte(c.before), []byte(c.after))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestPlan_Preview(t *testing.T) {
	t.Parallel()
	steps := append(slices.Repeat([]step{{Action: Create, Key: []byte("/app/a")}}, batchKeys),
		step{Action: Delete, Key: []byte("/app/z"), Old: []byte("v"), Absent: true}, step{Action: KeepNew}, step{Action: SkipExpired})
	text := preview(t, &Plan{}, steps...)
	for _, want := range []string{
		`delete /app/z = "v"`, "and 118 more", "128 to create, 0 to change, 1 to delete", "--delete-new", "Skipping 1 key",
		"several transactions",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
	if all := preview(t, &Plan{ShowAll: true}, steps...); strings.Count(all, "create /app/a") != batchKeys {
		t.Errorf("--show-all does not list every key:\n%s", all)
	}
	const warning = "kube-apiserver"
	if registry := preview(t, &Plan{}, step{Key: []byte("/registry/pods/a")}); !strings.Contains(registry, warning) || strings.Contains(text, warning) {
		t.Errorf("want a warning in the first preview only:\n%s\n%s", registry, text)
	}
}

func TestTable_ShowsZones(t *testing.T) {
	t.Parallel()
	at := time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)
	var out strings.Builder
	table := &Table{
		Out: &out, History: &History{Log: query.Log{History: query.History{Lineage: "l"}}}, Now: at.In(time.FixedZone("", 3600)),
	}
	for _, c := range []query.Change{{Revision: 5, Time: at, Deleted: 90}, {Revision: 6, Time: at, Late: true, Deleted: 2}, {Revision: 7, Created: 2}} {
		if err := table.Add(Entry{Change: c}); err != nil {
			t.Fatal(err)
		}
	}
	want := `REVISION    TIME                        CHANGE
5           2026-01-31T13:00:00+01:00   deleted 90 keys: ...
6           <2026-01-31T13:00:00+01:00  deleted 2 keys: ...
7           -                           created 2 keys: ...
`
	if diff := cmp.Diff(want, out.String()); diff != "" || len(table.Notes()) != 2 {
		t.Errorf("got the notes %q (-want +got):\n%s", table.Notes(), diff)
	}
}
