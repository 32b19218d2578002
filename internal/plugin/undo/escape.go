package undo

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Invariant: keys and values reach a terminal only through the functions in this file. They escape instead of dropping
// characters, so that different keys never print as the same text.

// Escape writes backslashes, invalid UTF-8 and all characters that are not printable as Go does.
func Escape(b []byte) string {
	quoted := strconv.Quote(string(b))
	return strings.ReplaceAll(quoted[1:len(quoted)-1], `\"`, `"`)
}

// Quote returns an ordinary key as it is, and any other as a Go string.
func Quote(key []byte) string {
	quoted := strconv.Quote(string(key))
	if len(key) == 0 || quoted[1:len(quoted)-1] != string(key) || strings.Contains(quoted, " ") {
		return quoted
	}
	return string(key)
}

// isText reports whether a value is for people to read. Text is escaped all the same.
func isText(value []byte) bool {
	return utf8.Valid(value) && !strings.ContainsFunc(string(value), func(r rune) bool {
		return r < ' ' && !strings.ContainsRune("\t\n\r\x1b", r)
	})
}

// briefBytes is how much of a value fits on a line.
const briefBytes = 60

// brief describes a value of a size on one line, given its beginning.
func brief(value []byte, size int) string {
	if size > briefBytes {
		end := briefBytes
		for end > briefBytes-utf8.UTFMax && !utf8.RuneStart(value[end]) {
			end--
		}
		value = value[:end]
	}
	switch {
	case !isText(value):
		return fmt.Sprintf("(binary, %s)", count(size, "byte"))
	case len(value) < size:
		return fmt.Sprintf("%q... (%s)", value, count(size, "byte"))
	default:
		return fmt.Sprintf("%q", value)
	}
}

func count[N int | int64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
