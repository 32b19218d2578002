package pressure

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestDescribe(t *testing.T) {
	got := describe(fstest.MapFS{
		"pressure/cpu": {Data: []byte("some avg10=97.60 avg60=80.12 avg300=41.00 total=9\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=0\n")},
		"pressure/io":  {Data: []byte("some avg10=3.00 avg60=2.00 avg300=1.00 total=9\nfull avg10=1.00 avg60=1.00 avg300=0.00 total=5\n")},
		"loadavg":      {Data: []byte("21.30 14.02 9.80 12/900 4711\n")},
	})
	const want = "CPU pressure: 98% in 10 s, 80% in 1 min, 41% in 5 min; I/O pressure: 3% in 10 s, 2% in 1 min, 1% in 5 min; load: 21.30"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestDescribe_UnreadableIsUnknown(t *testing.T) {
	got := describe(fstest.MapFS{"pressure/cpu": {}})
	if strings.Count(got, "unknown") != 3 || strings.Contains(got, "%") {
		t.Errorf("got %s, want three unknown figures", got)
	}
}
