package undo

import (
	"cmp"
	"errors"
	"iter"
)

// stream passes values to a function, in order, until that fails.
type stream[T any] func(each func(T) error) error

// errDone stops a stream early.
var errDone = errors.New("no more is needed")

// cursor steps through a stream, so that two can be merged.
type cursor[T any] struct {
	// at is the current value. It is nil at the end, and after an error.
	at   *T
	err  error
	next func() (T, bool)
	stop func()
}

// open returns a cursor at the first value. The caller must stop it.
func open[T any](s stream[T]) *cursor[T] {
	c := &cursor[T]{}
	c.next, c.stop = iter.Pull(func(yield func(T) bool) {
		c.err = s(func(value T) error {
			if !yield(value) {
				return errDone
			}
			return nil
		})
	})
	c.advance()
	return c
}

func (c *cursor[T]) advance() {
	c.at = nil
	if value, more := c.next(); more {
		c.at = &value
	}
}

// join passes on the values of two ordered streams in pairs. One of a pair is nil if only the other stream has it.
// Invariant: a stream that fails is never taken for one that has ended.
func join[T any](left, right *cursor[T], compare func(a, b *T) int, each func(left, right *T) error) error {
	for left.err == nil && right.err == nil && (left.at != nil || right.at != nil) {
		l, r := left.at, right.at
		if l != nil && r != nil {
			if order := compare(l, r); order < 0 {
				r = nil
			} else if order > 0 {
				l = nil
			}
		}
		if err := each(l, r); err != nil {
			return err
		}
		if l != nil {
			left.advance()
		}
		if r != nil {
			right.advance()
		}
	}
	return cmp.Or(left.err, right.err)
}
