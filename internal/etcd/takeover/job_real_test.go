//go:build integration

package takeover_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/pki"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/internal/etcd/takeover"
	"github.com/quorate/quorate/test/etcdtest"
)

// writeUntilFenced writes until the fence stops it, and then sends the revisions that were acknowledged.
func (s *sourceCluster) writeUntilFenced() <-chan []int64 {
	done, ctx := make(chan []int64, 1), patiently(s.t)
	go func() {
		var acknowledged []int64
		for i := 0; ctx.Err() == nil; i++ {
			r, err := s.root.Put(ctx, "app/counter", strconv.Itoa(i))
			if errors.Is(err, rpctypes.ErrCorrupt) {
				break
			}
			if err == nil {
				acknowledged = append(acknowledged, r.Header.Revision)
			}
			time.Sleep(5 * time.Millisecond)
		}
		done <- acknowledged
	}()
	return done
}

func (s *sourceCluster) untouched(restore salvage.Job, alarms int) {
	s.t.Helper()
	if got := s.ask().Alarms; len(got) != alarms {
		s.t.Errorf("the source has the alarms %v", got)
	}
	must(s.t, filepath.WalkDir(filepath.Dir(restore.Target), func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			s.t.Errorf("%s was left on the volume", path)
		}
		return err
	}))
}

func TestTakeover_KeepsKeysHistoryLeasesAndUsers(t *testing.T) {
	for _, tt := range []struct {
		from, to string
		size     int
	}{
		{"3.4", "3.5", 1}, {"3.4", "3.6", 1}, {"3.4", "3.7", 1}, {"3.5", "3.6", 3}, {"3.5", "3.7", 1},
		{"3.6", "3.6", 1}, {"3.6", "3.7", 1}, {"3.7", "3.7", 1},
	} {
		t.Run(tt.from+" to "+tt.to, func(t *testing.T) {
			t.Parallel()
			s := newSource(t, tt.from, tt.size, nil)
			s.protect()
			lease, err := s.root.Grant(patiently(t), 900)
			must(t, err)
			_, err = s.root.Grant(patiently(t), 600)
			must(t, err)
			s.put("app/lock", "held", clientv3.WithLease(lease.ID))
			s.put("app/large", strings.Repeat("x", 5000))
			first := s.put("app/counter", "first")
			job, restore := s.jobs(tt.to)
			restore.Authentication = salvage.Authentication{Enabled: true}

			trial := job
			trial.Copier.Consent, trial.Copier.Tried = 0, false
			report, err := trial.Run(patiently(t), restore)
			must(t, err)
			var members []podresult.SourceMember
			for i, m := range s.members {
				members = append(members, podresult.SourceMember{Name: fmt.Sprintf("old-%d", i), URL: m.ClientURL})
			}
			r := report.Source
			slices.SortFunc(r.Members, func(a, b podresult.SourceMember) int { return strings.Compare(a.Name, b.Name) })
			if r.Fenced || r.ClusterID != s.id || releases.Minor(r.Version) != tt.from || r.Size == 0 || r.Took == 0 ||
				!r.Authentication || r.ShortestLease != 600 || !slices.Equal(r.Members, members) {
				t.Errorf("the trial reports %+v", r)
			}
			if r.LargestValue != 5009 || r.Quota != 2<<30 || r.Hosts != nil || !slices.Contains(r.Advertised, s.members[0].ClientURL) {
				t.Errorf("for clients, the trial reports %+v", r.ClientVisibleSettings)
			}
			s.untouched(restore, 0)

			written := s.writeUntilFenced()
			report, err = job.Run(patiently(t), restore)
			must(t, err)
			acknowledged := append([]int64{first}, <-written...)
			if a, r := s.ask(), report.Source; !r.Fenced || !a.Fenced(etcdid.FenceID(restore.NewMemberID)) ||
				r.Revision != a.Revision || r.AuthRevision != a.AuthRevision {
				t.Fatalf("the copy reports %+v, and the source %+v", r, a)
			}
			for _, m := range s.members {
				m.Kill()
			}
			again, err := job.Run(patiently(t), restore)
			if err != nil || again.Source.Revision != report.Source.Revision || !again.Source.Fenced {
				t.Errorf("a restarted Pod reports %+v (%v)", again.Source, err)
			}
			checkNewCluster(t, tt.to, restore, acknowledged, report.Source.Revision, lease.ID)
		})
	}
}

// checkNewCluster starts the new member with http for password clients, and https for the operator.
func checkNewCluster(t *testing.T, minor string, restore salvage.Job, acknowledged []int64, last int64, lease clientv3.LeaseID) {
	ca, plain, secure := newAuthority(t), freeURL(t, "http"), freeURL(t, "https")
	m := etcdtest.NewCluster(t, minor).Member("new")
	m.Dir, m.ClientURL, m.PeerURL = restore.Target, plain+","+secure, restore.NewPeerURL
	must(t, m.Start(append(ca.flags, cheapPasswords)...))
	operator, ctx := connect(t, clientv3.Config{Endpoints: []string{secure}, TLS: ca.root}), patiently(t)
	eventually(t, "root signs in by certificate", func(ctx context.Context) error {
		_, err := operator.UserList(ctx)
		return err
	})
	if alarms, err := operator.AlarmList(ctx); err != nil || len(alarms.Alarms) > 0 {
		t.Errorf("the new cluster has the alarms %v (%v)", alarms, err)
	}
	connect(t, clientv3.Config{Endpoints: []string{plain}, Username: "root", Password: rootPassword})
	app := connect(t, clientv3.Config{Endpoints: []string{plain}, Username: "app", Password: "apple"})
	if _, err := app.Put(ctx, "other", "value"); !errors.Is(err, rpctypes.ErrPermissionDenied) {
		t.Errorf("a put outside the user's prefix gives %v", err)
	}
	next, err := app.Put(ctx, "app/counter", "next")
	must(t, err)
	if next.Header.Revision != last+1 {
		t.Errorf("the first write has revision %d, want %d", next.Header.Revision, last+1)
	}
	missing := append(acknowledged, last+1)
	for events := app.Watch(ctx, "app/counter", clientv3.WithRev(missing[0])); len(missing) > 0; {
		r, open := <-events
		if !open || r.Err() != nil {
			t.Fatalf("the watch ended (%v) without the revisions %v", r.Err(), missing)
		}
		for _, e := range r.Events {
			missing = slices.DeleteFunc(missing, func(revision int64) bool { return revision == e.Kv.ModRevision })
		}
	}
	if alive, err := app.KeepAliveOnce(ctx, lease); err != nil || alive.TTL != 900 {
		t.Errorf("renewing the lease gives %v (%v)", alive, err)
	}
	if held, err := app.TimeToLive(ctx, lease, clientv3.WithAttachedKeys()); err != nil || len(held.Keys) != 1 {
		t.Errorf("the lease has %v (%v), want its key", held, err)
	}
}

func TestTakeover_RetryWithMutualTLS(t *testing.T) {
	for _, minor := range []string{"3.4", "3.6"} {
		t.Run(minor, func(t *testing.T) {
			t.Parallel()
			s := newSource(t, minor, 1, newAuthority(t))
			s.put("/registry/pods/shop/demo-1a2b-salvage", "k8s:enc:aescbc:v1:key: an earlier attempt")
			revision := s.put("/registry/pods/shop/demo-1a2b-salvage", "the Pod of another Kubernetes cluster")
			job, restore := s.jobs("3.6")
			job.Copier.Tried = false
			interrupted := restore
			interrupted.Etcdutl = "false"
			if _, err := job.Run(patiently(t), interrupted); err == nil || salvage.Refused(err) || len(s.ask().Alarms) != 1 {
				t.Fatalf("the first attempt gives %v", err)
			}
			report, err := job.Run(patiently(t), restore)
			if err != nil || !report.Source.Fenced || report.Source.Revision != revision || report.Source.Authentication {
				t.Errorf("the second attempt reports %+v (%v)", report.Source, err)
			}
		})
	}
}

func TestTakeover_RefusalLeavesSourceUntouched(t *testing.T) {
	eachMinor(t, func(t *testing.T, minor string) {
		s := newSource(t, minor, 1, nil, "--quota-backend-bytes=1000000")
		s.protect()
		refuses := func(want string, alarms int, change func(*takeover.Job)) {
			t.Helper()
			job, restore := s.jobs("3.7")
			change(&job)
			if _, err := job.Run(patiently(t), restore); !salvage.Refused(err) || !strings.Contains(err.Error(), want) {
				t.Errorf("the error is %v, want a refusal with %q", err, want)
			}
			s.untouched(restore, alarms)
		}
		signIn := func(user, password string) func(*takeover.Job) {
			return func(j *takeover.Job) {
				j.Access.Secret = map[string][]byte{source.SecretUsername: []byte(user), source.SecretPassword: []byte(password)}
			}
		}
		refuses("invalid user ID or password", 0, signIn("root", "wrong"))
		refuses("spec.adopt.clientSecret", 0, signIn("", ""))
		refuses("permission denied", 0, signIn("app", "apple"))
		refuses(fmt.Sprintf("its ID is %x, not %x", s.id, s.id+1), 0, func(j *takeover.Job) { j.Copier.Consent++ })
		refuses("the volume has room for 100 MiB", 0, func(j *takeover.Job) { j.Copier.Room = 100 << 20 })
		refuses("spec.etcd.quotaBackendBytes", 0, func(j *takeover.Job) { j.Copier.Quota = 4096 })
		refuses("spec.tls.plainClients", 0, func(j *takeover.Job) { j.Copier.WithoutTLS, j.Copier.Tried = true, false })
		if minor != "3.4" {
			refuses("set spec.version to a release of "+minor, 0, func(j *takeover.Job) { j.Copier.Version = "3.4.0" })
		}
		for name, value := range map[string]string{"plain": "k8s\x00 owner 0f8e-uid", "encrypted": "k8s:enc:aescbc:v1:key:..."} {
			s.put("/custom/prefix/pods/shop/"+name, value)
			refuses("the Kubernetes cluster that this Pod runs in", 0, func(j *takeover.Job) {
				j.Self.Pod, j.Copier.Tried = "shop/"+name, false
			})
		}
		if _, err := s.root.Put(patiently(t), "large", strings.Repeat("x", 1_000_000)); !errors.Is(err, rpctypes.ErrNoSpace) {
			t.Fatalf("a put above the quota gives %v", err)
		}
		refuses("the alarm NOSPACE", 1, func(*takeover.Job) {})
	})
}

func TestTakeover_NoFenceWhileMemberUnreachable(t *testing.T) {
	t.Parallel()
	s := newSource(t, "3.6", 3, nil)
	s.members[1].Kill()
	s.ask()
	job, restore := s.jobs("3.6")
	if _, err := job.Run(patiently(t), restore); err == nil || !strings.Contains(err.Error(), "member old-1") {
		t.Errorf("the error is %v", err)
	}
	s.untouched(restore, 0)
}

func TestSourcesAsk_ReusesTokenUntilRejected(t *testing.T) {
	eachMinor(t, func(t *testing.T, minor string) {
		s, sources := newSource(t, minor, 1, nil), source.NewClient(nil)
		s.protect()
		entries := func() uint64 { // each sign-in adds one to the raft log
			t.Helper()
			before, err := s.root.Status(patiently(t), s.members[0].ClientURL)
			must(t, err)
			_, err = sources.Ask(patiently(t), s.access, s.id)
			must(t, err)
			after, err := s.root.Status(patiently(t), s.members[0].ClientURL)
			must(t, err)
			return after.RaftIndex - before.RaftIndex
		}
		if first, second := entries(), entries(); second >= first && minor != "3.4" { // 3.4 answers anyone
			t.Errorf("the first request added %d entries, and the second %d", first, second)
		}
		s.crashAndRestart()
		_, err := sources.Ask(patiently(t), s.access, s.id)
		must(t, err)
		_, err = s.root.AuthDisable(patiently(t))
		must(t, err)
		_, err = sources.Ask(patiently(t), s.access, s.id)
		must(t, err)
	})
}

func TestTrial_ReportsServerCertificate(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	job, restore := newSource(t, "3.6", 1, ca, "--quota-backend-bytes=50000000").jobs("3.6")
	job.Copier.Consent, job.Copier.Tried = 0, false
	report, err := job.Run(patiently(t), restore)
	must(t, err)
	issuer, err := pki.ParseCertificate(ca.secret[source.SecretCA])
	must(t, err)
	if r := report.Source; !slices.Equal(r.Hosts, []string{"127.0.0.1"}) || r.Quota != 50000000 ||
		!slices.Equal(r.Issuers, []string{pki.Fingerprint(issuer)}) {
		t.Errorf("the trial reports %+v", r.ClientVisibleSettings)
	}
}
