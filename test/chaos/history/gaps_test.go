package history

import (
	"slices"
	"testing"
)

func TestGaps_SubtractIdleTime(t *testing.T) {
	for name, tc := range map[string]struct{ idle, want []Span }{
		"idle at other times":            {[]Span{{0, 5}, {60, 70}}, []Span{{10, 50}}},
		"an outage outlasts the idling":  {[]Span{{5, 20}}, []Span{{20, 50}}},
		"an outage precedes the idling":  {[]Span{{40, 60}}, []Span{{10, 40}}},
		"idle twice during one outage":   {[]Span{{15, 20}, {30, 35}}, []Span{{10, 15}, {20, 30}, {35, 50}}},
		"idle throughout, for two steps": {[]Span{{5, 30}, {30, 55}}, nil},
	} {
		h := History{Chapters: []Chapter{{Span: Span{10, 50}}}, Idle: tc.idle}
		if got := h.Gaps(); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v, want %v", name, got, tc.want)
		}
	}
}
