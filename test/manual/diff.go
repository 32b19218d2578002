package manual

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// Diff is a change to the reader's manifest, as a diff block shows it.
type Diff struct {
	// Before and After are the parts of an object that the block shows.
	Before, After map[string]any
}

// ParseDiff reads a diff block.
func ParseDiff(text string) (Diff, error) {
	var before, after strings.Builder
	for line := range strings.Lines(text) {
		if !strings.Contains(" +-", line[:1]) {
			return Diff{}, fmt.Errorf("this line of a diff begins with neither a space, + nor -: %q", line)
		}
		if line[0] != '+' {
			before.WriteString(line[1:])
		}
		if line[0] != '-' {
			after.WriteString(line[1:])
		}
	}
	var d Diff
	if err := yaml.UnmarshalStrict([]byte(before.String()), &d.Before); err != nil {
		return d, fmt.Errorf("read the old side of a diff: %w", err)
	}
	if err := yaml.UnmarshalStrict([]byte(after.String()), &d.After); err != nil {
		return d, fmt.Errorf("read the new side of a diff: %w", err)
	}
	return d, nil
}

// Edit changes the first object of the diff's kind in a file, as docs/operate/change.md#edit-your-manifest says.
func (d Diff) Edit(file string) (string, error) {
	const between = "\n---\n"
	documents := strings.Split(file, between)
	for i, document := range documents {
		var object map[string]any
		if err := yaml.Unmarshal([]byte(document), &object); err != nil {
			return "", fmt.Errorf("read the manifest: %w", err)
		}
		if object["kind"] == d.After["kind"] {
			edited, err := yaml.Marshal(add(remove(object, d.Before), d.After))
			documents[i] = string(edited)
			return strings.Join(documents, between), err
		}
	}
	return "", fmt.Errorf("the manifest has no object of the diff's kind: %v", d.After["kind"])
}

// remove deletes the values that a diff shows. A key without a value is only context.
func remove(object, shown map[string]any) map[string]any {
	for key, value := range shown {
		if inner, isMap := value.(map[string]any); isMap {
			have, _ := object[key].(map[string]any)
			remove(have, inner)
		} else if value != nil {
			delete(object, key)
		}
	}
	return object
}

func add(have, shown any) any {
	switch shown := shown.(type) {
	case map[string]any:
		object, exists := have.(map[string]any)
		if !exists {
			object = map[string]any{}
		}
		for key, value := range shown {
			if value != nil {
				object[key] = add(object[key], value)
			}
		}
		return object
	case []any:
		list, _ := have.([]any)
		for _, item := range shown {
			if !slices.ContainsFunc(list, func(other any) bool { return reflect.DeepEqual(item, other) }) {
				list = append(list, item)
			}
		}
		return list
	default:
		return shown
	}
}
