package main

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// stubParts log their names in bin/ran. A part fails while bin/fail-NAME exists, and runs bin/hook-NAME if that does.
const stubParts = `# A comment
first   bash stub.sh first
chaos   bash stub.sh chaos $SEED

last    bash stub.sh last
`

const stub = `echo "$1${2:+:$2}" >>bin/ran
[ ! -e bin/hook-$1 ] || . bin/hook-$1
[ ! -e bin/fail-$1 ] || { echo "what went wrong"; echo "2 passed, 1 failed"; echo "make: *** Error 1"; exit 2; }
echo "3 passed, 0 failed"
`

// checkout is a Git repository with the stub parts, and the test's working directory.
type checkout struct{ *testing.T }

func newCheckout(t *testing.T) checkout {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	c := checkout{t}
	c.shell("git init --quiet && mkdir bin && echo bin >.gitignore")
	c.write("parts.txt", stubParts)
	c.write("stub.sh", stub)
	c.commit()
	return c
}

func (c checkout) shell(command string) string {
	c.Helper()
	output, err := exec.Command("bash", "-ec", command).CombinedOutput()
	if err != nil {
		c.Fatalf("%s: %v\n%s", command, err, output)
	}
	return strings.TrimSpace(string(output))
}

func (c checkout) write(file, content string) {
	c.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		c.Fatal(err)
	}
}

const commitAll = "echo >>code && git add . && git -c user.name=t -c user.email=t@example.com commit --quiet -m change"

func (c checkout) commit() {
	c.Helper()
	c.shell(commitAll)
}

func (c checkout) head() string { return c.shell("git rev-parse HEAD")[:8] }

// outcome is what one check did.
type outcome struct {
	t      *testing.T
	ran    string
	output string
	err    error
}

func (c checkout) check(args ...string) outcome { return c.checkUntil(c.Context(), args...) }

func (c checkout) checkUntil(ctx context.Context, args ...string) outcome {
	c.write("bin/ran", "")
	var out strings.Builder
	err := check(ctx, append([]string{"-parts=parts.txt", "-seed=7", "-grace=500ms"}, args...), &out)
	if err != nil {
		out.WriteString(err.Error())
	}
	return outcome{t: c.T, ran: c.shell("xargs <bin/ran"), output: out.String(), err: err}
}

// interruptedIn runs a check, and interrupts it once the part's hook has created bin/started.
func (c checkout) interruptedIn(name, hook string, during func()) outcome {
	c.write("bin/hook-"+name, hook)
	defer c.shell("rm -f bin/started bin/hook-" + name)
	ctx, interrupt := context.WithCancel(c.Context())
	go func() {
		defer interrupt()
		for ctx.Err() == nil {
			if _, err := os.Stat("bin/started"); err == nil {
				during()
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
	}()
	return c.checkUntil(ctx)
}

func (o outcome) passes(ran string) outcome {
	o.t.Helper()
	if o.err != nil || o.ran != ran {
		o.t.Fatalf("ran %q with the error %v, want %q and success:\n%s", o.ran, o.err, ran, o.output)
	}
	return o
}

func (o outcome) fails(ran string) outcome {
	o.t.Helper()
	if o.err == nil || o.ran != ran {
		o.t.Fatalf("ran %q with the error %v, want %q and an error:\n%s", o.ran, o.err, ran, o.output)
	}
	return o
}

func (o outcome) shows(patterns ...string) {
	o.t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?m)" + pattern).MatchString(o.output) {
			o.t.Errorf("the output lacks %q:\n%s", pattern, o.output)
		}
	}
}

func TestCheck_AllPass(t *testing.T) {
	c := newCheckout(t)
	c.check("-table").fails("").shows(`^first +not run`)
	c.write("bin/hook-last", `echo "FLAKY: TestSlow (pkg) timed out, and passed on retry"`)
	c.check().passes("first chaos:7 last").shows(
		`^first +passed +`+c.head()+` +\d+s +bin/release-check/first/1.log +3 passed, 0 failed$`,
		`^chaos: seed 7$`, `^last: passed only on retry: TestSlow$`, `^All 3 parts passed on `+c.head())
	c.check().passes("")
	c.check("-table").passes("").shows(`TestSlow`)
}

func TestCheck_FailureStaysOnItsCommit(t *testing.T) {
	c := newCheckout(t)
	broken := c.head()
	c.write("bin/fail-first", "")
	c.check().fails("first chaos:7 last").shows(`^what went wrong`, `^first +FAILED .* 2 passed, 1 failed$`)
	c.shell("rm bin/fail-first")
	c.check().fails("").shows(`not passed: first$`)
	c.check("first").fails("first").shows(`^first +FAILED, then passed`, `earlier run FAILED .*first/1.log`)
	c.check("-table").fails("")

	c.commit()
	c.check().fails("first").shows(`^first +passed +`+c.head(), `^last +passed +`+broken+` \(other\)`,
		`^first: earlier run FAILED on `+broken, `not on `+c.head()+`: chaos last\.`)
	c.check("outdated").passes("chaos:7 last").shows(`^first: earlier run FAILED on ` + broken)
}

func TestCheck_LaterFailureReplacesAPass(t *testing.T) {
	c := newCheckout(t)
	c.check().passes("first chaos:7 last")
	c.write("bin/fail-last", "")
	c.check("last").fails("last")
	c.check("-table").fails("").shows(`^last +FAILED`)
}

func TestCheck_SeedStaysUntilItPassesOnACommit(t *testing.T) {
	c := newCheckout(t)
	c.write("bin/fail-chaos", "")
	c.check("chaos").fails("chaos:7")
	c.shell("rm bin/fail-chaos")
	c.check("-seed=8", "chaos").fails("chaos:7")
	c.write("fix", "")
	c.check("-seed=8", "chaos").passes("chaos:7")
	c.commit()
	c.check("-seed=8", "chaos").passes("chaos:7")
	c.check("-seed=8", "chaos").passes("chaos:8").shows(`^chaos: seed 8`, `earlier run FAILED on \w+, seed 7`)
}

func TestCheck_DirtyTreeIsNoFullPass(t *testing.T) {
	c := newCheckout(t)
	c.write("untracked", "")
	c.check().fails("first chaos:7 last").shows(`^first +passed +`+c.head()+`-dirty`, `work tree is dirty`)
	c.shell("rm untracked")
	c.check().fails("").shows(`PARTS=outdated`)
	c.check("outdated").passes("first chaos:7 last")
	c.write("code", "edited")
	c.check("-table").fails("").shows(`work tree is dirty`)
}

func TestCheck_CommitDuringAPart(t *testing.T) {
	c := newCheckout(t)
	before := c.head()
	c.write("bin/hook-first", commitAll)
	c.check().fails("first chaos:7 last").shows(`^first +passed +`+before+`-dirty`, `^last +passed +`+c.head()+` `)
}

func TestCheck_NamedParts(t *testing.T) {
	c := newCheckout(t)
	c.check("last,first").passes("first last").shows(`^chaos +not run`, `^The named parts passed: first last\.`)
	c.check("last").passes("last")
	c.check("first", "frist").fails("").shows(`no part "frist".*: first chaos last$`)
	c.check("-table", "first").fails("")
	c.check().passes("chaos:7")
}

func TestCheck_Interruption(t *testing.T) {
	c := newCheckout(t)
	// The part succeeds when it is interrupted, and its child ignores the signal.
	hook := `trap 'touch bin/cleaned; exit 0' INT; sleep 60 & echo $! >bin/child; touch bin/started; wait`
	c.interruptedIn("chaos", hook, func() {}).fails("first chaos:7").shows(`^chaos +unfinished`, `^last +not run`)
	c.shell(`test -e bin/cleaned
		for _ in {1..100}; do [[ $(ps -o stat= -p $(<bin/child)) == *[RS]* ]] || exit 0; sleep 0.1; done; exit 1`)
	c.check("-seed=8").passes("chaos:7 last").shows(`^chaos: earlier run unfinished`)
}

func TestCheck_WhileAnotherRuns(t *testing.T) {
	c := newCheckout(t)
	var second error
	var table strings.Builder
	c.interruptedIn("chaos", "touch bin/started; sleep 60", func() {
		second = check(t.Context(), []string{"-parts=parts.txt", "last"}, &table)
		_ = check(t.Context(), []string{"-parts=parts.txt", "-table"}, &table)
	}).fails("first chaos:7")
	if second == nil || !strings.Contains(second.Error(), "another release check") {
		t.Errorf("a second check: %v, want a refusal", second)
	}
	// This is also what a crash of the machine leaves.
	outcome{t: t, output: table.String()}.shows(`^chaos +unfinished`, `^chaos: seed 7`)
}

func TestCheck_DamagedFiles(t *testing.T) {
	c := newCheckout(t)
	c.check("first").passes("first")
	c.write("bin/release-check/first/1.json", "{")
	c.check().fails("").shows(`first/1.json`)
	for _, parts := range []string{"", "lonely\n", "twice true\ntwice true\n"} {
		c.write("parts.txt", parts)
		c.check().fails("").shows(`^parts.txt`)
	}
}

func TestClosingLine(t *testing.T) {
	for _, c := range []struct {
		log    string
		result result
		want   string
	}{
		{"5 passed, 0 failed, 1 skipped\nbin/kube down\n", passed, "5 passed, 0 failed, 1 skipped"},
		{"ok  \tbrowser\t9s\nmake[1]: Leaving directory\n\n", passed, "ok browser 9s"},
		{"1 passed, 2 failed\ntestcount: 2 failed\nexit status 1\n4 passed, 0 failed\n", failed, "1 passed, 2 failed"},
		{"unused permission\nexit status 1\n9 passed, 0 failed\nmake: *** Error 1\n", failed, "unused permission"},
	} {
		if got := closingLine(c.log, c.result); got != c.want {
			t.Errorf("%q closes with %q, want %q", c.log, got, c.want)
		}
	}
}

func TestParts_StartWithAFreshKubernetes(t *testing.T) {
	parts, err := loadParts("parts.txt", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if slices.Contains(names(parts), outdated) {
		t.Errorf("a part cannot have the name %q", outdated)
	}
	for _, p := range parts {
		needsKubernetes := regexp.MustCompile(` (e2e|chaos|browser|bench)\b`).MatchString(p.command)
		if needsKubernetes && !strings.HasPrefix(p.command, "make kube-down && ") {
			t.Errorf("part %s would inherit the Kubernetes of another: begin with make kube-down", p.name)
		}
	}
}
