// Package podresult is the protocol by which a helper Pod reports to the operator or the plugin: an exit code and a
// termination message. The writer and the reader may be of different releases, so every encoding is a stored format.
package podresult

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// ExitRefused is the exit code for an error that no retry fixes, so that an administrator must act. The exit codes of
// the Pods that take backups are the faults in internal/archive/report.
const ExitRefused = 3

// terminationLog is what the kubelet shows as the termination message of a container.
const terminationLog = "/dev/termination-log"

// Write writes the report to the log and to the container's termination message, as JSON.
func Write(report any) error { return write(report, "") }

// WriteWithFailure is Write for a run that has failed. The failure follows the report, where ParseFailure finds it.
func WriteWithFailure(report any, f Failure) error { return write(report, "\n"+f.LogLine()) }

func write(report any, suffix string) error {
	content, err := json.Marshal(report)
	if err != nil {
		return fmt.Errorf("encode the report: %w", err)
	}
	fmt.Println(string(content))
	if _, err := os.Stat(terminationLog); errors.Is(err, fs.ErrNotExist) {
		return nil // it is being run by hand
	}
	if err := os.WriteFile(terminationLog, append(content, suffix...), 0o600); err != nil {
		return fmt.Errorf("write the termination message: %w", err)
	}
	return nil
}

// Fail makes the error the container's termination message, and returns the exit code for it. Otherwise the kubelet
// would report the end of the log, which mixes the error with the output of etcd and etcdutl.
func Fail(err error, refused bool) int {
	if f, open := os.OpenFile(terminationLog, os.O_WRONLY|os.O_TRUNC, 0); open == nil { // absent outside a Pod
		_, _ = f.WriteString(err.Error()) // the log has the error too
		_ = f.Close()
	}
	if refused {
		return ExitRefused
	}
	return 1
}
