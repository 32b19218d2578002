package gather

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// LogField is a field of etcd's JSON.
type LogField struct{ Name, Value string }

// LogFields reads the fields in order; nil if the line is not JSON, as in a panic.
func LogFields(line string) []LogField {
	decoder := json.NewDecoder(strings.NewReader(line))
	if start, err := decoder.Token(); err != nil || start != json.Delim('{') {
		return nil
	}
	var fields []LogField
	for decoder.More() {
		name, err := decoder.Token()
		if err != nil {
			return nil
		}
		var value json.RawMessage
		if decoder.Decode(&value) != nil {
			return nil
		}
		fields = append(fields, LogField{Name: fmt.Sprint(name), Value: textOf(value)})
	}
	return fields
}

// textOf is a value without the quotes of JSON.
func textOf(value json.RawMessage) string {
	var text string
	if json.Unmarshal(value, &text) == nil && !bytes.Equal(value, []byte("null")) {
		return text
	}
	return string(value)
}
