package localetcd

import (
	"fmt"
	"os"
	"regexp"
	"sync/atomic"
)

// failure matches the line with which etcd or etcdutl gives up, without its time and stack.
var failure = regexp.MustCompile(`(?m)(?:^panic: |^Error: |"level":"(?:fatal|panic)".*?"msg":)(.*?)(?:,"stacktrace"|$)`)

// failureLog passes a program's output on, and remembers why it failed, so that the reason reaches the status.
type failureLog struct{ reason atomic.Pointer[string] }

func (l *failureLog) Write(b []byte) (int, error) {
	if match := failure.FindSubmatch(b); match != nil {
		l.reason.CompareAndSwap(nil, new(string(match[1])))
	}
	return os.Stderr.Write(b)
}

func (l *failureLog) explain(err error) error {
	if reason := l.reason.Load(); reason != nil {
		return fmt.Errorf("%w: %.300s", err, *reason)
	}
	return err
}
