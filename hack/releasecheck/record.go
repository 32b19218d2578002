package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

type result string

const (
	passed result = "passed"
	failed result = "FAILED"
	// unfinished is a run that was interrupted, or is still running.
	unfinished result = "unfinished"

	// These two describe a part, and are never recorded.
	notRun             result = "not run"
	passedAfterFailure result = "FAILED, then passed"
)

// run is the record of one run of a part. It is stored as PART/NUMBER.json, next to its log.
type run struct {
	Number   int      `json:"number"`
	Result   result   `json:"result"`
	Revision revision `json:"revision"`
	Seed     *uint64  `json:"seed,omitempty"`
	Seconds  int      `json:"seconds"`
	Closing  string   `json:"closing,omitempty"`
	// Flaky are the tests that passed only on retry.
	Flaky []string `json:"flaky,omitempty"`
	Log   string   `json:"log"`
}

func readRuns(dir, name string) ([]run, error) {
	files, err := filepath.Glob(filepath.Join(dir, name, "*.json"))
	if err != nil {
		return nil, fmt.Errorf("list the records in %s: %w", dir, err)
	}
	runs := make([]run, len(files))
	for i, file := range files {
		content, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(content, &runs[i])
		}
		if err != nil {
			return nil, fmt.Errorf("read the record %s: %w", file, err)
		}
	}
	slices.SortFunc(runs, func(a, b run) int { return cmp.Compare(a.Number, b.Number) })
	return runs, nil
}

// write replaces the record in one step, so that a crash leaves the old one or the new one.
func (r run) write(file string) error {
	content, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the record: %w", err)
	}
	temporary, err := os.Create(file + ".new")
	if err != nil {
		return fmt.Errorf("write the record: %w", err)
	}
	_, err = temporary.Write(append(content, '\n'))
	if err := errors.Join(err, temporary.Sync(), temporary.Close()); err != nil {
		return fmt.Errorf("write the record: %w", err)
	}
	return os.Rename(temporary.Name(), file)
}

// lock refuses a second check, which would remove the Kubernetes of the first.
func lock(dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("create the directory for the records: %w", err)
	}
	file, err := os.Open(dir)
	if err != nil {
		return nil, fmt.Errorf("open the directory for the records: %w", err)
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = file.Close()
		return nil, fmt.Errorf("another release check is running in %s: %w", dir, err)
	}
	return func() { _ = file.Close() }, nil
}
