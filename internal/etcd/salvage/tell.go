package salvage

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// terminationLog is what the kubelet shows as the termination message of a container.
const terminationLog = "/dev/termination-log"

// Tell makes the report the termination message of the container, where the operator reads it. It also prints it, for
// whoever reads the log.
func Tell(report any) error {
	content, err := json.Marshal(report)
	if err != nil {
		return fmt.Errorf("encode the report: %w", err)
	}
	fmt.Println(string(content))
	if _, err := os.Stat(terminationLog); errors.Is(err, fs.ErrNotExist) {
		return nil // a person runs it
	}
	if err := os.WriteFile(terminationLog, content, 0o600); err != nil {
		return fmt.Errorf("tell the kubelet: %w", err)
	}
	return nil
}
