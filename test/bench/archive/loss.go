package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/test/bench/gate"
)

const (
	lossRate = 500
	workers  = 32
)

// loss ends cluster and archiver at once, and counts for how long before that writes are missing in the store.
func loss(ctx context.Context, b *bench) ([]line, error) {
	var seconds []string
	var most time.Duration
	for range b.rounds {
		lost, err := b.loseEverything(ctx)
		if err != nil {
			return nil, err
		}
		seconds = append(seconds, fmt.Sprintf("%.1f s", lost.Seconds()))
		most = max(most, lost)
	}
	// The crash comes at a random moment of an interval.
	b.gate.Compare(gate.Figure{
		Name:  fmt.Sprintf("most data lost with an interval of %s, s", b.interval),
		Value: most.Seconds(), Goal: b.interval.Seconds() + 1, Noise: b.interval.Seconds(),
	})
	return []line{{
		fmt.Sprintf("lost at %d writes/s when everything ends at once", lossRate), strings.Join(seconds, ", "),
		"interval " + b.interval.String(),
	}}, nil
}

func (b *bench) loseEverything(ctx context.Context) (time.Duration, error) {
	w, err := b.world(ctx)
	if err != nil {
		return 0, err
	}
	defer w.close()
	archiver, err := w.archiver(ctx)
	if err != nil {
		return 0, err
	}
	// Long enough for an archiver that stores nothing to exceed the gate's limit.
	writing := 3*b.interval + rand.N(b.interval)
	count := int(writing.Seconds() * lossRate)
	_, acknowledged, err := w.write(ctx, count, lossRate, workers, func(i int) (string, string) {
		return fmt.Sprintf("key/%08d", i), object(i)
	})
	archiver.Kill()
	w.etcd.Kill()
	ended := time.Now()
	if err != nil {
		return 0, err
	}
	revision, keys, err := w.restoreTo(filepath.Join(w.dir, "snapshot.db"))
	if err != nil {
		return 0, err
	}
	if int64(keys) != revision-1 {
		return 0, fmt.Errorf("revision %d came back with %d keys: each has one more", revision, keys)
	}
	var missing []time.Time
	for r, at := range acknowledged {
		if r > revision {
			missing = append(missing, at)
		}
	}
	if len(missing) == 0 {
		return 0, nil
	}
	return ended.Sub(slices.MinFunc(missing, time.Time.Compare)), nil
}

var keysReport = regexp.MustCompile(`has the (\d+) keys of revision (\d+)`)

// restoreTo writes the newest state of the archive to a snapshot, as people do.
func (w *world) restoreTo(path string, flags ...string) (revision int64, keys int, err error) {
	p, err := start(w.programs.archive, credentials(), append([]string{
		"restore", storeArgument, "--folder=" + folder, "--work=" + w.dir, "--out=" + path,
	}, flags...)...)
	if err != nil {
		return 0, 0, err
	}
	if err := p.Wait(); err != nil {
		return 0, 0, err
	}
	w.restoreMemory = <-p.memory
	found := keysReport.FindStringSubmatch(p.Log())
	if found == nil {
		return 0, 0, fmt.Errorf("the program does not tell what it restored: %s", p.Log())
	}
	keys, _ = strconv.Atoi(found[1])                 // digits
	revision, _ = strconv.ParseInt(found[2], 10, 64) // digits
	return revision, keys, nil
}
