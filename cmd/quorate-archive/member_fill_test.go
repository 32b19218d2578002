package main

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
)

func TestAwaitQuiet_ReportsRunningArchiverOnceThenWaits(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		storage, err := store.NewDirectory(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		create := func(format string) {
			name := "19990101-000000-a/" + fmt.Sprintf(format, time.Now().UnixMilli())
			if err := storage.Create(t.Context(), name, strings.NewReader("x")); err != nil {
				t.Error(err)
			}
		}
		const head, shutDown, runs = "head/0000000000000007-%013d", "writer/%013d-0", 10*time.Minute + time.Second
		began, work := time.Now(), t.TempDir()
		create(head)
		for at := 59 * time.Second; at < runs; at += time.Minute {
			time.AfterFunc(at, func() { create(head) })
		}
		time.AfterFunc(runs, func() { create(shutDown) })
		if err := awaitQuiet(t.Context(), storage, work); !archive.IsStillWritten(err) {
			t.Errorf("the first attempt gives the error %v", err)
		}
		err = awaitQuiet(t.Context(), storage, work)
		if late := time.Since(began) - runs; err != nil || late < 0 || late > 5*time.Second {
			t.Errorf("the second attempt returns %s after the archiver has shut down, with the error %v", late, err)
		}
	})
}
