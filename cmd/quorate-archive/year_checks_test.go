//go:build integration

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/query"
)

func (y *year) restoredFile() string { return filepath.Join(y.work, "restored.db") }

// restore returns an error unless a restore, and the state that an undo reads, are exactly what the client wrote.
func (y *year) restore(target archive.Target, want pastState) error {
	ctx := y.withClock(0)
	point, err := archive.Find(ctx, y.bucket, target)
	if err == nil {
		_, err = archive.Build(ctx, y.bucket, point, y.work, y.restoredFile())
	}
	if err != nil {
		return err
	}
	keys := map[string]uint32{}
	y.must(archive.RevisionsAfter(y.restoredFile(), 0, func(r archive.Revision) error {
		var kv mvccpb.KeyValue
		err := proto.Unmarshal(r.Events[0].Record, &kv) // each write has one key
		keys[string(kv.Key)] = crc32.ChecksumIEEE(kv.Value)
		return err
	}))
	if delete(keys, ""); point.Path.Revision != want.revision || !maps.Equal(keys, want.keys) {
		return fmt.Errorf("%s is not what the client had at revision %d", point, want.revision)
	}
	if target.Revision == 0 {
		return nil
	}
	return y.readForUndo(point.Lineage.ID, want)
}

func (y *year) readForUndo(lineage string, want pastState) error {
	var answer bytes.Buffer
	q := query.Request{Kind: query.KindState, Lineage: lineage, Revision: want.revision, Keys: query.Range{Prefix: []byte("key/")}}
	if err := archive.Answer(y.withClock(0), y.bucket, q, y.work, &answer); err != nil {
		return err
	}
	keys := maps.Clone(want.keys)
	maps.DeleteFunc(keys, func(key string, _ uint32) bool { return strings.HasPrefix(key, "key/") })
	y.must(query.Read(&answer, func(m query.Message) error {
		if m.Key != nil {
			keys[string(m.Key.Key)] = crc32.ChecksumIEEE(m.Key.Value)
		}
		return nil
	}))
	if !maps.Equal(keys, want.keys) {
		return errors.New("an undo reads other keys than the client had")
	}
	return nil
}

func (y *year) restoreNewest() error { return y.restore(archive.Target{}, y.state(time.Time{})) }

// checkRestores tries the oldest state in the window, the last one, one in between, and all named backups.
func (y *year) checkRestores() {
	y.expect("the newest state", y.restoreNewest())
	y.states = slices.DeleteFunc(y.states, func(s pastState) bool { return s.day <= y.day-*yearWindow })
	if n := len(y.states); n > 0 {
		y.costs["past"] = y.bucket.measure(func() {
			for _, i := range slices.Compact([]int{0, y.random.IntN(n), n - 1}) {
				s := y.states[i]
				y.expect(fmt.Sprint("a revision of day ", s.day), y.restore(archive.Target{Revision: s.revision}, s))
				if !s.time.IsZero() {
					y.expect(fmt.Sprint("a time of day ", s.day), y.restore(archive.Target{Time: s.time}, s))
				}
			}
		})
	}
	for name, s := range y.backups {
		y.expect("the backup "+name, y.restore(archive.Target{Name: name}, s))
	}
}

func (y *year) checkRepair(name string) {
	_ = y.keep() // it fails unless there is another way to the same state
	if !slices.Contains(y.survey().Marked, strings.TrimPrefix(name, y.lineage+"/")) {
		y.must(fmt.Errorf("the restore test did not notice that %s is damaged", name))
	}
	y.await("the damaged object is replaced", func() bool { y.survey(); return y.restoreNewest() == nil })
}

// checkReport reads the report as the operator receives it.
func (y *year) checkReport(testBegan time.Time) {
	var r struct {
		Proof         struct{ At time.Time }
		DeniesDeletes bool
	}
	sent, err := json.Marshal(y.survey())
	y.must(errors.Join(err, json.Unmarshal(sent, &r)))
	if y.archiverClock == 0 && y.keeperClock == 0 && (r.Proof.At.Before(testBegan) || r.Proof.At.After(y.now())) {
		y.fail("just after a restore test, the proof is %s old", y.now().Sub(r.Proof.At).Round(time.Hour))
	}
	if r.DeniesDeletes != y.deniesDeletes {
		y.fail("the report says that deletes are denied: %t", r.DeniesDeletes)
	}
}

var secrets = regexp.MustCompile(`secret-\d{4}`)

// checkExpiry searches the stored bytes, including the free pages of databases, for overwritten values.
func (y *year) checkExpiry() {
	const grace = 4 // days
	if y.deniesDeletes || y.keeperClock != 0 {
		return
	}
	objects, size := y.bucket.all(), 0
	for name, content := range objects {
		if _, known := y.secretsIn[name]; !known && strings.HasSuffix(name, ".zst") {
			raw, _ := zstd.DecodeTo(nil, content) // it may be damaged
			y.secretsIn[name] = nil
			for _, secret := range secrets.FindAll(raw, -1) {
				y.secretsIn[name] = append(y.secretsIn[name], string(secret))
			}
		}
		for _, secret := range y.secretsIn[name] {
			if day, is := y.overwritten[secret]; is && day < y.day-*yearWindow-grace {
				y.fail("%s still has a value that was overwritten on day %d", name, day)
				delete(y.overwritten, secret)
			}
		}
		size += len(content)
	}
	// Named backups and former lineages stay, and so does the unmerged log of days without deletes until it expires.
	days := *yearWindow + grace + 2*len(y.backups) + 2
	if (y.lastDenied == 0 || y.lastDenied < y.day-*yearWindow-grace) && (len(objects) > 8*days || size > days*100_000) {
		y.fail("the bucket has %d objects with %d bytes", len(objects), size)
	}
}

// checkCosts has the same limits on every day.
func (y *year) checkCosts() {
	pages := max(*yearSegments, 1440)/1000 + 3 // one day's objects, and two jumps
	for program, c := range y.costs {
		if c.HeapMiB > 70 {
			y.fail("%s needs %d MiB", program, c.HeapMiB)
		}
	}
	if c := y.costs["survey"]; c.Lists > pages || c.Gets > 0 {
		y.fail("a survey takes %+v", c)
	}
	if c := y.costs["newest"]; c.Lists > 2*pages || c.Gets > y.writes+4**yearWindow+20 || c.Gets > 1000 && c.Parallel < 32 {
		y.fail("a restore of the newest state takes %+v", c)
	}
}
