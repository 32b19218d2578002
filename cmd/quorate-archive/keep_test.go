package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
)

// copyLineage stores the folder's only lineage again under an earlier ID, with a head that retention deletes.
func copyLineage(ctx context.Context, storage store.Store) (own, earlier string, _ error) {
	objects, err := storage.List(ctx, "", nil)
	if err != nil {
		return "", "", err
	}
	earlier = archive.NewLineage(1, "", 0, time.Now().Add(-24*time.Hour)).ID
	for _, o := range objects {
		var name string
		own, name, _ = strings.Cut(o.Name, "/")
		content, err := storage.Open(ctx, o.Name)
		if err != nil {
			return "", "", err
		}
		if err := errors.Join(storage.Create(ctx, earlier+"/"+name, content), content.Close()); err != nil {
			return "", "", err
		}
	}
	for _, age := range []time.Duration{0, time.Second} {
		if err := archive.MarkComplete(ctx, store.Within(storage, earlier), 1, time.Now().Add(-time.Hour-age)); err != nil {
			return "", "", err
		}
	}
	return own, earlier, nil
}

func TestKeep_EarlierLineageFailsItsTest(t *testing.T) {
	for name, tt := range map[string]struct {
		superseded bool
		// failing is how many tests fail. The earlier lineage comes first.
		failing int
		passes  bool
	}{
		"it is superseded":             {superseded: true, failing: 1, passes: true},
		"it is a rival that stopped":   {failing: 1},
		"the current one fails it too": {superseded: true, failing: 2},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 0, false, false, func(w *world) {
				w.writeSegments(2)
				var own, earlier string
				w.read(func(ctx context.Context, storage store.Store) (err error) {
					own, earlier, err = copyLineage(ctx, storage)
					return err
				})
				w.settle(90)
				w.read(func(ctx context.Context, storage store.Store) error {
					if tt.superseded {
						if _, err := archive.Rivals(ctx, storage, own, []string{earlier}, time.Now()); err != nil {
							return err
						}
					}
					var log strings.Builder
					k, tests := w.keeper(w.t.TempDir()), 0
					k.log = &log
					k.test = func(string) archive.RestoreTest {
						return func(context.Context, string, int64, int) (string, error) {
							if tests++; tests <= tt.failing {
								return "", errors.New("this version is not supported")
							}
							return "3.6.0", nil
						}
					}
					err := k.keep(ctx, storage)
					if said := fmt.Sprint(&log, err); (err == nil) != tt.passes || !strings.Contains(said, earlier+": the copy of") {
						w.fail("the run ends with %v, and logs %s", err, &log)
					}
					heads, err := storage.List(ctx, earlier+"/head/0000000000000001-", nil)
					if expired := len(heads) < 2; expired != tt.superseded {
						w.fail("the earlier lineage has the heads %v", heads)
					}
					return err
				})
			})
		})
	}
}

func TestKeep_ReleasesOnlyBackupsThatItsListCouldKnow(t *testing.T) {
	for listAge, released := range map[time.Duration]bool{47 * time.Hour: true, 49 * time.Hour: false} {
		inWorld(t, 0, false, false, func(w *world) {
			w.writeSegments(2)
			w.read(func(ctx context.Context, storage store.Store) error {
				lineages, err := archive.Lineages(ctx, storage)
				if err != nil {
					return err
				}
				own := store.Within(storage, lineages[0].ID)
				backup := archive.NamedBackup{Name: "before", ID: "1", Owner: "demo", Time: time.Now().Add(-48 * time.Hour)}
				var given keeper
				fs := flag.NewFlagSet("keep", flag.ContinueOnError)
				given.flags(fs)
				err = fs.Parse([]string{"--owner=demo", "--kept=2", "--kept-at=" + time.Now().Add(-listAge).Format(time.RFC3339)})
				k := w.keeper(w.t.TempDir())
				k.kept = given.kept
				err = errors.Join(err, archive.WriteNamedBackup(ctx, own, backup), k.keep(ctx, storage))
				left, unlisted := own.List(ctx, "point/", nil)
				if (len(left) == 0) != released {
					w.fail("with a list that is %s old, the named backups are %v", listAge, left)
				}
				return errors.Join(err, unlisted)
			})
		})
	}
}
