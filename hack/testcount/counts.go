package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// counts are numbers of tests; a subtest is a test of its own.
type counts struct {
	Passed  int `json:"passed"`
	Failed  int `json:"failed"`
	Skipped int `json:"skipped"`
}

func (c counts) plus(other counts) counts {
	return counts{c.Passed + other.Passed, c.Failed + other.Failed, c.Skipped + other.Skipped}
}

// String is the closing line.
func (c counts) String() string {
	line := fmt.Sprintf("%d passed, %d failed", c.Passed, c.Failed)
	if c.Skipped > 0 {
		line += fmt.Sprintf(", %d skipped", c.Skipped)
	}
	return line
}

// verdict is an error when a test failed or none ran.
func (c counts) verdict() error {
	switch {
	case c.Failed > 0:
		return fmt.Errorf("%d failed", c.Failed)
	case c.Passed == 0:
		return errors.New("no test ran")
	}
	return nil
}

// outcome is what the closing lines tell of a run, and what is kept of it in a file.
type outcome struct {
	counts
	// Flaky has a text for each test that failed at first.
	Flaky     []string   `json:"flaky,omitempty"`
	Durations []duration `json:"durations,omitempty"`
}

func (o outcome) print(out io.Writer) {
	for _, text := range o.Flaky {
		_, _ = fmt.Fprintf(out, "\n%s\n", text)
	}
	_, _ = fmt.Fprintln(out, o.counts)
}

func (o outcome) write(file string) error {
	content, err := json.Marshal(o)
	if err != nil {
		return fmt.Errorf("write the counts: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return fmt.Errorf("write the counts: %w", err)
	}
	if err := os.WriteFile(file, append(content, '\n'), 0o644); err != nil {
		return fmt.Errorf("write the counts: %w", err)
	}
	return nil
}

func readOutcome(file string) (outcome, error) {
	var o outcome
	content, err := os.ReadFile(file)
	if err != nil {
		return o, fmt.Errorf("read the counts: %w", err)
	}
	if err := json.Unmarshal(content, &o); err != nil {
		return o, fmt.Errorf("read the counts in %s: %w", file, err)
	}
	return o, nil
}
