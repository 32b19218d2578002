// Command chaos checks that etcd under Quorate loses no acknowledged write. docs/develop/chaos.md explains it.
//
//	chaos [flags] run                full scenarios, with faults that are drawn from a seed
//	chaos [flags] life               one cluster and one operator process, for as long as -for says
//	chaos [flags] move               a scenario that begins with the takeover of a hand-written StatefulSet
//	chaos [flags] disasters          majorities that are lost for good, and recovered as the status says
//	chaos [flags] large SIZE         a scenario with a database of that size, such as 2Gi
//	chaos [flags] mutants [NAME]...  operators with deliberate bugs, which the verdict must catch
//	chaos [flags] unhealed [NAME]... faults that no one heals, which the operator must repair or report
//	chaos [flags] compare            each fault alone, with the operator and without it
//	chaos [flags] sample             a small scenario, as in testdata
//	chaos judge DIRECTORY...         the verdict and the picture of saved scenarios again
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/test/chaos/scenario"
)

var (
	seed   = flag.Uint64("seed", rand.Uint64N(1e6), "seed of the first scenario; each further one takes the next")
	length = flag.Duration("for", 10*time.Minute, "about how long to run; a scenario always runs to its end")
	count  = flag.Uint("disasters", 7, "how many disasters to cause")
	output = flag.String("dir", "bin/chaos", "directory for histories, pictures and logs")
)

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := command(ctx, flag.Arg(0), flag.Args()[min(1, flag.NArg()):])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "chaos:", err)
		os.Exit(1)
	}
}

func command(ctx context.Context, name string, args []string) error {
	r := &runner{dir: *output, out: os.Stdout}
	plans := map[string]scenario.Plan{
		"life": scenario.Life(*seed, *length), "move": scenario.Takeover(*seed), "sample": scenario.Sample(),
	}
	var do func() error
	switch {
	case name == "judge" && len(args) > 0:
		return r.judgeAgain(args)
	case name == "run" && len(args) == 0:
		do = func() error { return r.run(ctx, *seed, *length) }
	case plans[name].Name != "" && len(args) == 0:
		do = func() error { return r.inRounds(ctx, [][]scenario.Plan{{plans[name]}}) }
	case name == "disasters":
		do = func() error { return r.disasters(ctx, *seed, int(*count)) }
	case name == "large" && len(args) == 1:
		size, err := resource.ParseQuantity(args[0])
		if err != nil || size.Value() <= 0 {
			return fmt.Errorf("%q is not a database size: use a quantity such as 2Gi", args[0])
		}
		do = func() error { return r.inRounds(ctx, [][]scenario.Plan{{scenario.Large(*seed, size.Value())}}) }
	case name == "mutants" || name == "lies": // its former name
		do = func() error { return r.runMutants(ctx, args) }
	case name == "unhealed":
		do = func() error { return r.unhealed(ctx, args) }
	case name == "compare" && len(args) == 0:
		do = func() error { return r.compare(ctx) }
	default:
		return errors.New("usage: chaos [flags] run | life | move | disasters | large SIZE | mutants [NAME]... | " +
			"unhealed [NAME]... | compare | sample | judge DIR [DIR]")
	}
	if err := r.connect(ctx); err != nil {
		return err
	}
	return do()
}
