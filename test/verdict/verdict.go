// Package verdict marks the failures of tests for hack/testcount, which retries a test only if its one failure is
// marked as a timeout. Every other failure is final.
package verdict

import (
	"slices"
	"testing"
)

// The marks begin a message of a test.
const (
	// Mark is for a lost write, a wrong member, a broken quorum or a crash of the operator.
	Mark = "BROKEN PROMISE: "
	// TimeoutMark is for a wait that ran out of time in a test that had not failed before.
	TimeoutMark = "TIMED OUT: "
	// DiagnosisMark is for a log message that explains a failure and is not a failure itself.
	DiagnosisMark = "DIAGNOSIS: "
)

// Broken stops the test because a promise of Quorate did not hold.
func Broken(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Fatalf(Mark+format, args...)
}

// ReportBroken is Broken for a test that continues, and for goroutines other than the test's.
func ReportBroken(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Errorf(Mark+format, args...)
}

// TimedOut stops the test because a wait ran out of time, which an overloaded machine can cause.
func TimedOut(t testing.TB, format string, args ...any) {
	t.Helper()
	if !t.Failed() {
		format = TimeoutMark + format
	}
	t.Fatalf(format, args...)
}

// TooSlow fails the test like a timeout, because something took longer than its limit. It does so only when the test
// has ended, so that a retry cannot hide what the remaining checks find, such as a lost write.
func TooSlow(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Cleanup(func() {
		t.Helper()
		if t.Failed() {
			Diagnose(t, format, args...)
		} else {
			t.Errorf(TimeoutMark+format, args...)
		}
	})
}

// Fatal stops the test with an error, and marks the failure if the error is a timeout and nothing else.
func Fatal(t testing.TB, err error) {
	t.Helper()
	if onlyTimeouts(err) {
		TimedOut(t, "%v", err)
	}
	t.Fatal(err)
}

// Diagnose logs what explains a failure. The output of go test does not distinguish t.Log from t.Error, so any other
// message after a timeout counts as a second failure.
func Diagnose(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Logf(DiagnosisMark+format, args...)
}

// Timeout marks the error of a wait that ran out of time, for Fatal.
func Timeout(err error) error { return timeoutError{err} }

type timeoutError struct{ error }

func (e timeoutError) Unwrap() error { return e.error }

// onlyTimeouts differs from errors.AsType in that it requires a timeout in every branch of a joined error.
func onlyTimeouts(err error) bool {
	switch err := err.(type) { //nolint:errorlint // this walks the tree of errors itself
	case timeoutError:
		return true
	case interface{ Unwrap() error }:
		return onlyTimeouts(err.Unwrap())
	case interface{ Unwrap() []error }:
		return !slices.ContainsFunc(err.Unwrap(), func(branch error) bool { return !onlyTimeouts(branch) })
	default:
		return false
	}
}
