package salvage

import (
	"errors"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/datadir"
)

// refusedError is an error that no retry can fix.
type refusedError struct{ error }

func (e refusedError) Unwrap() error { return e.error }

// Refuse marks an error as one that only an administrator can fix.
func Refuse(err error) error { return refusedError{err} }

// Refused reports whether Refuse marked the error, or the data is damaged.
func Refused(err error) bool {
	_, marked := errors.AsType[refusedError](err)
	return marked || errors.Is(err, datadir.ErrDamaged)
}

// Fail reports the error as the Pod's result, and returns the exit code for it.
func Fail(err error) int { return podresult.Fail(err, Refused(err)) }
