package cli

import (
	"strings"
	"testing"
)

func TestProgressBar_DrawsOnlyOnATerminal(t *testing.T) {
	t.Parallel()
	for _, terminal := range []bool{true, false} {
		var out strings.Builder
		bar := &ProgressBar{out: &out, terminal: terminal}
		bar.Report(Stage{Name: "Reading", CountsBytes: true}, 1<<20, 2<<20)
		bar.Clear()
		got := out.String()
		drawnAndCleared := strings.Contains(got, "50%") && strings.HasSuffix(got, " \r")
		if drawnAndCleared != terminal || (got == "") == terminal {
			t.Errorf("with a terminal %t: printed %q", terminal, got)
		}
	}
}
