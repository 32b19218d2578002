package takeover

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/datadir"
	"github.com/quorate/quorate/internal/etcd/salvage"
	"github.com/quorate/quorate/internal/etcd/source"
)

// Job is a Copier with a real source and a real volume.
type Job struct {
	// Copier lacks Fence and AuthenticationUnset, which follow from the restore. Its Room is the size of the volume.
	Copier Copier
	Access source.Access
	Self   Self
	// DNSProbe is a DNS name that is published as the aliases will be; empty if there is none to look up.
	DNSProbe string
}

// Run copies the source, and restores it as the given job describes. A trial leaves nothing behind.
func (j Job) Run(ctx context.Context, restore salvage.Job) (podresult.SeedReport, error) {
	j.Copier.Fence, j.Copier.AuthenticationUnset = etcdid.FenceID(restore.NewMemberID), restore.Authentication.Unset
	from := &member{self: j.Self, tried: j.Copier.Tried}
	restore.Fill = func(ctx context.Context, near string) (salvage.Data, error) {
		from.path = filepath.Join(near, "new.db")
		data, err := j.fill(ctx, from)
		if err != nil {
			_ = os.Remove(from.path) // a refused copy is not needed, and the next attempt removes it too
		}
		return data, explain(err)
	}
	report, err := salvage.Run(ctx, restore)
	if err == nil && !from.began.IsZero() {
		report.Source.Took = time.Since(from.began)
	}
	if err == nil && j.DNSProbe != "" {
		report.Source.Unresolved = !resolves(ctx, net.DefaultResolver.LookupHost, j.DNSProbe, dnsPatience)
	}
	return report, err
}

func (j Job) fill(ctx context.Context, from *member) (salvage.Data, error) {
	members, err := from.open(ctx, j.Access, j.Copier.Consent)
	if err != nil {
		return salvage.Data{}, err
	}
	defer from.conn.Close()
	if err := from.conn.MaySnapshot(ctx); err != nil {
		return salvage.Data{}, err
	}
	// The operator could not tell when such a member stops, and would cancel the takeover after the pause.
	for _, m := range members {
		if m.URL == "" && j.Copier.Consent != 0 {
			return salvage.Data{}, fmt.Errorf("member %s of the source does not respond at a URL of its own", m.Name)
		}
	}
	var unreached []int
	if j.Copier.Consent == 0 {
		unreached = source.Unreached(ctx, j.Access, from.conn.ClusterID())
	}
	if j.Copier.Room, err = room(filepath.Dir(from.path), j.Copier.Room); err != nil {
		return salvage.Data{}, err
	}
	c, answer, err := j.Copier.Run(ctx, from)
	if err != nil {
		return salvage.Data{}, err
	}
	data := salvage.Data{
		Database: from.path, Origin: salvage.Origin{Replaces: answer.ClusterID},
		Source: &podresult.SourceReport{
			ClusterID: answer.ClusterID, Version: answer.Version, Size: c.Size, Revision: c.Revision,
			AuthRevision: c.AuthRevision, Authentication: c.Authentication, ShortestLease: c.ShortestLease,
			Members: members, Took: time.Since(from.began), Fenced: j.Copier.Exact(c), FencedAt: from.fenced,
			Unreached: unreached,
		},
	}
	if !data.Source.Fenced {
		data.Bump = salvage.RevisionBump
		describeForClients(ctx, data.Source, from.conn, c, answer)
	}
	data.Digest, err = datadir.Digest(from.path)
	return data, err
}

// room returns the free space in a directory, but at most the size of the volume, which some storage does not enforce.
func room(dir string, volume int64) (int64, error) {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return 0, fmt.Errorf("read the free space of %s: %w", dir, err)
	}
	free := max(1, int64(fs.Bavail*uint64(fs.Bsize)))
	if volume > 0 {
		return min(free, volume), nil
	}
	return free, nil
}

// member implements Source with a connection and a file.
type member struct {
	conn *source.Conn
	path string
	self Self
	// tried reports whether the keys of a copy were read already.
	tried bool
	// fenced is when the fence was first set, and began when the last download began.
	fenced, began time.Time
}

// open connects to a member, at its own URL if possible: a fenced member drops out of its Service. It returns the
// voters. A learner accepts no watches and renews no leases.
func (m *member) open(ctx context.Context, a source.Access, id uint64) ([]podresult.SourceMember, error) {
	conn, answer, err := source.Open(ctx, a, id)
	if err != nil {
		return nil, fmt.Errorf("connect to the source: %w", err)
	}
	m.conn = conn
	answer.Members = slices.DeleteFunc(answer.Members, func(m etcd.Member) bool { return m.Learner })
	a.URLs = source.OwnURLs(ctx, a, answer)
	var members []podresult.SourceMember
	for i, voter := range answer.Members {
		members = append(members, podresult.SourceMember{Name: voter.Name, URL: a.URLs[i]})
	}
	if !slices.Contains(a.URLs, conn.URL()) {
		if own, _, err := source.Open(ctx, a, answer.ClusterID); err == nil {
			conn.Close()
			m.conn = own
		}
	}
	return members, nil
}

// Ask implements Source.
func (m *member) Ask(ctx context.Context) (source.Answer, error) { return m.conn.Ask(ctx) }

// Fence implements Source.
func (m *member) Fence(ctx context.Context, fence uint64) error {
	if m.fenced.IsZero() {
		m.fenced = time.Now().UTC()
	}
	return m.conn.Fence(ctx, fence)
}

// Copy implements Source.
func (m *member) Copy(ctx context.Context) (Copy, error) {
	m.began = time.Now()
	if err := datadir.SaveDatabase(m.path, func(to io.Writer) error { return m.conn.Snapshot(ctx, to) }); err != nil {
		return Copy{}, fmt.Errorf("copy the source: %w", err)
	}
	withKeys := !m.tried
	m.tried = true
	return inspect(m.path, m.self, withKeys)
}
