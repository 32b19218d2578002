// Package parts splits a long test run into shards. Each shard runs a subset of the tests and saves its results for the
// others.
package parts

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// counts is for how long what a part has found counts for the others. By then they have run, or the code is another.
const counts = 24 * time.Hour

// Part is one of the runs, counted from 1.
type Part struct{ Number, Of int }

// Parse reads a part, as in 2/3. Without a text it is the only one.
func Parse(text string) (Part, error) {
	if text == "" {
		return Part{1, 1}, nil
	}
	var p Part
	_, err := fmt.Sscanf(text, "%d/%d", &p.Number, &p.Of)
	if err != nil || p.Number < 1 || p.Number > p.Of || p.String() != text {
		return p, fmt.Errorf("%q is no part of a run: the second of three is 2/3", text)
	}
	return p, nil
}

func (p Part) String() string { return fmt.Sprintf("%d/%d", p.Number, p.Of) }

// Has reports whether the test is one of the part's. That depends on its name alone: a new test moves no other one.
func (p Part) Has(test string) bool {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(test)) // a hash takes everything
	return int(hash.Sum32()%uint32(p.Of)) == p.Number-1
}

// Pattern matches the names of the part's tests, for the flag -run of go test.
func (p Part) Pattern(tests []string) string {
	var share []string
	for _, test := range tests {
		if p.Has(test) {
			share = append(share, regexp.QuoteMeta(test))
		}
	}
	return "^(" + strings.Join(share, "|") + ")$"
}

// Findings are what a run has found.
type Findings struct {
	// Unused is what none of its tests has used.
	Unused []string `json:"unused"`
	// Failed is set when a test failed, which may have used more otherwise.
	Failed bool `json:"failed"`
}

// Keep writes the findings of the part into the directory.
func (p Part) Keep(dir string, f Findings) error {
	content, err := json.Marshal(f)
	if err != nil {
		return fmt.Errorf("encode what part %s has found: %w", p, err)
	}
	if err := errors.Join(os.MkdirAll(dir, 0o755), os.WriteFile(p.file(dir), content, 0o600)); err != nil {
		return fmt.Errorf("keep what part %s has found: %w", p, err)
	}
	return nil
}

func (p Part) file(dir string) string {
	return filepath.Join(dir, fmt.Sprintf("%d-of-%d.json", p.Number, p.Of))
}

// Together are the findings of all parts: what none of them has used. There are none yet while parts are missing, which
// have not ended lately.
func (p Part) Together(dir string, now time.Time) (all Findings, missing []string, err error) {
	for number := 1; number <= p.Of; number++ {
		one := Part{number, p.Of}
		f, found, err := one.findings(dir, now)
		switch {
		case err != nil:
			return Findings{}, nil, err
		case !found:
			missing = append(missing, one.String())
			continue
		case number == 1:
			all.Unused = f.Unused
		}
		all.Unused = slices.DeleteFunc(all.Unused, func(s string) bool { return !slices.Contains(f.Unused, s) })
		all.Failed = all.Failed || f.Failed
	}
	if len(missing) > 0 {
		return Findings{}, missing, nil
	}
	return all, nil, nil
}

func (p Part) findings(dir string, now time.Time) (f Findings, found bool, err error) {
	info, err := os.Stat(p.file(dir))
	if errors.Is(err, fs.ErrNotExist) || err == nil && now.Sub(info.ModTime()) > counts {
		return f, false, nil
	}
	content, err := os.ReadFile(p.file(dir))
	if err == nil {
		err = json.Unmarshal(content, &f)
	}
	if err != nil {
		return f, false, fmt.Errorf("read what part %s has found: %w", p, err)
	}
	return f, true, nil
}
