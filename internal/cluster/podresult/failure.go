package podresult

import (
	"encoding/json"
	"strings"
)

const (
	// LogPrefix separates the error of quorate-archive from the log lines before it.
	LogPrefix = "quorate-archive: "
	// fallbackMark separates the error from Failure.Fallback, which is JSON, in a termination message.
	fallbackMark = "\nfallback: "
)

// Failure is the result of a run of quorate-archive that has failed. The agent writes it, and the operator reads
// it from the container's termination message. The two may be of different releases, so the text is a stored format.
// Other results are plain JSON: SeedReport, DataReport, and Made in internal/archive/report.
type Failure struct {
	Message string
	// Fallback is the last state that can be restored, if a restore was refused because it asks for a later one.
	Fallback *RestorableState
}

// RestorableState is a point in an archive that can be restored. Its JSON keys are those of spec.restore.to.
type RestorableState struct {
	Lineage  string `json:"lineage"`
	Revision int64  `json:"revision"`
}

// LogLine is the last line of the agent's log. Unless the agent writes a termination message, the kubelet takes the end
// of the log for one.
func (f Failure) LogLine() string { return LogPrefix + f.Message }

// TerminationMessage encodes the failure for the container's termination message. A restore Pod cannot rely on the end
// of its log, which has etcd's output too.
func (f Failure) TerminationMessage() string {
	if f.Fallback == nil {
		return f.Message
	}
	fallback, err := json.Marshal(f.Fallback)
	if err != nil {
		panic(err) // a string and a number can always be encoded
	}
	return f.Message + fallbackMark + string(fallback)
}

// ParseFailure reads a Failure from its LogLine or its TerminationMessage. Any other text becomes the message.
func ParseFailure(text string) Failure {
	if i := strings.LastIndex(text, LogPrefix); i >= 0 {
		text = text[i+len(LogPrefix):]
	}
	message, encoded, _ := strings.Cut(text, fallbackMark)
	f := Failure{Message: strings.TrimSpace(message)}
	if json.Unmarshal([]byte(encoded), &f.Fallback) != nil {
		f.Fallback = nil
	}
	return f
}
