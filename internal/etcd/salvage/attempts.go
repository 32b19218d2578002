package salvage

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const (
	// maxAttempts is how often a Pod tries before any failure counts as final.
	maxAttempts = 3
	// What the record has for an attempt that did not end by itself, and for one that did.
	killedAttempt, endedAttempt = "k", "e"
)

// attempts is the record of a Pod's attempts. It is in the working directory, which outlasts the container.
type attempts struct{ path, earlier string }

func beginAttempt(work string) (attempts, error) {
	path := filepath.Join(work, "attempts")
	earlier, err := os.ReadFile(path)
	a := attempts{path: path, earlier: string(earlier)}
	if strings.Count(a.earlier, killedAttempt) >= maxAttempts {
		return a, Refuse(fmt.Errorf("it was killed %d times, probably because it ran out of memory", maxAttempts))
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		err = errors.Join(os.MkdirAll(work, 0o700), a.record(killedAttempt))
	}
	if err != nil {
		return a, Refuse(fmt.Errorf("use the working directory: %w", err))
	}
	return a, nil
}

func (a attempts) record(result string) error {
	return os.WriteFile(a.path, []byte(a.earlier+result), 0o600)
}

// end returns the error of this attempt, as a refusal if it was the last or cannot be counted.
func (a attempts) end(failure error) error {
	if err := a.record(endedAttempt); failure != nil && (err != nil || len(a.earlier)+1 >= maxAttempts) {
		return Refuse(failure)
	}
	return failure
}
