package archiver

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/report"
	"github.com/quorate/quorate/internal/archive/store"
)

// nearlyFull is a volume with room for marks, but not for segments.
type nearlyFull struct {
	store.Store
	expanded bool
}

func (n *nearlyFull) Create(ctx context.Context, name string, content io.Reader) error {
	if strings.Contains(name, "/log/") && !n.expanded {
		return syscall.ENOSPC
	}
	return n.Store.Create(ctx, name, content)
}

// Once clients stop writing, the archiver records every minute that nothing has changed.
func TestOutbox_HeadWaitsForTheLog(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	directory, err := store.NewDirectory(t.TempDir())
	must(err)
	volume := &nearlyFull{Store: directory}
	a, err := New(Options{Store: store.Destination(volume), Work: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	must(err)
	a.lineage.ID = "l"
	must(a.lineageOutbox().Create(ctx, "log/segment", bytes.NewReader(nil)))
	must(archive.MarkComplete(ctx, a.lineageOutbox(), 7, time.Now()))
	upload := func() report.State {
		_, err := a.outbox.uploadAll(ctx)
		a.outbox.tried(err)
		a.noteResult(watching, nil)
		return a.State()
	}
	if s := upload(); s.Revision != 0 || !s.Blocked || s.Fault != report.FaultVolumeFull {
		t.Errorf("on a full volume, the state is %+v", s)
	}
	volume.expanded = true
	if s := upload(); s.Revision != 7 || s.Blocked || s.Problem != "" {
		t.Errorf("after the expansion, the state is %+v", s)
	}
}

func TestState_BlockedOnceTheWatchStaysDown(t *testing.T) {
	t.Parallel()
	a := &Archiver{Log: slog.New(slog.DiscardHandler)}
	if a.noteResult(watching, archive.ErrNoEtcd); a.State().Blocked {
		t.Error("a brief interruption blocks the archiver")
	}
	a.problems[watching].since = time.Now().Add(-2 * maxInterruption)
	if a.noteResult(watching, archive.ErrNoEtcd); !a.State().Blocked || a.State().Fault != report.FaultNoEtcd {
		t.Errorf("after a minute, the state is %+v", a.State())
	}
}

func TestRun_ReportsTheOutboxOfAFormerProcess(t *testing.T) {
	t.Parallel()
	directory, err := store.NewDirectory(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	a, err := New(Options{Store: &nearlyFull{Store: directory}, Work: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	segment := archive.Segment{First: 8, Last: 9, From: time.Now(), Until: time.Now(), Sum: "a"}
	for _, name := range []string{"lineage.json", segment.Name()} { // the store takes only the first
		if err := a.outbox.local.Create(t.Context(), "l/"+name, bytes.NewReader(nil)); err != nil {
			t.Fatal(err)
		}
	}
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if err, s := a.Run(stopped), a.State(); err == nil || s.Lineage != "l" || s.Received != 9 || s.Revision != 0 {
		t.Errorf("it ends with %v, and the state is %+v", err, s)
	}
}
