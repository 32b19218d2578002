package sim

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// job is the work of one process: a stored schedule, or those of the seeds First, First+Stride, and so on.
type job struct {
	File          string
	First, Stride uint64
	// The job ends after Count schedules, at Until if that is set, or with MaxFindings different findings.
	Count       int
	Until       time.Time
	MaxFindings int
	Themes      []string
	Focus       string
	// Reach makes a finding of a schedule that passes and reaches this.
	Reach string
	// Failure, if set, is a regular expression. Only a first failure that matches it is a finding.
	Failure string
	// ExtraWrite plays File with one more API write in each reconcile.
	ExtraWrite bool
	// Shrink is how many shorter schedules are tried for each finding.
	Shrink int
	// Output is the file for the result.
	Output string
}

type result struct {
	Coverage tally
	Findings []finding
}

// finding is a schedule that breaks an invariant or does not converge.
type finding struct {
	Seed             uint64
	Schedule, Report string
	// Failure is the first one, and Misfits say how a stored schedule did not play as written.
	Failure string
	Misfits []string
}

func (f finding) summary() string {
	line, _, _ := strings.Cut(f.Report, "\n")
	return line
}

// jobVariable holds the job of a worker process.
const jobVariable = "QUORATE_SIM_JOB"

// runIn has a new process of a test binary do the job, with these variables in its environment.
func (j job) runIn(t *testing.T, binary string, env ...string) (r result) {
	t.Helper()
	j.Output = filepath.Join(t.TempDir(), "result.json")
	encoded, err := json.Marshal(j)
	must(err)
	cmd := exec.CommandContext(t.Context(), binary, "-test.run=^TestSchedules$")
	cmd.Env = append(append(os.Environ(), env...), jobVariable+"="+string(encoded), "GOMAXPROCS=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("the worker for %s fails: %v\n%s", encoded, err, out)
	}
	if encoded, err = os.ReadFile(j.Output); err == nil {
		err = json.Unmarshal(encoded, &r)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// serve does the job that the process was started for.
func serve(t *testing.T, encoded string) {
	var j job
	must(json.Unmarshal([]byte(encoded), &j))
	out, err := json.Marshal(j.do(t))
	must(err)
	write(t, j.Output, string(out))
}

func (j job) do(t *testing.T) result {
	r, kinds := result{Coverage: newTally()}, map[string]bool{}
	for n := 0; n < j.Count && len(r.Findings) < j.MaxFindings && (j.Until.IsZero() || time.Now().Before(j.Until)); n++ {
		seed := j.First + uint64(n)*j.Stride
		p := j.play(t, seed)
		r.Coverage.count(p.seen)
		kind := j.kindOf(p)
		if kind == "" || kinds[kind] {
			continue
		}
		kinds[kind] = true
		p = shrink(t, p, j.Shrink, func(shorter *player) bool { return j.kindOf(shorter) == kind })
		if !p.replayed {
			p = replay(t, p.recorded())
		}
		f := finding{Seed: seed, Report: p.report(), Misfits: p.misfits()}
		if p.failed() {
			f.Failure = p.failures[0]
		} else {
			f.Report = kind + f.Report
		}
		f.Schedule = p.named(fmt.Sprintf("%.200s", f.summary())).String()
		r.Findings = append(r.Findings, f)
	}
	return r
}

func (j job) play(t *testing.T, seed uint64) *player {
	if j.File != "" {
		s := readSchedule(t, j.File)
		s.extraWrite = j.ExtraWrite
		return replay(t, s)
	}
	return play(t, seed, generate(j.Themes, j.Focus))
}

// kindOf is the same for schedules with the same finding, and empty for those without one.
func (j job) kindOf(p *player) string {
	if !p.failed() && p.seen.reached()[j.Reach] > 0 {
		return "Reaches " + j.Reach
	}
	if p.failed() && !matchesFailure(j.Failure, p.failures[0]) {
		return ""
	}
	return p.broken
}

// matchesFailure lets the pattern span lines, because many failures end with the whole status.
func matchesFailure(pattern, failure string) bool {
	return regexp.MustCompile("(?s)" + pattern).MatchString(failure)
}
