package importer

import (
	"regexp"
	"strings"
)

// unknown stands for the part of a value that only the running container knows.
const unknown = "\x00"

// shell reads enough of a POSIX shell script to find etcd's command line. It runs nothing, and follows every branch.
type shell struct {
	text      string
	at        int
	variables map[string]string
}

// command returns the words of the next simple command, with variables expanded. It returns false at the end.
func (s *shell) command() ([]string, bool) {
	var words []string
	for s.at < len(s.text) {
		switch c := s.text[s.at]; {
		case c == ' ', c == '\t':
			s.at++
		case strings.HasPrefix(s.text[s.at:], "\\\n"):
			s.at += 2
		case c == '#':
			s.through("\n")
			return words, true
		case strings.IndexByte(separators, c) >= 0:
			s.at++
			return words, true
		default:
			words = append(words, s.word()...)
		}
	}
	return words, len(words) > 0
}

const separators = "\n;&|()"

// word reads one word. An unquoted variable can make several words of it.
func (s *shell) word() []string {
	var b strings.Builder
	quoted, split := false, false
	for s.at < len(s.text) && (quoted || strings.IndexByte(separators+" \t", s.text[s.at]) < 0) {
		c := s.text[s.at]
		s.at++
		switch {
		case c == '"':
			quoted = !quoted
		case c == '\'' && !quoted:
			b.WriteString(s.through("'"))
		case c == '\\' && s.at < len(s.text):
			b.WriteString(strings.Trim(s.text[s.at:s.at+1], "\n"))
			s.at++
		case c == '`':
			b.WriteString(s.output(s.through("`")))
		case c == '$':
			split = split || (!quoted && b.Len() == 0)
			b.WriteString(s.expansion())
		default:
			b.WriteByte(c)
		}
	}
	if split {
		return strings.Fields(b.String())
	}
	return []string{b.String()}
}

// through returns the text up to the delimiter, and moves past it.
func (s *shell) through(delimiter string) string {
	text, _, _ := strings.Cut(s.text[s.at:], delimiter)
	s.at = min(s.at+len(text)+len(delimiter), len(s.text))
	return text
}

// enclosed returns the text between the bracket at the current position and its counterpart, and moves past it.
func (s *shell) enclosed(opening, closing byte) string {
	start := s.at + 1
	for depth := 0; s.at < len(s.text); s.at++ {
		switch s.text[s.at] {
		case opening:
			depth++
		case closing:
			if depth--; depth == 0 {
				s.at++
				return s.text[start : s.at-1]
			}
		}
	}
	return s.text[start:]
}

var variableName = regexp.MustCompile(`^[A-Za-z_]\w*`)

// expansion evaluates what follows a dollar sign.
func (s *shell) expansion() string {
	var name, operator string
	switch rest := s.text[s.at:]; {
	case strings.HasPrefix(rest, "("):
		return s.output(s.enclosed('(', ')'))
	case strings.HasPrefix(rest, "{"):
		inside := s.enclosed('{', '}')
		name = variableName.FindString(inside)
		operator = inside[len(name):]
	default:
		name = variableName.FindString(rest)
		s.at += len(name)
	}
	value, set := s.variables[name]
	fallback, hasDefault := strings.CutPrefix(operator, ":-")
	switch {
	case set && operator == "", hasDefault && value != "":
		return value
	case hasDefault && !strings.ContainsAny(fallback, "$`"):
		return strings.Trim(fallback, `"'`)
	default:
		return unknown
	}
}

// output is the output of a command, or the value of a variable that Kubernetes expands as $(NAME).
func (s *shell) output(command string) string {
	if command == "hostname" || command == "hostname -s" {
		command = "HOSTNAME"
	}
	if value, set := s.variables[command]; set {
		return value
	}
	return unknown
}
