package quantity

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
)

type record struct {
	Size   *resource.Quantity           `json:"size"`
	Limits map[string]resource.Quantity `json:"limits"`
	Text   string                       `json:"text"`
}

var (
	accepted = []string{
		`{"size": "8Gi", "limits": {"cpu": 4, "memory": "1.5e9", "other": "1e0003", "exa": "1E"}}`,
		`{"size": "0.1000000000000000055511151231257827021181583404541015625"}`,
		`{"size": "` + strings.Repeat("1", MaxLength) + `Ki"}`,
		`{"size": "1Gi", "text": "1e23456"}`,
		`{"size": "1Gi", "text": "\u1e23456 ` + strings.Repeat("7", 2*MaxLength) + `"}`,
	}
	refused = []string{
		`{"size": "1` + strings.Repeat("0", MaxLength) + `Ki"}`,
		`{"size": "1e-999999999"}`,
		`{"size": " E+999999999 "}`,
		`{"SIZE": "1e999999999", "size": "1"}`,
		`{"limits": {"cpu": "1.e1000"}}`,
	}
)

func TestUnmarshal_DecodesLikeJSON(t *testing.T) {
	for _, text := range accepted {
		var got, want record
		if err := errors.Join(Unmarshal([]byte(text), &got), json.Unmarshal([]byte(text), &want)); err != nil {
			t.Errorf("%.80s: %v", text, err)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%.80s: got %+v, want %+v", text, got, want)
		}
	}
}

func TestUnmarshal_RefusesLargeQuantities(t *testing.T) {
	for _, text := range refused {
		if err := Unmarshal([]byte(text), new(record)); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%.80s: the error is %v, want ErrTooLarge", text, err)
		}
	}
	if Unmarshal([]byte(`{"size": 1e-999999999}`), new(record)) == nil {
		t.Error("a large exponent without quotes was accepted")
	}
}

// A quantity that gets past the limits shows as a timeout, or as a large scale.
func FuzzUnmarshal(f *testing.F) {
	for _, text := range append(accepted, refused...) {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var r record
		if Unmarshal(data, &r) != nil || r.Size == nil {
			return
		}
		if scale := r.Size.AsDec().Scale(); scale > 2*MaxLength || scale < -2*MaxLength {
			t.Errorf("%q has the scale %d", data, scale)
		}
	})
}
