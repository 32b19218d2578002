package volume

import (
	"context"
	"errors"
	"os"
	"path/filepath"
)

// NodeOf returns the node that has the volume; empty if none does.
func (s Store) NodeOf(name string) (string, error) {
	disks, err := filepath.Glob(s.disk("*", name))
	if len(disks) == 0 {
		return "", err
	}
	return filepath.Base(filepath.Dir(disks[0])), nil
}

// Move gives a volume to another node. It fails while the file system is in use.
func (s Store) Move(ctx context.Context, from, to, name string) error {
	if err := errors.Join(s.release(ctx, from, name), os.MkdirAll(filepath.Join(s.Disks, to), 0o700)); err != nil {
		return err
	}
	if err := os.Rename(s.disk(from, name), s.disk(to, name)); err != nil {
		return err
	}
	return errors.Join(s.Delete(ctx, from, name), s.Mount(ctx, to, name))
}
