package salvage

import (
	"errors"
	"os"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// refusedError is an error that no retry can fix.
type refusedError struct{ error }

func (e refusedError) Unwrap() error { return e.error }

// Refuse marks an error as one that only an administrator can fix.
func Refuse(err error) error { return refusedError{err} }

// Refused reports whether Refuse marked the error, or the data is damaged.
func Refused(err error) bool {
	return errors.As(err, &refusedError{}) || errors.Is(err, datadir.ErrDamaged)
}

// Fail makes the error the container's termination message, and returns the exit code for it. Otherwise the kubelet
// would report the end of the log, which mixes the error with the output of etcd and etcdutl.
func Fail(err error) int {
	if f, open := os.OpenFile(terminationLog, os.O_WRONLY|os.O_TRUNC, 0); open == nil { // absent outside a Pod
		_, _ = f.WriteString(err.Error()) // the log has the error too
		_ = f.Close()
	}
	if Refused(err) {
		return state.ExitRefused
	}
	return 1
}
