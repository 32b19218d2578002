package undo

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
)

// jsonStep is a line of JSON output, escaped like jsonChange. A state is missing if the key does not exist in it.
type jsonStep struct {
	Action    string     `json:"action"`
	Key       string     `json:"key"`
	KeyBase64 []byte     `json:"keyBase64"`
	Past      *jsonValue `json:"past,omitempty"`
	Present   *jsonValue `json:"present,omitempty"`
}

type jsonValue struct {
	Value       string `json:"value"`
	ValueBase64 []byte `json:"valueBase64"`
	Lease       string `json:"lease,omitempty"`
	Revision    int64  `json:"revision,omitempty"`
}

func newJSONValue(value []byte, lease, revision int64) *jsonValue {
	v := &jsonValue{Value: Escape(value), ValueBase64: append([]byte{}, value...), Revision: revision}
	if lease != 0 {
		v.Lease = leaseText(lease)
	}
	return v
}

// PrintJSON writes a line for each key that differs, with both values in full. The request must have ShowAll.
func (p *Plan) PrintJSON(ctx context.Context, out io.Writer) error {
	encoder := json.NewEncoder(out)
	return p.steps.read(func(s step) error {
		line := jsonStep{Action: wording[s.Action].name, Key: Escape(s.Key), KeyBase64: s.Key}
		if !s.Absent {
			line.Past = newJSONValue(s.Value, s.Lease, 0)
		}
		if s.Guard != 0 {
			line.Present = newJSONValue(s.Old, s.OldLease, s.Guard)
		}
		return cmp.Or(encoder.Encode(line), ctx.Err())
	})
}
