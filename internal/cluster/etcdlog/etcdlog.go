// Package etcdlog parses etcd's log in both of its formats, json and console. Code that needs more than a phrase from a
// line uses it, so that log-format in spec.etcd.extraArgs changes no decision.
package etcdlog

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Field is a named value. A string has no quotes, and any other value is JSON.
type Field struct{ Name, Value string }

// Line has the fields of a line in their order, with the names of the JSON format, such as level, msg and error.
type Line []Field

// Get returns the value of a field; empty if the line has none.
func (l Line) Get(name string) string {
	if i := slices.IndexFunc(l, func(f Field) bool { return f.Name == name }); i >= 0 {
		return l[i].Value
	}
	return ""
}

var (
	// consoleLine matches the time, level, logger (if named), caller, message and fields (if any), which tabs separate
	// (zap, zapcore/console_encoder.go).
	consoleLine = regexp.MustCompile(`^[^\t]*\t([a-z]+)\t(?:[^\t]*\t)??[^\t]*:\d+\t(.*?)(?:\t(\{".*))?$`)
	stringField = regexp.MustCompile(`"([\w -]+)": ?("(?:[^"\\]|\\.)*)`)
)

// Parse reads one line. It returns nil for what etcd's logger did not write, such as a panic. A termination message is
// cut at any byte, so an incomplete line still yields the strings whose names it has.
func Parse(text string) Line {
	text = strings.TrimRight(text, "\r\n")
	if !strings.Contains(text, "\t") { // JSON escapes tabs
		return fieldsOf(text)
	}
	if parts := consoleLine.FindStringSubmatch(text); parts != nil {
		return append(Line{{"level", parts[1]}, {"msg", parts[2]}}, fieldsOf(parts[3])...)
	}
	return stringsOf(text)
}

func fieldsOf(text string) (fields Line) {
	decoder := json.NewDecoder(strings.NewReader(text))
	if start, err := decoder.Token(); err != nil || start != json.Delim('{') {
		return stringsOf(text)
	}
	for decoder.More() {
		var value json.RawMessage
		name, err := decoder.Token()
		if err != nil || decoder.Decode(&value) != nil {
			return stringsOf(text)
		}
		fields = append(fields, Field{fmt.Sprint(name), unquoted(value)})
	}
	return fields
}

func stringsOf(text string) (fields Line) {
	for _, found := range stringField.FindAllStringSubmatch(text, -1) {
		fields = append(fields, Field{found[1], unquoted([]byte(found[2] + `"`))})
	}
	return fields
}

func unquoted(value []byte) string {
	var text *string
	if json.Unmarshal(value, &text) == nil && text != nil {
		return *text
	}
	return string(value)
}

// Hides reports whether an etcd with these flags leaves the lines of that level out of its log.
func Hides(args []string, level string) bool {
	levels := []string{"debug", "info", "warn", "error", "panic", "fatal"}
	least := "info"
	for _, arg := range args {
		if value, found := strings.CutPrefix(arg, "--log-level="); found {
			least = value
		}
	}
	return slices.Index(levels, level) < slices.Index(levels, least)
}
