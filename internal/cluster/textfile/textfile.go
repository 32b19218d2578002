// Package textfile decodes the files with credentials, keys and certificates that users save.
package textfile

import (
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode returns a text that begins with a byte order mark as UTF-8 without the mark. Windows editors write one, and
// PowerShell's > writes UTF-16. Any other content is returned as it is.
func Decode(content []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), content) // it replaces what is invalid
	return text
}
