//go:build integration

package salvage_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// The client keeps its token, whose raft index is above any that the restored cluster would reach by its own writes.
func TestSalvage_PasswordClientReauthenticates(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			w.write("a", 50)
			w.addRoot("root")
			_, err := w.Client("a").AuthEnable(w.ctx())
			w.must(err)
			c, err := clientv3.New(clientv3.Config{
				Endpoints: []string{w.address("a")}, Username: "root", Password: "secret", Logger: zap.NewNop(),
			})
			w.must(err)
			defer func() { _ = c.Close() }()
			w.Kill("a")
			job := w.job("a")
			w.salvage(job)
			for _, when := range []string{"the restore", "a restart"} {
				etcdtest.AwaitDisconnect(t, c)
				w.run("a", job.Target) // at the same address
				ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second)
				if _, err := c.Put(ctx, "after", when); err != nil {
					t.Errorf("the client cannot write after %s: %v", when, err)
				}
				cancel()
				w.Kill("a")
			}
		})
	}
}

func TestBlank_StartsEmptyJoinableCluster(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			w.write("a", 1)
			w.Kill("a")
			job := w.job("a")
			job.NewPeerURL = w.Member("new").PeerURL
			job.NewMemberID = etcdid.BootstrapMemberID(job.NewPeerURL, job.NewToken)
			job.Fill = func(ctx context.Context, _ string) (salvage.Data, error) { return job.Blank(ctx) }
			if report := w.salvage(job); !report.Empty {
				t.Errorf("the report is %+v, want it to say that the database is new", report)
			}
			w.run("new", job.Target)
			r, err := w.Client("new").Get(w.ctx(), "", clientv3.WithPrefix())
			w.must(err)
			if r.Count != 0 || r.Header.Revision != 1 {
				t.Errorf("there are %d keys at revision %d, want none at revision 1", r.Count, r.Header.Revision)
			}
			w.write("new", 3)
			w.learn("b", "new")
		})
	}
}

func TestSalvage_NeverDisablesAuthenticationByDefault(t *testing.T) {
	w := newWorld(t, scope.EtcdMinor())
	w.start("a")
	keys := w.write("a", 3)
	w.addRoot("root", "quorate:root")
	_, err := w.Client("a").AuthEnable(w.ctx())
	w.must(err)
	w.Kill("a")
	job := w.job("a")
	job.Authentication.Unset = true
	_, err = salvage.Run(w.ctx(), job)
	if err == nil || !strings.Contains(err.Error(), "spec.access.authentication") || salvage.Fail(err) != podresult.ExitRefused {
		t.Fatalf("the error is %v, want a refusal that names the field", err)
	}
	job.Authentication.Unset = false // Disabled
	w.salvage(job)
	w.startRestored(job)
	w.has(keys)
}

func TestSalvage_DropsLeasedKeys(t *testing.T) {
	for _, minor := range scope.EtcdMinors() {
		t.Run("etcd "+minor, func(t *testing.T) {
			w := newWorld(t, minor)
			w.start("a")
			lease, err := w.Client("a").Grant(w.ctx(), 3600)
			w.must(err)
			for _, put := range []clientv3.Op{
				clientv3.OpPut("/lock", "before it had a lease"), clientv3.OpPut("/plain", "leased", clientv3.WithLease(lease.ID)),
				clientv3.OpPut("/plain", "kept"), clientv3.OpPut("/lock", "held", clientv3.WithLease(lease.ID)),
			} {
				_, err := w.Client("a").Do(w.ctx(), put)
				w.must(err)
			}
			w.Kill("a")
			job := w.job("a")
			job.DropLeasedKeys = true
			w.salvage(job)
			w.run("a", job.Target)
			keys, err := w.Client("a").Get(w.ctx(), "/", clientv3.WithPrefix())
			w.must(err)
			leases, err := w.Client("a").Leases(w.ctx())
			w.must(err)
			if keys.Count != 1 || string(keys.Kvs[0].Value) != "kept" || len(leases.Leases) > 0 {
				t.Errorf("restored the keys %v and the leases %v, want only /plain", keys.Kvs, leases.Leases)
			}
		})
	}
}

func TestSalvage_DataTwoMinorsOlder(t *testing.T) {
	old, w := newWorld(t, "3.5"), newWorld(t, "3.7")
	old.start("a")
	keys := old.write("a", 3)
	reaches := func(w *world, name, minor string) {
		for ctx := w.ctx(); ; time.Sleep(100 * time.Millisecond) {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+strings.TrimPrefix(w.address(name), "http://")+"/version", http.NoBody)
			w.must(err)
			response, err := http.DefaultClient.Do(request)
			if ctx.Err() != nil {
				t.Fatalf("the cluster version has not become %s: %v", minor, err)
			}
			if err != nil {
				continue // it does not listen yet
			}
			body, err := io.ReadAll(response.Body)
			if w.must(errors.Join(err, response.Body.Close())); strings.Contains(string(body), `"etcdcluster":"`+minor) {
				return
			}
		}
	}
	reaches(old, "a", "3.5")
	old.write("a", 1)
	old.Kill("a")
	job := old.job("a")
	job.Version, job.NewPeerURL = "3.7.5", w.Member("new").PeerURL
	job.NewMemberID = etcdid.BootstrapMemberID(job.NewPeerURL, job.NewToken)
	old.salvage(job)
	w.run("new", job.Target)
	reaches(w, "new", "3.7")
	got, err := w.Client("new").Get(w.ctx(), keys[0])
	if w.must(err); got.Count != 1 {
		t.Errorf("%s is missing", keys[0])
	}
	w.learn("b", "new")
}
