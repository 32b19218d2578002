package sim

import (
	"flag"
	"os"
	"path/filepath"
	"runtime/debug"
	"testing"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

var (
	gateFlag   = flag.Bool("sim.gate", false, "play all fixed and stored schedules, check their coverage, and run the mutants")
	forFlag    = flag.Duration("sim.for", 0, "play new schedules for this long instead of the fixed ones")
	seedFlag   = flag.Uint64("sim.seed", 0, "the seed of the first schedule (default 1, or random with -sim.for)")
	themesFlag = flag.String("sim.themes", "", "the themes of every schedule, separated by commas (default: random)")
	focusFlag  = flag.String("sim.focus", "", "a regular expression for the actions that are drawn every other time")
	reachFlag  = flag.String("sim.reach", "", `save the first schedule that reaches this, such as "step Compact"`)
	shrinkFlag = flag.Int("sim.shrink", 100, "how many shorter schedules are tried for each failure")
	replayFlag = flag.String("sim.replay", "", "the file that TestRegressions replays, with its trace")
	updateFlag = flag.Bool("sim.update", false, "replace each schedule that does not catch its mutant with one that does")

	disastersFlag = flag.Uint64("sim.disasters", 0, "how many disasters TestRecovery_AfterAPast draws (default 15, or 100 with -sim.gate)")
	statusesFlag  = flag.String("sim.statuses", "", "the directory in which TestStatuses records statuses and events")
)

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	debug.SetGCPercent(400) // a schedule allocates much and keeps little, so this saves a fifth of the time
	os.Exit(m.Run())
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
		t.Fatal(err)
	}
}

func moduleRoot(t *testing.T) string {
	t.Helper()
	root, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	return root
}
