package disaster

import (
	"errors"
	"testing"
)

func TestRecord_Match(t *testing.T) {
	r := record{{"a", "1"}, {"b", "2"}, {"a", ""}, {"b", "4"}}
	for name, test := range map[string]struct {
		keys map[string]string
		kept int
	}{
		"every write":                   {map[string]string{"b": "4"}, 4},
		"all that a source held":        {map[string]string{"b": "2"}, 3},
		"a deleted key is back":         {keys: map[string]string{"a": "1", "b": "2"}},
		"a write in the middle is lost": {keys: map[string]string{"a": "1", "b": "4"}},
		"the cluster is empty":          {},
	} {
		if kept, err := r.match(test.keys, 3); kept != test.kept || errors.Is(err, ErrLost) != (test.kept == 0) {
			t.Errorf("%s: %d writes are kept, error %v; want %d", name, kept, err, test.kept)
		}
	}
}
