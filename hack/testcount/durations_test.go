package main

import (
	"io"
	"strings"
	"testing"
)

func TestDurations_SlowestFirstWithParallelSubtests(t *testing.T) {
	const events = `{"Action":"pass","Package":"p","Test":"TestQuick","Elapsed":0.5}
{"Action":"pass","Package":"p","Test":"TestSerial/a","Elapsed":2}
{"Action":"pass","Package":"p","Test":"TestSerial","Elapsed":3}
{"Action":"pass","Package":"p","Test":"TestParallel/a/nested","Elapsed":4}
{"Action":"pass","Package":"p","Test":"TestParallel/a","Elapsed":4}
{"Action":"fail","Package":"p","Test":"TestParallel/b","Elapsed":5}
{"Action":"fail","Package":"p","Test":"TestParallel","Elapsed":0}
{"Action":"skip","Package":"p","Test":"TestSkipped","Elapsed":0}
{"Action":"fail","Package":"p","Elapsed":12}
`
	r := newReport(io.Discard, false)
	if err := r.read(strings.NewReader(events)); err != nil {
		t.Fatal(err)
	}
	if len(r.durations) != 3 {
		t.Errorf("recorded %v, want the three tests that ran", r.durations)
	}
	var out strings.Builder
	printSlowest(&out, r.durations)
	const want = "\nSlowest tests:\n    9.0s  TestParallel (p)\n    3.0s  TestSerial (p)\n"
	if out.String() != want {
		t.Errorf("printed %q, want %q", out.String(), want)
	}
}
