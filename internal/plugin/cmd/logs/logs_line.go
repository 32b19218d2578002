package logs

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/cluster/etcdlog"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// logTime is short, but still works across midnight.
	logTime = "01-02 15:04:05.000 MST"
	// longestValue and mostDetails bound what a line shows of etcd's fields, in characters: some hold a whole request.
	longestValue = 100
	mostDetails  = 200
)

// logEntry is a line that a member has written, with the time at which its kubelet received it.
type logEntry struct {
	time         time.Time
	member, text string
}

// parseEntry takes the time off a line. The kubelet has put it there.
func parseEntry(member, line string) logEntry {
	line = strings.TrimRight(line, "\r\n")
	first, rest, _ := strings.Cut(line, " ")
	at, err := time.Parse(time.RFC3339Nano, first)
	if err != nil {
		return logEntry{member: member, text: line}
	}
	return logEntry{time: at, member: member, text: rest}
}

// unimportant are fields that are the same on every line, or that give the message's location in etcd's source.
var unimportant = []string{"level", "ts", "msg", "caller", "logger", "stacktrace", "local-member-id", "cluster-id"}

// readable formats the entry for humans: time, member, level, message and fields. Names replace member IDs.
func (e logEntry) readable(names *strings.Replacer, width int, zone *time.Location) string {
	level, message, details := "", e.text, ""
	if fields := etcdlog.Parse(e.text); fields.Get("msg") != "" {
		level, message, details = fields.Get("level"), fields.Get("msg"), detailsOf(fields)
	}
	text := names.Replace(view.Clean(message + details))
	return fmt.Sprintf("%s  %-*s  %-5s  %s\n", e.time.In(zone).Format(logTime), width, e.member, view.Clean(level), text)
}

// raw is the entry as etcd wrote it, with the member's name as the first field. A non-JSON line becomes a message.
func (e logEntry) raw() string {
	member, _ := json.Marshal(e.member) // a text can always be written
	if rest, isObject := strings.CutPrefix(e.text, "{"); isObject && json.Valid([]byte(e.text)) {
		if strings.TrimSpace(rest) == "}" {
			return fmt.Sprintf("{\"pod\":%s}\n", member)
		}
		return fmt.Sprintf("{\"pod\":%s,%s\n", member, rest)
	}
	message, _ := json.Marshal(e.text) // a text can always be written
	return fmt.Sprintf("{\"pod\":%s,\"ts\":%q,\"msg\":%s}\n", member, e.time.Format(time.RFC3339Nano), message)
}

// detailsOf returns the informative fields, starting with the error.
func detailsOf(fields etcdlog.Line) string {
	var details strings.Builder
	isError := func(f etcdlog.Field) bool { return f.Name == "error" }
	ordered := slices.Concat(slices.DeleteFunc(slices.Clone(fields), func(f etcdlog.Field) bool { return !isError(f) }),
		slices.DeleteFunc(slices.Clone(fields), isError))
	for _, f := range ordered {
		if f.Value == "" || slices.Contains(unimportant, f.Name) {
			continue
		}
		value := f.Value
		if runes := []rune(value); len(runes) > longestValue && !isError(f) {
			value = string(runes[:longestValue]) + "..."
		}
		if strings.ContainsAny(value, " \t\n") {
			value = strconv.Quote(value)
		}
		if details.Len() > 0 && utf8.RuneCountInString(details.String())+len(f.Name)+len(value) > mostDetails {
			return details.String() + "  ..."
		}
		details.WriteString("  " + f.Name + "=" + value)
	}
	return details.String()
}
