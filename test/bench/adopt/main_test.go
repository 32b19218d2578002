package main

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

func TestFigure_Enforced(t *testing.T) {
	for pause, want := range map[time.Duration]bool{8 * time.Second: true, 16 * time.Second: true, 26 * time.Second: false} {
		g := gate.New("bench-adopt")
		o, err := parse(g, []string{"-enforce", "-records", "../testdata/recorded.csv"})
		if err != nil {
			t.Fatal(err)
		}
		g.Compare(o.pauseFigure(pause))
		var out strings.Builder
		if passed := g.Finish(&out, nil); passed != want {
			t.Errorf("with a pause of %s, passed is %t:\n%s", pause, passed, out.String())
		}
	}
}
