package owned

import (
	"fmt"
	"slices"
	"strings"
)

// keyedLists are the lists to which others may add items, by the name of their field. Any other list is one value.
var keyedLists = map[string]struct {
	key string
	// shared means that others may also add fields to an item. Otherwise the item is one value, because its fields
	// exclude each other, as the sources of a volume do.
	shared bool
}{
	"containers":       {"name", true},
	"initContainers":   {"name", true},
	"ports":            {"name", true},
	"volumes":          {"name", false},
	"volumeMounts":     {"mountPath", false},
	"env":              {"name", false},
	"imagePullSecrets": {"name", false},
	"hostAliases":      {"ip", false},
}

// order has the keys of a keyed list's items. Keys without an item are ignored.
type order []string

// orderKey is where a keyed list has its order. No field or label has that name.
const orderKey = ""

func isList(content tree) bool { return content[orderKey] != nil }

func isItem(key string) bool { return strings.HasSuffix(key, "]") }

// indexLists turns each keyed list into a tree with a field "[KEY]" for each item, so that it is merged like a map. An
// item that is one value is wrapped in a list.
func indexLists(content tree) tree {
	for field, value := range content {
		switch value := value.(type) {
		case tree:
			indexLists(value)
		case []any:
			if _, keyed := keyedLists[field]; keyed {
				content[field] = indexItems(field, value)
			}
		}
	}
	return content
}

func indexItems(field string, items []any) tree {
	list, keys := tree{}, order{}
	for _, value := range items {
		item, _ := value.(tree)
		key := fmt.Sprintf("[%v]", item[keyedLists[field].key])
		for list[key] != nil { // Kubernetes accepts duplicate variables, and unnamed ports
			key += "[again]"
		}
		if keys = append(keys, key); keyedLists[field].shared {
			list[key] = indexLists(item)
		} else {
			list[key] = []any{item}
		}
	}
	list[orderKey] = keys
	return list
}

// restoreLists returns the value as it was before indexLists.
func restoreLists(value any) any {
	content, nested := value.(tree)
	if !nested {
		return value
	}
	if keys, keyed := content[orderKey].(order); keyed {
		items := []any{}
		for _, key := range keys {
			if content[key] != nil {
				items = append(items, restoreLists(unwrapItem(content[key])))
			}
		}
		return items
	}
	restored := tree{}
	for key, inner := range content {
		restored[key] = restoreLists(inner)
	}
	return restored
}

func unwrapItem(item any) any {
	if wrapped, is := item.([]any); is {
		return wrapped[0]
	}
	return item
}

// mergeOrder puts the wanted items in their order, and leaves the others in their places. Moving an item of a Pod
// template would restart the Pod.
func mergeOrder(live, wanted tree) (merged order) {
	has, _ := live[orderKey].(order)
	wants, _ := wanted[orderKey].(order)
	rest := wants
	for _, key := range has {
		if slices.Contains(wants, key) {
			key, rest = rest[0], rest[1:]
		}
		merged = append(merged, key)
	}
	return append(merged, rest...)
}
