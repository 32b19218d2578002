package main

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// part is a line of parts.txt, with what is recorded about it.
type part struct {
	name, command string
	// runs are in the order in which they started.
	runs []run
}

// loadParts reads the list of parts, and their records in dir.
func loadParts(file, dir string) ([]*part, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the parts: %w", err)
	}
	var parts []*part
	for line := range strings.Lines(string(content)) {
		name, command, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name == "" || strings.HasPrefix(name, "#") {
			continue
		}
		if command == "" || slices.Contains(names(parts), name) {
			return nil, fmt.Errorf("%s: part %q needs exactly one line, with a command", file, name)
		}
		runs, err := readRuns(dir, name)
		if err != nil {
			return nil, err
		}
		parts = append(parts, &part{name: name, command: strings.TrimSpace(command), runs: runs})
	}
	if len(parts) == 0 {
		return nil, fmt.Errorf("%s lists no parts", file)
	}
	return parts, nil
}

func partsNamed(parts []*part, wanted []string) ([]*part, error) {
	for _, name := range wanted {
		if !slices.Contains(names(parts), name) {
			return nil, fmt.Errorf("there is no part %q. Name some of these, or only %q: %s",
				name, outdated, strings.Join(names(parts), " "))
		}
	}
	return partsWith(parts, func(p *part) bool { return slices.Contains(wanted, p.name) }), nil
}

func partsWith(parts []*part, wanted func(*part) bool) (found []*part) {
	for _, p := range parts {
		if wanted(p) {
			found = append(found, p)
		}
	}
	return found
}

func names(parts []*part) (all []string) {
	for _, p := range parts {
		all = append(all, p.name)
	}
	return all
}

// last is the latest run, which the table shows.
func (p *part) last() run {
	if len(p.runs) == 0 {
		return run{Result: notRun}
	}
	return p.runs[len(p.runs)-1]
}

// result is the latest run's result, but a pass does not undo a failure of the same code.
func (p *part) result() result {
	last := p.last()
	if last.Result == passed && p.hasFailedOn(last.Revision) {
		return passedAfterFailure
	}
	return last.Result
}

// hasFailedOn is false for a dirty work tree, whose files may differ from run to run.
func (p *part) hasFailedOn(r revision) bool {
	isFailure := func(earlier run) bool { return earlier.Result == failed && earlier.Revision == r }
	return !r.Dirty && slices.ContainsFunc(p.runs, isFailure)
}

func (p *part) hasPassedOn(r revision) bool {
	return !r.Dirty && p.result() == passed && p.last().Revision == r
}

// isDue reports whether a check that names no parts runs this one. It skips a part that has failed on the current
// commit, because no further run could make it pass.
func (p *part) isDue(current revision, repeatOutdated bool) bool {
	switch {
	case p.hasFailedOn(current):
		return false
	case repeatOutdated:
		return !p.hasPassedOn(current)
	default:
		return p.result() != passed
	}
}

// nextSeed is nil if the command takes no seed. A part keeps its seed until that passes on a commit, so that drawing
// another one cannot hide a failure.
func (p *part) nextSeed(fresh uint64) *uint64 {
	if !strings.Contains(p.command, "$SEED") {
		return nil
	}
	last := p.last()
	if last.Seed == nil || p.hasPassedOn(last.Revision) {
		return &fresh
	}
	return last.Seed
}
