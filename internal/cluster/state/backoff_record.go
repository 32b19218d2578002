package state

import (
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// countSuffix names the key of a backoff's count. The count has its own key, because the target takes up the
// rest of the value.
const countSuffix = "-count"

// WithBackoff returns annotations, or a ConfigMap's data, with the record under the key. A zero record adds nothing.
func WithBackoff(values map[string]string, key string, b Backoff) map[string]string {
	if b.At.IsZero() {
		return values
	}
	return metadata.Merge(values, map[string]string{
		key:               strings.TrimSpace(b.At.UTC().Format(time.RFC3339) + " " + b.Target),
		key + countSuffix: strconv.Itoa(b.Count),
	})
}

// ParseBackoff reads the record that WithBackoff has stored under the key. A record without a valid time counts as no
// attempt, and a record without a count as the first attempt.
func ParseBackoff(values map[string]string, key string) Backoff {
	when, target, _ := strings.Cut(values[key], " ")
	at, err := time.Parse(time.RFC3339, when)
	if err != nil {
		return Backoff{}
	}
	count, _ := strconv.Atoi(values[key+countSuffix])
	return Backoff{At: at, Count: max(count, 1), Target: target}
}
