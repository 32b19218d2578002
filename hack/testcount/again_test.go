package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/verdict"
)

// firstTime is a function for the tests below: it reports whether it is called for the first time with the name.
const firstTime = `
func firstTime(name string) bool {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		f.Close()
	}
	return err == nil
}
`

func TestRetry_OnlyTimeouts(t *testing.T) {
	for _, c := range []struct {
		name string
		// tests are the functions of the package.
		tests string
		last  string
		// flaky are texts that the closing lines must have: the test's name and its first failure.
		flaky []string
		// runs is how often each test begins.
		runs map[string]int
	}{
		{
			name: "a subtest that times out the first time",
			tests: `
func TestGood(t *testing.T) {}
func TestFlaky(t *testing.T) {
	t.Run("good", func(t *testing.T) {})
	t.Run("flaky", func(t *testing.T) {
		if firstTime("flaky") { verdict.TimedOut(t, "the machine stood still") }
	})
}`,
			last:  "4 passed, 0 failed",
			flaky: []string{"TestFlaky (example.com/tests)", "the machine stood still"},
			runs:  map[string]int{"TestGood": 1, "TestFlaky": 2},
		},
		{
			name: "a timeout between a log message and a diagnosis",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		t.Log("started")
		t.Cleanup(func() { verdict.Diagnose(t, "log:\nmain.go:1: ready") })
		verdict.Fatal(t, verdict.Timeout(os.ErrClosed))
	}
}`,
			last:  "1 passed, 0 failed",
			flaky: []string{"TestBad"},
			runs:  map[string]int{"TestBad": 2},
		},
		{
			name: "two long pauses the first time",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		verdict.TooSlow(t, "paused 11s")
		verdict.TooSlow(t, "paused 12s")
	}
	t.Log("nothing is lost")
}`,
			last:  "1 passed, 0 failed",
			flaky: []string{"paused 11s", "paused 12s"},
			runs:  map[string]int{"TestBad": 2},
		},
		{
			name: "an error after a long pause",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		verdict.TooSlow(t, "paused")
		t.Error("want 1")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a timeout each time",
			tests: `
func TestBad(t *testing.T) { verdict.TimedOut(t, "slow") }`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 2},
		},
		{
			name: "a test that is skipped the second time",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") { verdict.TimedOut(t, "slow") }
	t.Skip("not today")
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 2},
		},
		{
			name: "a failure without a mark",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		t.Fatal("want 1")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "an error before a timeout",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		t.Error("want 1")
		verdict.TimedOut(t, "slow")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "an error after a timeout",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		t.Cleanup(func() { t.Error("want 1") })
		verdict.TimedOut(t, "slow")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a subtest that times out and one that fails",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		t.Run("a", func(t *testing.T) { verdict.TimedOut(t, "slow") })
		t.Run("b", func(t *testing.T) { t.Fail() })
	}
}`,
			last: "0 passed, 3 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "an error in the parent of a subtest that times out",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		t.Error("want 1")
		t.Run("a", func(t *testing.T) { verdict.TimedOut(t, "slow") })
	}
}`,
			last: "0 passed, 2 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a broken promise",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		verdict.Broken(t, "a write is lost")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a data race and a timeout",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		println("WARNING: DATA RACE")
		verdict.TimedOut(t, "slow")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a panic",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		panic("oops")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a panic after a timeout",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		defer panic("oops")
		verdict.TimedOut(t, "slow")
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "the time limit of go test",
			tests: `
func TestBad(t *testing.T) {
	if firstTime("bad") {
		time.Sleep(time.Hour)
	}
}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestBad": 1},
		},
		{
			name: "a package that fails before its tests",
			tests: `
func TestMain(m *testing.M) {
	if firstTime("main") { os.Exit(1) }
	m.Run()
}
func TestGood(t *testing.T) {}`,
			last: "0 passed, 1 failed",
			runs: map[string]int{"TestGood": 0},
		},
		{
			name: "a package that fails after its tests",
			tests: `
func TestMain(m *testing.M) {
	m.Run()
	if firstTime("main") { os.Exit(1) }
}
func TestGood(t *testing.T) {}`,
			last: "1 passed, 1 failed",
			runs: map[string]int{"TestGood": 1},
		},
		{
			name: "a broken promise that shows after a flaky test",
			tests: `
func TestMain(m *testing.M) {
	code := m.Run()
	if firstTime("main") { println("` + verdict.Mark + `a request was refused") }
	os.Exit(code)
}
func TestFlaky(t *testing.T) { if firstTime("flaky") { verdict.TimedOut(t, "slow") } }`,
			last:  "1 passed, 1 failed",
			flaky: []string{"TestFlaky (example.com/tests)", "slow"},
			runs:  map[string]int{"TestFlaky": 2},
		},
		{
			name:  "a package that does not compile",
			tests: `func TestBad(t *testing.T) { undefined() }`,
			last:  "0 passed, 1 failed",
		},
		{
			name:  "too many failures for a coincidence",
			tests: manyFailures(mostAgain + 1),
			last:  "0 passed, 11 failed",
			runs:  map[string]int{"Test1": 1, "Test11": 1},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			out, err := runModule(t, c.tests)
			lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
			if got := lines[len(lines)-1]; got != c.last || (err == nil) != strings.HasSuffix(c.last, " 0 failed") {
				t.Errorf("the last line is %q, and the error %v, want %q", got, err, c.last)
			}
			_, closing, found := strings.Cut(out, "\nFLAKY: ")
			if found != (len(c.flaky) > 0) {
				t.Errorf("the closing lines name a flaky test: %t", found)
			}
			for _, text := range c.flaky {
				if !strings.Contains(closing, text) {
					t.Errorf("the closing lines lack %q", text)
				}
			}
			for name, want := range c.runs {
				if got := len(regexp.MustCompile(`(?m)^=== RUN   `+name+`$`).FindAllString(out, -1)); got != want {
					t.Errorf("%s ran %d times, want %d", name, got, want)
				}
			}
			if t.Failed() {
				t.Log(out)
			}
		})
	}
}

func TestRetry_ExcludesOtherRuns(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "lock")
	out, err := runModule(t, `
func canLock(how int) bool {
	f, _ := os.Open("`+path+`")
	defer f.Close()
	return syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB) == nil
}
func TestSlow(t *testing.T) {
	first := firstTime("slow")
	if canLock(syscall.LOCK_EX) { t.Error("another run can retry next to this test") }
	if canLock(syscall.LOCK_SH) != first { t.Error("other tests must run next to the first attempt only") }
	if first { verdict.TimedOut(t, "slow") }
}`, "-lock", path)
	if err != nil || !strings.Contains(out, "FLAKY") {
		t.Errorf("want a pass on retry, got %v:\n%s", err, out)
	}
}

func manyFailures(n int) string {
	var tests strings.Builder
	for i := range n {
		fmt.Fprintf(&tests, "func Test%d(t *testing.T) { verdict.TimedOut(t, `slow`) }\n", i+1)
	}
	return tests.String()
}

// runModule runs testcount on a module of one package with these tests, and returns all that it prints.
func runModule(t *testing.T, tests string, flags ...string) (string, error) {
	t.Helper()
	dir := t.TempDir()
	marks, err := os.ReadFile("../../test/verdict/verdict.go")
	if err = errors.Join(err, os.Mkdir(filepath.Join(dir, "verdict"), 0o700)); err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"verdict/verdict.go": string(marks),
		"go.mod":             "module example.com/tests\n\ngo 1.27\n",
		"a_test.go": "package tests\n\nimport (\n\t\"os\"\n\t\"syscall\"\n\t\"testing\"\n\t\"time\"\n\t\"example.com/tests/verdict\"\n)\n\nvar _, _, _ = syscall.Flock, time.Now, verdict.Mark\n" + firstTime +
			tests,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var out strings.Builder
	err = run(append(flags, "-v", "-module", dir, "--", "-vet=off", "-timeout=5s", "-run=.", "./..."), &out)
	return out.String(), err
}
