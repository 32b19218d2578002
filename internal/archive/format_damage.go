package archive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/quorate/quorate/internal/archive/store"
)

// Damaged is the error for an object that is missing, truncated, modified or locked (ErrNoKey). The requested state can
// often be rebuilt without it. An unreachable store causes a different error.
type Damaged struct {
	// Object is the name relative to the lineage.
	Object string
	Err    error
}

func (d *Damaged) Error() string {
	if errors.Is(d.Err, ErrNoKey) {
		return d.Err.Error()
	}
	return fmt.Sprintf("%s is damaged: %v", d.Object, d.Err)
}

// explain returns the error for a state that is unavailable without this object.
func (d *Damaged) explain(unavailable error) error {
	if errors.Is(d.Err, ErrNoKey) { // nothing is missing, and the nearest states may need the same key
		return d
	}
	return fmt.Errorf("%w. Cause: %w", unavailable, d)
}

func (d *Damaged) Unwrap() error { return d.Err }

// damaged is the error as Damaged where the object itself is the cause, and else as it is.
func damaged(object string, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrUnreadable) || errors.Is(err, ErrNoKey) {
		return &Damaged{Object: object, Err: err}
	}
	return err
}

// mark notes in the store that a reader found an object damaged. So the archiver learns of it, and archives again what
// was in there.
func (d *Damaged) mark(ctx context.Context, storage store.Store) error {
	return storage.Create(ctx, damagedDir+d.Object, strings.NewReader(d.Error()+"\n"))
}

// AvoidDamaged does something with an archive until it meets no damaged object any more, and marks those that it meets.
// An object that has vanished is marked only if it is still listed, and one that needs another key never is.
func AvoidDamaged(ctx context.Context, storage store.Store, do func() error) error {
	for marked, vanished := "", ""; ; {
		err := do()
		switch d, is := errors.AsType[*Damaged](err); {
		case !is, errors.Is(d, ErrNoKey), d.Object == marked: // the store may list the mark late
			return err
		case errors.Is(d, fs.ErrNotExist) && d.Object != vanished:
			vanished = d.Object
		default:
			marked = d.Object
			if err := d.mark(ctx, storage); err != nil {
				return err
			}
		}
	}
}
