// Command testcount runs `go test` in one or more modules. It prints failures in full, one line for each other package,
// and a summary line with the test counts:
//
//	testcount [-v] [-out FILE] [-first PACKAGE] [-lock FILE] [-module DIR]... -- [flags of go test] PACKAGES
//	testcount -sum FILE...
//
// -out lists the slowest tests, and writes the summary and the duration of every test to a file. -sum adds up the
// counts in such files. The command fails if a test failed, if go test itself failed, or if no test ran. Package
// patterns begin with a dot, as in ./..., and flags do not.
//
// -first starts a slow package of the first module before the others, so that it does not run alone at the end.
//
// A test whose only failure is marked as a timeout (package test/verdict) is retried once, alone, after all others.
// If it passes then, it counts as passed, and the closing lines list it as FLAKY with the start of its first output.
// A test is retried with all its subtests, and only if every failed subtest timed out. Retries also wait for the other
// testcount commands that have the same -lock.
//
// Every other failure is final: a wrong result, a broken promise, a data race, a panic, the -timeout of go test, and a
// failure of the package outside its tests. Nothing is retried if more than ten tests failed.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "testcount:", err)
		os.Exit(1)
	}
}

// options are the command line.
type options struct {
	modules []string
	first   string
	out     string
	lock    string
	stream  bool
	sum     bool
	args    []string
}

func parse(args []string) (options, error) {
	var o options
	flags := flag.NewFlagSet("testcount", flag.ContinueOnError)
	flags.BoolVar(&o.stream, "v", false, "print all output of the tests as it comes")
	flags.BoolVar(&o.sum, "sum", false, "add up the files that are named")
	flags.StringVar(&o.out, "out", "", "file to write the counts to")
	flags.StringVar(&o.first, "first", "", "package of the first module to start before the others")
	flags.StringVar(&o.lock, "lock", "", "file shared with other runs, whose tests must end before a retry")
	flags.Func("module", "directory of a module to test; may be repeated (default the working directory)",
		func(dir string) error {
			o.modules = append(o.modules, dir)
			return nil
		})
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	o.args = flags.Args()
	if len(o.args) == 0 {
		return o, errors.New("nothing to do: name packages, or files with -sum")
	}
	if len(o.modules) == 0 {
		o.modules = []string{"."}
	}
	return o, nil
}

// arguments are those of go test in the module with this index. go test starts packages in the order given, once each.
func (o options) arguments(module int) []string {
	packages := slices.IndexFunc(o.args, func(arg string) bool { return strings.HasPrefix(arg, ".") })
	if module > 0 || o.first == "" || packages < 0 {
		return o.args
	}
	return slices.Insert(slices.Clone(o.args), packages, o.first)
}

func run(args []string, stdout io.Writer) error {
	o, err := parse(args)
	if err != nil {
		return err
	}
	if o.sum {
		return sum(o.args, stdout)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	unlock, err := lock(o.lock, syscall.LOCK_SH)
	if err != nil {
		return err
	}
	var total counts
	var failures []failure
	var durations []duration
	for i, module := range o.modules {
		r := test(module, o.arguments(i), o.stream, stdout)
		total = total.plus(r.passed)
		failures = append(failures, r.failures...)
		durations = append(durations, r.durations...)
	}
	unlock()
	failed, flaky := runAgain(ctx, o, failures, stdout)
	result := outcome{counts: total.plus(failed), Durations: slowestFirst(durations)}
	for _, f := range flaky {
		result.Flaky = append(result.Flaky,
			fmt.Sprintf("FLAKY: %s timed out, and passed on retry. It had printed:\n%.*s", f, reminder, f.printed))
	}
	if o.out != "" {
		printSlowest(stdout, durations)
		if err := result.write(o.out); err != nil {
			return err
		}
	}
	result.print(stdout)
	return result.verdict()
}

// sum adds up the files that exist: a file is missing when its tests were not reached.
func sum(files []string, stdout io.Writer) error {
	var total outcome
	for _, file := range files {
		result, err := readOutcome(file)
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		total.counts = total.plus(result.counts)
		total.Flaky = append(total.Flaky, result.Flaky...)
	}
	total.print(stdout)
	return nil
}

// test runs go test in one module. A go test that fails without a test, or cannot run, is a failure too.
func test(module string, args []string, stream bool, stdout io.Writer) *report {
	r := newReport(stdout, stream)
	cmd := exec.Command("go", append([]string{"test", "-json"}, args...)...)
	cmd.Dir = filepath.Clean(module)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err == nil {
		// A terminal's interrupt reaches go test as well, which ends and is waited for: what ran is still counted.
		err = errors.Join(r.read(events), cmd.Wait())
	}
	if err != nil && len(r.failures) == 0 {
		r.print("go test in %s: %v\n", module, err)
		r.failures = []failure{{pkg: module, counts: counts{Failed: 1}}}
	}
	for i := range r.failures {
		r.failures[i].module = module
	}
	return r
}
