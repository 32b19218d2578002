package gate

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestPart(t *testing.T) {
	type run struct {
		pause, join, failed float64
		err                 error
	}
	lost := errors.New("lost a write")
	for name, tc := range map[string]struct {
		args string
		// runs are exactly those that must happen.
		runs   []run
		passes bool
		prints string
	}{
		"a good part runs once":      {"-enforce", []run{{}}, true, "0 of 2 limits"},
		"one long pause":             {"-enforce", []run{{pause: 2}, {}}, true, "in only one of two runs: pause: 2"},
		"a confirmed pause":          {"-enforce", []run{{pause: 2}, {pause: 3}}, false, "problem: pause: 2"},
		"one regression":             {"-enforce", []run{{join: 9}, {}}, true, "in only one of two runs: join: 9"},
		"a confirmed regression":     {"-enforce", []run{{join: 9}, {join: 8}}, false, "1 of 1 figures regressed"},
		"another time in each run":   {"-enforce", []run{{pause: 2}, {join: 9}}, true, "in only one of two runs: join: 9"},
		"a count is final":           {"-enforce", []run{{pause: 2, failed: 1}}, false, "problem: failed writes"},
		"a count in the second run":  {"-enforce", []run{{pause: 2}, {failed: 1}}, false, "problem: failed writes"},
		"an error is final":          {"-enforce", []run{{pause: 2, err: lost}}, false, "FAIL: scale: lost"},
		"an error in the second run": {"-enforce", []run{{pause: 2}, {err: lost}}, false, "FAIL: scale: lost"},
		"no repeat without -enforce": {"", []run{{pause: 2}}, true, "WOULD FAIL"},
	} {
		t.Run(name, func(t *testing.T) {
			g, err := open(t, recorded, tc.args)
			if err != nil {
				t.Fatal(err)
			}
			runs := 0
			err = g.Part(t.Context(), "scale", func() error {
				r := tc.runs[runs%len(tc.runs)]
				runs++
				g.LimitTime("pause", r.pause, 1)
				g.Limit("failed writes", r.failed, 0)
				g.Compare(join(r.join, 10)[0])
				return r.err
			})
			// A later part is neither repeated for these problems, nor does it erase them.
			err = errors.Join(err, g.Part(t.Context(), "later", func() error { runs++; return nil }))
			var out strings.Builder
			passed := g.Finish(&out, err)
			if passed != tc.passes || runs != len(tc.runs)+1 || !strings.Contains(out.String(), tc.prints) {
				t.Errorf("passed is %t after %d runs of both parts:\n%s", passed, runs, out.String())
			}
		})
	}
}

func TestPart_Interrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := New("b").Part(ctx, "scale", func() error { return errors.New("it ran") }); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the interrupt", err)
	}
}
