package archive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/quorate/quorate/internal/archive/store"
)

// Damaged is the error for an object that is missing, truncated or modified. The requested state can often be rebuilt
// without it. An unreachable store causes a different error.
type Damaged struct {
	// Object is the name relative to the lineage.
	Object string
	Err    error
}

func (d *Damaged) Error() string { return fmt.Sprintf("%s is damaged: %v", d.Object, d.Err) }

func (d *Damaged) Unwrap() error { return d.Err }

// damaged is the error as Damaged where the object itself is the cause, and else as it is.
func damaged(object string, err error) error {
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrUnreadable) {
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
func AvoidDamaged(ctx context.Context, storage store.Store, do func() error) error {
	for marked := ""; ; {
		var d *Damaged
		err := do()
		if !errors.As(err, &d) || d.Object == marked { // the store may list the mark late
			return err
		}
		marked = d.Object
		if err := d.mark(ctx, storage); err != nil {
			return err
		}
	}
}
