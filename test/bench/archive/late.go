package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
)

const (
	// requestTime is typical for object storage in the same region.
	requestTime   = 30 * time.Millisecond
	segmentsOfDay = 8640
	copiesOfMonth = 30
	// requestRate is what Backblaze B2 allows a new account in a second.
	requestRate = 500
)

// late restores a small database just before the daily restore test, when a whole day of segments is not merged. The
// storage is the S3 model, because a real server on this machine would compete with the restore for its CPUs.
func late(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	bucket := storetest.NewS3Handler(storetest.Habits{})
	lineage := store.Within(uploads{bucket: bucket}, folder+"/"+archive.NewLineage(1, "", 0, time.Now()).ID)
	revision, err := w.storeCopies(ctx, lineage)
	for i := int64(1); i <= segmentsOfDay && err == nil; i++ {
		err = storeSegment(ctx, lineage, revision+i)
	}
	if err != nil {
		return nil, err
	}
	return w.compareLimits(&slowStore{bucket: bucket}, revision+segmentsOfDay)
}

// compareLimits restores without a rate limit, and then with one.
func (w *world) compareLimits(slow *slowStore, newest int64) ([]line, error) {
	server := httptest.NewServer(slow)
	defer server.Close()
	took, err := w.timeRestores(server.URL, newest)
	if err != nil {
		return nil, err
	}
	requests := slow.limitRate(requestRate) / w.rounds
	w.gate.LimitTime("restore before the daily merge, s", took.Seconds(), 10)
	free := line{
		fmt.Sprintf("restore of a small database and %d segments, at %s for each request", segmentsOfDay, requestTime),
		fmt.Sprintf("%.1f s", took.Seconds()), fmt.Sprintf("%d requests", requests),
	}
	if took, err = w.timeRestores(server.URL, newest); err != nil {
		return nil, err
	}
	allowed := float64(requests) / requestRate
	ratio := took.Seconds() / allowed
	w.gate.LimitTime("restore under a rate limit, times what the limit allows", ratio, 2)
	return []line{free, {
		fmt.Sprintf("the same at %d requests a second", requestRate),
		fmt.Sprintf("%.1f s, %.2f times as long", took.Seconds(), ratio),
		fmt.Sprintf("%.1f s: what the limit allows", allowed),
	}}, nil
}

// slowStore delays each request. With a rate, it throttles those above it in any second, and sends no Retry-After.
type slowStore struct {
	bucket http.Handler

	mu     sync.Mutex
	rate   int
	served []time.Time
}

// limitRate sets the requests a second, and returns how many were served until now.
func (s *slowStore) limitRate(rate int) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rate = rate
	return len(s.served)
}

func (s *slowStore) admitRequest() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	full := s.rate > 0 && len(s.served) >= s.rate && time.Since(s.served[len(s.served)-s.rate]) < time.Second
	if !full {
		s.served = append(s.served, time.Now())
	}
	return !full
}

func (s *slowStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	admitted := s.admitRequest()
	time.Sleep(requestTime)
	if admitted {
		s.bucket.ServeHTTP(w, r)
	} else {
		storetest.S3Answers.Throttled.ServeHTTP(w, r)
	}
}

// uploads puts objects straight into the model. Nothing reads from it.
type uploads struct {
	store.Store
	bucket *storetest.S3
}

func (u uploads) Create(_ context.Context, name string, content io.Reader) error {
	all, err := io.ReadAll(content)
	u.bucket.Put(name, all)
	return err
}

// storeCopies fills the default retention window, and returns the revision of the last copy.
func (w *world) storeCopies(ctx context.Context, lineage store.Store) (revision int64, _ error) {
	path := filepath.Join(w.dir, "copy.db")
	for i := range copiesOfMonth {
		if _, err := w.client.Put(ctx, fmt.Sprint("day/", i), object(i)); err != nil {
			return 0, err
		}
		f, err := archive.TakeFull(ctx, w.client, w.client, path)
		if err == nil {
			err = archive.PushFull(ctx, lineage, f, path)
		}
		if revision = f.Revision; err != nil {
			return 0, err
		}
	}
	return revision, nil
}

func storeSegment(ctx context.Context, lineage store.Store, revision int64) error {
	w, err := archive.NewSegmentWriter()
	if err != nil {
		return err
	}
	kv := &mvccpb.KeyValue{Key: fmt.Append(nil, revision%100), Value: []byte(object(int(revision))), ModRevision: revision}
	event, invalid := archive.NewEvent(&mvccpb.Event{Kv: kv})
	unwritten := w.AddRevision(archive.Revision{Number: revision, Time: time.Now(), Events: []archive.Event{event}})
	s, content, err := w.Seal()
	return errors.Join(invalid, unwritten, err, lineage.Create(ctx, s.Name(), bytes.NewReader(content)))
}

// timeRestores returns the median time that a restore of the newest revision takes.
func (w *world) timeRestores(endpoint string, newest int64) (time.Duration, error) {
	var took []time.Duration
	for range w.rounds {
		began := time.Now()
		revision, _, err := w.restoreTo(filepath.Join(w.dir, "late.db"),
			strings.Replace(storeArgument, "http://"+s3Address, endpoint, 1))
		if err != nil {
			return 0, err
		}
		took = append(took, time.Since(began))
		if revision != newest {
			return 0, fmt.Errorf("revision %d was restored, want %d", revision, newest)
		}
	}
	return percentile(took, 50), nil
}
