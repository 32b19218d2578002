package reasons

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

var shellWord = regexp.MustCompile(`^[-\w/.:,@%+][-\w/.:,@%+=]*$`)

// ShellQuote returns one word for bash or zsh. Every word of an advised command that Kubernetes has not validated must
// pass through it: whoever chose the word is not always the administrator who pastes the command.
func ShellQuote(word string) string {
	switch {
	case shellWord.MatchString(word):
		return word
	case utf8.ValidString(word) && !strings.ContainsFunc(word, needsEscape):
		return "'" + word + "'"
	}
	var quoted strings.Builder
	for _, b := range []byte(word) {
		if b < ' ' || b > '~' || strings.IndexByte(`'\!`, b) >= 0 {
			fmt.Fprintf(&quoted, `\x%02x`, b)
		} else {
			quoted.WriteByte(b)
		}
	}
	return "$'" + quoted.String() + "'"
}

// needsEscape reports whether single quotes cannot show the character as it is.
func needsEscape(r rune) bool { return r == '\'' || r == '\\' || !strconv.IsPrint(r) }
