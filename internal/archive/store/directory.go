package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// tempPrefix marks files that are being written. A listing leaves them out.
const tempPrefix = ".unfinished-"

// Directory is a Store on a file system, such as a mounted volume.
type Directory struct{ root string }

// NewDirectory opens a directory as a store, and creates it if needed.
func NewDirectory(root string) (*Directory, error) {
	if err := os.MkdirAll(root, 0o700); err != nil {
		return nil, fmt.Errorf("open the archive's directory: %w", err)
	}
	return &Directory{root: root}, nil
}

func (d *Directory) resolvePath(name string) (string, error) {
	if !filepath.IsLocal(name) {
		return "", fmt.Errorf("%q is not a valid object name", name)
	}
	return filepath.Join(d.root, filepath.FromSlash(name)), nil
}

// Create writes a temporary file, syncs it, and then gives it its final name.
func (d *Directory) Create(_ context.Context, name string, content io.Reader) error {
	target, err := d.resolvePath(name)
	if err != nil {
		return err
	}
	if _, err := os.Lstat(target); err == nil {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(target), 0o700); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	f, err := os.CreateTemp(filepath.Dir(target), tempPrefix+"*")
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	_, err = io.Copy(f, content)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), target)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", name, errors.Join(err, os.Remove(f.Name())))
	}
	return syncDirectory(filepath.Dir(target))
}

// syncDirectory makes new directory entries durable.
func syncDirectory(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return fmt.Errorf("sync the archive's directory: %w", err)
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("sync the archive's directory: %w", err)
	}
	return nil
}

// Open reads a file.
func (d *Directory) Open(_ context.Context, name string) (io.ReadCloser, error) {
	target, err := d.resolvePath(name)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(target)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return f, nil
}

// List walks the directory that the prefix names.
func (d *Directory) List(_ context.Context, prefix string, skip Skip) ([]Object, error) {
	found, err := d.walkFolder(path.Join(".", path.Dir(prefix+"x")), prefix)
	if err == nil {
		_, err = os.Stat(d.root) // a volume that is gone is not an empty one
	}
	if err != nil {
		return nil, fmt.Errorf("list the archive: %w", err)
	}
	return Select(found, skip), nil
}

// walkFolder returns the objects below a folder. Invariant: an entry that is deleted meanwhile hides no other entry.
func (d *Directory) walkFolder(folder, prefix string) ([]Object, error) {
	dir, err := d.resolvePath(folder)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var found []Object
	for _, e := range entries {
		name := path.Join(folder, e.Name())
		if !strings.HasPrefix(name, prefix) || strings.HasPrefix(e.Name(), tempPrefix) {
			continue
		}
		switch info, err := e.Info(); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return nil, err
		case info.IsDir():
			below, err := d.walkFolder(name, prefix)
			if err != nil {
				return nil, err
			}
			found = append(found, below...)
		default:
			found = append(found, Object{Name: name, Size: info.Size()})
		}
	}
	return found, nil
}

// Delete removes a file.
func (d *Directory) Delete(_ context.Context, name string) error {
	target, err := d.resolvePath(name)
	if err != nil {
		return err
	}
	switch err := os.Remove(target); {
	case err == nil, errors.Is(err, fs.ErrNotExist):
		return nil
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		return fmt.Errorf("delete %s: %w (%w)", name, ErrKept, err)
	default:
		return fmt.Errorf("delete %s: %w", name, err)
	}
}

// RemoveUnfinished deletes the files of uploads below a directory that were last written before a time, and returns
// their number. A killed upload leaves one, which no listing shows, and so no retention deletes.
// Invariant: it deletes no object. If an upload does continue, that fails, and is repeated.
func RemoveUnfinished(dir string, before time.Time) (removed int, _ error) {
	err := filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !strings.HasPrefix(e.Name(), tempPrefix) {
			return unlessGone(err)
		}
		info, err := e.Info()
		if err != nil || !info.ModTime().Before(before) {
			return unlessGone(err)
		}
		if err = os.Remove(name); err == nil {
			removed++
		}
		return unlessGone(err)
	})
	return removed, err
}

func unlessGone(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
