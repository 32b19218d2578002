package metadata

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// True is how a record stores a flag that is set.
const True = "true"

// Decoder reads what an object records as strings, and keeps the first error, so that a decoder reads as a list.
type Decoder struct {
	Values map[string]string
	Err    error
}

// Fail records a problem with a key, unless there was an earlier one.
func (r *Decoder) Fail(key, problem string) {
	if r.Err == nil {
		r.Err = fmt.Errorf("%s %s: the value was edited or not written by the operator; restore it", key, problem)
	}
}

// Text is a record that must be there.
func (r *Decoder) Text(key string) string {
	v := r.Values[key]
	if v == "" {
		r.Fail(key, "is missing")
	}
	return v
}

// Positive is a number of at least 1 that must be there.
func (r *Decoder) Positive(key string) int64 {
	n, err := strconv.ParseInt(r.Values[key], 10, 64)
	if err != nil || n < 1 {
		r.Fail(key, fmt.Sprintf("is %q, not a positive number", r.Values[key]))
		return 0
	}
	return n
}

// ID is an etcd ID that must be there.
func (r *Decoder) ID(key string) uint64 {
	id, err := ParseID(r.Values[key])
	if err != nil || id == 0 {
		r.Fail(key, fmt.Sprintf("is %q, not an etcd ID", r.Values[key]))
		return 0
	}
	return id
}

// Time is a point in time; zero when it is not recorded.
func (r *Decoder) Time(key string) time.Time {
	if r.Values[key] == "" {
		return time.Time{}
	}
	t, err := time.Parse(time.RFC3339, r.Values[key])
	if err != nil {
		r.Fail(key, fmt.Sprintf("is %q, not a timestamp", r.Values[key]))
	}
	return t
}

// IDs is a comma-separated list of etcd IDs, which may be empty but must be there: to take a lost list for an empty one
// could start a member empty.
func (r *Decoder) IDs(key string) []uint64 {
	value, found := r.Values[key]
	if !found {
		r.Fail(key, "is missing")
	}
	if value == "" {
		return nil
	}
	var list []uint64
	for s := range strings.SplitSeq(value, ",") {
		id, err := ParseID(s)
		if err != nil || id == 0 {
			r.Fail(key, fmt.Sprintf("has %q, not an etcd ID", s))
		}
		list = append(list, id)
	}
	return list
}

// FormatIDs is the inverse of Decoder.IDs.
func FormatIDs(ids []uint64) string {
	parts := make([]string, 0, len(ids))
	for _, id := range ids {
		parts = append(parts, FormatID(id))
	}
	return strings.Join(parts, ",")
}

// Flag is true, false, or absent, which is false. Anything else is an error: to take it for false could start a
// retired volume.
func (r *Decoder) Flag(key string) bool {
	switch v := r.Values[key]; v {
	case True:
		return true
	case "", "false":
		return false
	default:
		r.Fail(key, fmt.Sprintf("is %q, neither true nor false", v))
		return false
	}
}

// SetAnnotation sets one annotation, without changing a map that the object may share.
func SetAnnotation(obj metav1.Object, key, value string) {
	obj.SetAnnotations(Merge(obj.GetAnnotations(), map[string]string{key: value}))
}

// SetFlag sets an annotation to True, or removes it.
func SetFlag(obj metav1.Object, key string, on bool) {
	if on {
		SetAnnotation(obj, key, True)
		return
	}
	annotations := Merge(obj.GetAnnotations(), nil)
	delete(annotations, key)
	obj.SetAnnotations(annotations)
}
