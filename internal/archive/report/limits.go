package report

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// The operator reads reports from any Pod that has an archiver's labels, and decoding multiplies the size of a list.
const (
	// maxBytes and maxHoles leave room for archivers of earlier releases, which send every hole, at about 105 bytes each.
	maxBytes = 4 << 20
	maxHoles = 30_000
	// maxHoleBytes limits one hole, and maxOtherBytes all that is not a hole.
	maxHoleBytes  = 1 << 10
	maxOtherBytes = 128 << 10
	// keptHoles are more than a status names.
	keptHoles = 100
)

// ErrTooLarge is the error for a report that is past a limit.
var ErrTooLarge = errors.New("its report is too large")

// WithNewestHoles returns the report as an archiver sends it. The archiver's own repairs need all holes.
func (r Report) WithNewestHoles() Report {
	older := max(0, len(r.Holes)-keptHoles)
	r.Holes, r.OlderHoles = r.Holes[older:], r.OlderHoles+older
	return r
}

// Decode reads a report within the limits, and keeps its newest holes.
func Decode(from io.Reader) (Report, error) {
	body, err := io.ReadAll(io.LimitReader(from, maxBytes+1))
	if err != nil {
		return Report{}, err
	}
	if len(body) > maxBytes {
		return Report{}, fmt.Errorf("%w: the limit is %d MiB", ErrTooLarge, maxBytes>>20)
	}
	var only struct {
		Holes json.RawMessage `json:"holes"`
	}
	if err := json.Unmarshal(body, &only); err != nil {
		return Report{}, err
	}
	if len(body)-len(only.Holes) > maxOtherBytes {
		return Report{}, fmt.Errorf("%w: the limit is %d KiB without the gaps", ErrTooLarge, maxOtherBytes>>10)
	}
	var rest struct {
		Report
		Holes json.RawMessage `json:"holes"`
	}
	if err := json.Unmarshal(body, &rest); err != nil {
		return Report{}, err
	}
	return rest.withHoles(only.Holes)
}

// withHoles decodes a list of holes one at a time. It may be absent.
func (r Report) withHoles(list json.RawMessage) (Report, error) {
	if len(list) == 0 || string(list) == "null" {
		return r, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(list))
	if first, err := decoder.Token(); err != nil || first != json.Delim('[') {
		return Report{}, errors.New("its gaps are not a list")
	}
	for count := 0; decoder.More(); count++ {
		var encoded json.RawMessage
		if err := decoder.Decode(&encoded); err != nil {
			return Report{}, err
		}
		if count == maxHoles || len(encoded) > maxHoleBytes {
			return Report{}, fmt.Errorf("%w: the limit is %d gaps of %d bytes", ErrTooLarge, maxHoles, maxHoleBytes)
		}
		var h Hole
		if err := json.Unmarshal(encoded, &h); err != nil {
			return Report{}, err
		}
		r.Holes = append(r.Holes, h)
		r = r.WithNewestHoles()
	}
	return r, nil
}
