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
	"sync/atomic"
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
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		time.Sleep(requestTime)
		bucket.ServeHTTP(w, r)
	}))
	defer server.Close()
	took, err := w.timeRestores(server.URL, revision+segmentsOfDay)
	if err != nil {
		return nil, err
	}
	b.gate.LimitTime("restore before the daily merge, s", took.Seconds(), 10)
	return []line{{
		fmt.Sprintf("restore of a small database and %d segments, at %s for each request", segmentsOfDay, requestTime),
		fmt.Sprintf("%.1f s", took.Seconds()), fmt.Sprintf("%d requests", requests.Load()/int64(b.rounds)),
	}}, nil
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

// timeRestores returns the median time that it takes to restore the newest revision from an endpoint.
func (w *world) timeRestores(endpoint string, newest int64) (time.Duration, error) {
	var took []time.Duration
	for range w.rounds {
		began := time.Now()
		revision, _, err := w.restoreTo(filepath.Join(w.dir, "late.db"),
			strings.Replace(storeArgument, "http://"+s3Address, endpoint, 1))
		if err != nil {
			return 0, err
		}
		if took = append(took, time.Since(began)); revision != newest {
			return 0, fmt.Errorf("revision %d was restored, want %d", revision, newest)
		}
	}
	return percentile(took, 50), nil
}
