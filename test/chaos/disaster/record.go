package disaster

import (
	"errors"
	"fmt"
	"maps"
)

// ErrLost means that a recovery broke the guarantee.
var ErrLost = errors.New("LOST")

// write sets a key, or deletes it if the value is empty.
type write struct{ key, value string }

// record is what the only client wrote, in order. All writes but the last were acknowledged.
type record []write

// match returns after how many writes the cluster had exactly these keys. It fails if that is fewer than held, the
// writes that an intact source is known to have, or if the cluster never had them.
func (r record) match(keys map[string]string, held int) (int, error) {
	past, found := map[string]string{}, -1
	for n := 0; ; n++ {
		if maps.Equal(past, keys) {
			found = n
		}
		if n == len(r) {
			break
		}
		if past[r[n].key] = r[n].value; r[n].value == "" {
			delete(past, r[n].key)
		}
	}
	switch {
	case found < 0:
		return 0, fmt.Errorf("%w: the cluster serves %d keys in a state that never existed", ErrLost, len(keys))
	case found < held:
		return 0, fmt.Errorf("%w: the cluster has %d writes, but an intact source held %d", ErrLost, found, held)
	default:
		return found, nil
	}
}
