package recorder

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

func at(second int) time.Time { return time.Unix(1_700_000_000+int64(second), 0) }

// recordOf has a request that ends at each of the seconds. A negative number is a request that failed.
func recordOf(seconds ...int) Record {
	var requests []Request
	for i, second := range seconds {
		r := Request{Key: fmt.Sprint(i), End: at(max(second, -second))}
		if second < 0 {
			r.Err = errors.New("refused")
		}
		requests = append(requests, r)
	}
	return NewRecord(at(0), requests)
}

func TestRecord_LongestGap(t *testing.T) {
	for name, test := range map[string]struct {
		record Record
		want   time.Duration
	}{
		"no requests":                     {recordOf(), 0},
		"before the first acknowledgment": {recordOf(3, 4), 3 * time.Second},
		"a failure does not end it":       {recordOf(1, -3, 6, 7), 5 * time.Second},
		"until the last failure":          {recordOf(1, 2, -4, -9), 7 * time.Second},
	} {
		if got := test.record.LongestGap; got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestRecord_LongestPause(t *testing.T) {
	r := recordOf(10, 11, -12, 14, 15)
	for period, want := range map[[2]int][2]int{{0, 15}: {0, 10}, {10, 15}: {11, 14}, {10, 20}: {15, 20}, {10, 13}: {11, 13}} {
		if got := r.LongestPause(at(period[0]), at(period[1])); got != (Pause{at(want[0]), at(want[1])}) {
			t.Errorf("within %v: got %v, want the seconds %v", period, got, want)
		}
	}
}

func TestLost_ChecksEveryReading(t *testing.T) {
	acknowledged := map[string]string{"a": "1", "b": "2", "c": ""}
	if got := Lost(acknowledged, acknowledged, map[string]string{"a": "1", "b": "old", "d": "4"}); !slices.Equal(got, []string{"b", "c"}) {
		t.Errorf("got %q, want b and c", got)
	}
}
