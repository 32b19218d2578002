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

// explainUnavailable returns the error for a state that is unavailable without this object.
func (d *Damaged) explainUnavailable(unavailable error) error {
	if errors.Is(d.Err, ErrNoKey) { // nothing is missing, and the nearest states may need the same key
		return d
	}
	return fmt.Errorf("%w. Cause: %w", unavailable, d)
}

func (d *Damaged) Unwrap() error { return d.Err }

// IsDamaged reports whether the error is, or wraps, a Damaged.
func IsDamaged(err error) bool {
	_, is := errors.AsType[*Damaged](err)
	return is
}

// classifyDamage wraps the error in Damaged if the object itself is the cause, and otherwise returns it unchanged.
func classifyDamage(object string, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrUnreadable) || errors.Is(err, ErrNoKey) {
		return &Damaged{Object: object, Err: err}
	}
	return err
}

// writeMarker records in the store that the object is damaged, so that the archiver stores its contents again.
func (d *Damaged) writeMarker(ctx context.Context, storage store.Store) error {
	return storage.Create(ctx, damagedDir+d.Object, strings.NewReader(d.Error()+"\n"))
}

// AvoidDamaged calls do, marks the damaged object that it fails on, and retries until it finds no new damage. An object
// that has vanished is marked only if it is still listed, and one that needs another key never is.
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
			if err := d.writeMarker(ctx, storage); err != nil {
				return err
			}
		}
	}
}
