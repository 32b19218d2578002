package driver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/archive/store"
)

// files finds a file that another tool put in a store, whether its path is relative to the prefix or to the root.
type files struct {
	store.Store
	prefix string
}

// Open reads a file. If it does not exist, the error lists the locations that were tried.
func (f files) Open(ctx context.Context, path string) (io.ReadCloser, error) {
	names := []string{single(f.prefix + "/" + path), single(path)}
	if prefix := strings.Trim(f.prefix, "/"); prefix != "" {
		names = append(names, prefix+"/"+path) // as it is written
	}
	var tried []string
	for _, name := range names {
		if slices.Contains(tried, name) {
			continue
		}
		object, err := f.Store.Open(ctx, name)
		// The credentials may be for what is below the prefix alone.
		missing := errors.Is(err, fs.ErrNotExist) || (len(tried) > 0 && errors.Is(err, store.ErrRefused))
		if !missing {
			return object, err
		}
		tried = append(tried, name)
	}
	return nil, fmt.Errorf("the store has no file %s: correct path, which is relative to the prefix",
		strings.Join(tried, ", and no file "))
}
