package archive

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/archive/logname"
	"github.com/quorate/quorate/internal/archive/store"
)

func TestAwaitQuiet_WaitsOnlyForRunningArchiver(t *testing.T) {
	t.Parallel()
	head := func(ago time.Duration) string { return logname.Mark(logname.HeadDir, 7, time.Now().Add(-ago)) }
	mark := func(ago, silence time.Duration) string { return writer{time.Now().Add(-ago), silence}.objectName() }
	const second, hour = time.Second, time.Hour
	for name, tt := range map[string]struct {
		objects func() []string
		// later is when the archiver stores its next head; 0 if it never does.
		later, waits time.Duration
	}{
		"an empty folder": {objects: func() []string { return nil }},
		"it shut down": {
			objects: func() []string { return []string{mark(hour, maxSilence(second)), head(2 * second), mark(second, 0)} },
		},
		"it was killed": {
			objects: func() []string { return []string{mark(hour, maxSilence(second)), head(30 * second)} }, waits: 41 * second,
		},
		"it was killed long ago": {objects: func() []string { return []string{mark(hour, maxSilence(second)), head(hour / 2)} }},
		"it has just restarted": {
			objects: func() []string { return []string{head(hour), mark(2*second, 0), mark(second, maxSilence(second))} },
			waits:   70 * second,
		},
		"an earlier release left no mark": {objects: func() []string { return []string{head(0)} }, waits: 80 * second},
		"it is idle": {
			objects: func() []string { return []string{mark(hour, maxSilence(second)), head(0)} },
			later:   58 * second, waits: 60 * second,
		},
		"its clock was ahead": {objects: func() []string { return []string{head(-8 * hour), mark(second, 0)} }, waits: 80 * second},
		"its clock was ahead, and it runs": {
			objects: func() []string { return []string{head(-8 * hour), mark(-8*hour, 0), mark(second, maxSilence(second))} },
			later:   58 * second, waits: 60 * second,
		},
		"scheduled snapshots": {objects: func() []string { return []string{logname.Mark(momentDir, 7, time.Now())} }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				storage := stored(t, nil)
				create := func(name string) {
					if err := storage.Create(t.Context(), "19990101-000000-a/"+name, strings.NewReader("x")); err != nil {
						t.Error(err)
					}
				}
				for _, name := range tt.objects() {
					create(name)
				}
				if tt.later > 0 {
					time.AfterFunc(tt.later, func() { create(head(0)) })
				}
				began := time.Now()
				err := AwaitQuiet(t.Context(), storage)
				if time.Since(began) != tt.waits || IsStillWritten(err) != (tt.later > 0) || IsRefusal(err) {
					t.Errorf("after %s the error is %v, want to wait %s", time.Since(began), err, tt.waits)
				}
			})
		})
	}
}

// slowlyListed has an archiver that stores a head during each listing.
type slowlyListed struct{ store.Store }

func (s slowlyListed) List(ctx context.Context, prefix string, skip store.Skip) ([]store.Object, error) {
	time.Sleep(2 * time.Minute)
	if err := s.Create(ctx, "19990101-000000-a/"+logname.Mark(logname.HeadDir, 7, time.Now()), strings.NewReader("x")); err != nil {
		return nil, err
	}
	return s.Store.List(ctx, prefix, skip)
}

func TestAwaitQuiet_SlowListingIsNoSilence(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if err := AwaitQuiet(t.Context(), slowlyListed{stored(t, nil)}); !IsStillWritten(err) {
			t.Errorf("got the error %v, although the archiver is running", err)
		}
	})
}

func TestFind_EmptyOnlyWithoutLineage(t *testing.T) {
	t.Parallel()
	const description = "19990101-000000-a/" + lineageName
	begun := stored(t, map[string][]byte{description: []byte("damaged")})
	for name, tt := range map[string]struct {
		storage        store.Store
		empty, refused bool
	}{
		"nothing is stored":        {storage: stored(t, nil), empty: true, refused: true},
		"a lineage without a copy": {storage: begun, refused: true},
		"the store fails":          {storage: unreadable{begun, description}},
	} {
		_, err := Find(t.Context(), tt.storage, Target{})
		if err == nil || errors.Is(err, ErrEmpty) != tt.empty || IsRefusal(err) != tt.refused {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
