package network

import (
	"bytes"
	"encoding/json"
	"iter"
	"slices"
)

// splitJSON yields the encoded elements of an array, or an object's keys and values in turn. It neither copies nor
// validates them. encoding/json does both at each level, which takes eight times a release's size in memory.
func splitJSON(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		depth, start := 0, 0
		for i := 0; i < len(text); i++ {
			switch text[i] {
			case '"':
				i = findClosingQuote(text, i+1)
			case '{', '[':
				depth++
				if depth == 1 {
					start = i + 1
				}
			case '}', ']', ',', ':':
				if depth == 1 {
					part := bytes.TrimSpace(text[start:i])
					if len(part) == 0 || !yield(part) {
						return
					}
					start = i + 1
				}
				if text[i] == '}' || text[i] == ']' {
					depth--
				}
			}
		}
	}
}

func findClosingQuote(text []byte, at int) int {
	for at < len(text) && text[at] != '"' {
		if text[at] == '\\' {
			at++
		}
		at++
	}
	return at
}

// findFields returns the encoded values of an object's fields with these names.
func findFields(object []byte, names ...string) map[string][]byte {
	fields := map[string][]byte{}
	isKey, wanted := true, -1
	for part := range splitJSON(object) {
		if isKey {
			key := bytes.Trim(part, `"`)
			wanted = slices.IndexFunc(names, func(name string) bool { return name == string(key) })
		} else if wanted >= 0 {
			fields[names[wanted]] = part
		}
		isKey = !isKey
	}
	return fields
}

// decodeString returns an empty string for a field that is missing.
func decodeString(encoded []byte) (text string, err error) {
	if encoded != nil {
		err = json.Unmarshal(encoded, &text)
	}
	return text, err
}
