package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// revision is the code that a run has tested.
type revision struct {
	Commit string `json:"commit"`
	// Dirty means that the work tree had changes or untracked files, or changed during the run.
	Dirty bool `json:"dirty,omitempty"`
}

func (r revision) String() string {
	if r.Dirty {
		return fmt.Sprintf("%.8s-dirty", r.Commit)
	}
	return fmt.Sprintf("%.8s", r.Commit)
}

func currentRevision() (revision, error) {
	commit, err := git("rev-parse", "HEAD")
	if err != nil {
		return revision{}, err
	}
	changes, err := git("--no-optional-locks", "status", "--porcelain", "--untracked-files=normal")
	return revision{Commit: commit, Dirty: changes != ""}, err
}

func git(args ...string) (string, error) {
	cmd := exec.Command("git", args...)
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w", strings.Join(args, " "), err)
	}
	return strings.TrimSpace(string(output)), nil
}
