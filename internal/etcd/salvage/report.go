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

// WriteReport writes the report to the log and to the container's termination message, where the operator reads it.
func WriteReport(report any) error {
	content, err := json.Marshal(report)
	if err != nil {
		return fmt.Errorf("encode the report: %w", err)
	}
	fmt.Println(string(content))
	if _, err := os.Stat(terminationLog); errors.Is(err, fs.ErrNotExist) {
		return nil // it is being run by hand
	}
	if err := os.WriteFile(terminationLog, content, 0o600); err != nil {
		return fmt.Errorf("write the termination message: %w", err)
	}
	return nil
}
