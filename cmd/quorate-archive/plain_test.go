package main

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
)

func TestRestore_WarnsOfPlainObjects(t *testing.T) {
	for name, tt := range map[string]struct{ encrypted, addsKey bool }{
		"no identity": {}, "everything is encrypted": {encrypted: true}, "the archive began without a key": {addsKey: true},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, tt.encrypted, func(w *world) {
				w.writeSegments(2)
				if tt.addsKey {
					w.secret = filepath.Join(w.t.TempDir(), "identity")
					w.setKeys(w.newKey())
				}
				said := map[string]string{}
				w.read(func(ctx context.Context, storage store.Store) error {
					check, err := checkTarget(ctx, storage, archive.Target{})
					said["the plugin's check"] = check.State
					return err
				})
				w.read(func(ctx context.Context, storage store.Store) error {
					work := w.t.TempDir()
					data, err := new(fillOptions).fillFrom(ctx, storage, work, work, 0)
					var log strings.Builder
					warnOfPlainObjects(&log, storage)
					said["the status"], said["the log"] = data.State, log.String()
					return err
				})
				for _, where := range []string{"the plugin's check", "the status", "the log"} {
					if strings.Contains(said[where], "not encrypted") != tt.addsKey {
						w.fail("%s says %q", where, said[where])
					}
				}
			})
		})
	}
}
