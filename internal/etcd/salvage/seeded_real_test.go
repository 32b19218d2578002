//go:build integration

package salvage_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
	"github.com/quorate/quorate/test/verdict"
)

var firstSeed = flag.Int("first-seed", 0, "seed of the first history of TestSalvage_DamagedDirectories")

// A seed fixes the requests and the damage, but not the moments at which etcd commits.
func TestSalvage_DamagedDirectories(t *testing.T) {
	histories, rounds := scope.Choose(3, 24), scope.Choose(1, 4)
	counts := map[string]int{}
	for seed := *firstSeed; seed < *firstSeed+histories; seed++ {
		minor := releases.Minors()[seed%len(releases.Minors())]
		t.Run(fmt.Sprintf("seed %d etcd %s", seed, minor), func(t *testing.T) {
			h := recordHistory(newWorld(t, minor), seed)
			for i, d := range slices.Repeat(damages(), rounds) {
				t.Run(d.name, func(t *testing.T) {
					result := h.try(accident{world: &world{Cluster: h.Cluster, t: t}, Rand: rand.New(rand.NewPCG(uint64(seed), uint64(i)))}, d)
					counts[d.name+": "+result]++
					counts["total: "+result]++
				})
			}
		})
	}
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%4d %s", counts[name], name)
	}
}

// moment is an image of a member, with a revision that it had reported before.
type moment struct {
	files        image
	acknowledged int64
}

type history struct {
	*randomClient
	moments []moment
	// other is the report of an intact volume that is somewhat behind the last moments.
	other podresult.DataReport
}

// recordHistory takes images of a member while a client writes. The bits of the seed select compactions, authentication,
// and whether the member is a follower that joined by a snapshot.
func recordHistory(w *world, seed int) history {
	for _, name := range []string{"a", "b"} {
		w.Member(name).Flags = []string{"--unsafe-no-fsync", "--snapshot-count=150", "--backend-batch-interval=20ms", "--bcrypt-cost=4"}
	}
	member := "a"
	if seed&4 != 0 {
		member = "b"
		w.restoreBlank("a")
	}
	w.start("a")
	w.AwaitServing("a")
	h := history{randomClient: &randomClient{
		world: w, Rand: rand.New(rand.NewPCG(uint64(seed), 1<<32)), admin: w.Client("a"), user: w.Client("a"),
		compacts: seed&1 != 0, hasFollower: member == "b", revision: 1, record: map[int64]keySet{1: {}},
	}}
	h.steps(150)
	if member == "b" {
		w.learn("b", "a")
	}
	w.commit("a")
	if seed&2 != 0 {
		h.enableAuthentication()
	}
	for range 16 {
		h.moments = append(h.moments, h.interrupt(member))
	}
	last := h.acknowledgedBy(member)
	w.Kill("a", "b")
	h.moments = append(h.moments, moment{w.readImage(member), last})
	h.other = w.inspect(w.writeImage(h.moments[10].files))
	return h
}

// restoreBlank gives a member a log that begins with a snapshot, so that it sends one to those who join.
func (w *world) restoreBlank(name string) {
	m := w.Member(name)
	job := w.manualJob("")
	blank, err := job.Blank(w.ctx())
	w.must(err)
	p, err := etcdtest.StartProcess(job.Etcdutl, nil, "snapshot", "restore", blank.Database, "--skip-hash-check", "--name="+name,
		"--data-dir="+m.Dir, "--initial-advertise-peer-urls="+m.PeerURL, w.InitialCluster(name))
	w.must(err)
	w.must(p.Wait())
}

func (h history) steps(n int) {
	ctx := h.ctx()
	for range n {
		h.step(ctx)
	}
}

// acknowledgedBy waits until the member has all writes so far.
func (h history) acknowledgedBy(member string) int64 {
	etcdtest.Until(h.t, member+" has the client's revision", func() bool {
		status, err := h.admin.Status(h.ctx(), h.address(member))
		return err == nil && status.Header.Revision == h.revision
	})
	return h.revision
}

// interrupt takes an image in the middle of requests.
func (h history) interrupt(member string) moment {
	h.steps(15)
	m, delay := moment{acknowledged: h.acknowledgedBy(member)}, time.Duration(h.IntN(3000))*time.Microsecond
	var group sync.WaitGroup
	group.Go(func() {
		time.Sleep(delay)
		m.files = h.freezeImage(member)
	})
	h.steps(10)
	group.Wait()
	return m
}

// check is what a source's own log and the other sources say about it.
func check(r podresult.DataReport, others ...podresult.DataReport) podresult.DataCheck {
	reports := map[string]podresult.DataReport{"source": r}
	for i, other := range others {
		reports[fmt.Sprint("other-", i)] = other
	}
	return podresult.CrossCheckSources(reports)["source"]
}

// try damages an image, inspects it, and salvages it if the inspection allows that.
func (h history) try(a accident, d damage) (result string) {
	i := 3 + a.IntN(len(h.moments)-3)
	a.files, a.older = h.moments[i].files.clone(), h.moments[i-1-a.IntN(3)].files
	d.cause(a)
	dir := a.writeImage(a.files)
	defer func() {
		if !maps.EqualFunc(a.readFiles(dir), a.files, bytes.Equal) {
			verdict.Broken(a.t, "the source was changed")
		}
	}()
	r := a.inspect(dir)
	if r.Empty || d.unreadable && r.Unknown == "" || d.usable && (!r.IsUsable() || d.complete && r.Incomplete != "") {
		verdict.Broken(a.t, "the report is %+v", r)
	}
	switch {
	case r.Problem != "":
		return "damaged"
	case !r.IsUsable():
		return "unknown"
	}
	job := a.manualJob(dir)
	job.Expect = r.Content()
	a.salvage(job)
	keys, want := a.readKeys(job.Target), h.record[r.Revision]
	right := want != nil && maps.Equal(keys, want) && r.Keys == len(want) && (!d.complete || r.Revision >= h.moments[i].acknowledged)
	return h.judge(a.t, d, r, right)
}

func (h history) judge(t *testing.T, d damage, r podresult.DataReport, right bool) string {
	c := check(r, h.other)
	opposed := len(c.ContradictedBy)+len(c.DisputedBy) > 0
	switch {
	case !right && (c.Verified || check(r).Verified):
		verdict.Broken(t, "a wrong state is called verified: %+v", r)
		return "WRONG and verified"
	case d.usable && (!right || opposed), len(check(h.other, r).ContradictedBy) > 0:
		verdict.Broken(t, "an intact database is rejected or changed: right %t, %s: %+v", right, c, r)
		return "MISJUDGED"
	case opposed:
		return "opposed by another volume"
	case !right:
		return "wrong and not checked"
	case c.Verified:
		return "right and verified"
	default:
		return "right and not checked"
	}
}

// readKeys shares no code with the product.
func (w *world) readKeys(dir string) keySet {
	db, err := bolt.Open(filepath.Join(dir, dbFile), 0o600, &bolt.Options{ReadOnly: true})
	w.must(err)
	defer func() { w.must(db.Close()) }()
	keys := keySet{}
	w.must(db.View(func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("key")).ForEach(func(id, record []byte) error {
			var kv mvccpb.KeyValue
			err := proto.Unmarshal(record, &kv)
			keys[string(kv.Key)] = written{string(kv.Value), clientv3.LeaseID(kv.Lease), kv.ModRevision}
			if tombstone := len(id) == 18; tombstone || len(record) == 0 {
				delete(keys, string(kv.Key))
			}
			return err
		})
	}))
	return keys
}
