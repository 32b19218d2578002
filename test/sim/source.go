package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/cluster/etcdid"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/etcd"
	etcdsource "github.com/quorate/quorate/internal/etcd/source"
)

const (
	// sourceService is the endpoint in spec.adopt. It only leads to members that are ready, which fenced ones are not.
	sourceService = "http://old.ns.svc:2379"
	// drainTime is how long a stopping etcd serves its open streams after it has begun to refuse connections.
	drainTime = 7 * time.Second
	// leaseTTL is the TTL of the client's lease.
	leaseTTL = 15
)

var (
	errRefused  = errors.New("connection refused")
	errNoQuorum = errors.New("etcdserver: request timed out")
)

// source is an etcd cluster that the operator does not manage.
type source struct {
	id uint64
	// values are the acknowledged writes. Each made one revision.
	values  []string
	users   uint64
	alarms  []etcd.Alarm
	members []*sourceMember
	// disarmed are the times at which a fence lost its effect, other than by the operator.
	disarmed []time.Time
	// authentication and view are what a copy of it shows.
	authentication bool
	view           podresult.ClientVisibleSettings
	// cutOff keeps the operator from connecting, and denies from signing in. Pods still can.
	cutOff, denies bool
}

// sourceMember is a member of a source. Its data survives a stop.
type sourceMember struct {
	name, url string
	// process counts its starts, and runs reports whether it accepts connections.
	process int
	runs    bool
	// streams reports whether clients have connected. It serves them until drained, even after SIGTERM.
	streams  bool
	drained  time.Time
	revision int64
}

func newSource(id uint64, members int) *source {
	s := &source{id: id, users: 1}
	for n := range members {
		name := fmt.Sprintf("old-%d", n)
		s.members = append(s.members, &sourceMember{name: name, url: "http://" + name + ".old.ns.svc:2379", revision: 1})
	}
	return s
}

func (s *source) revision() int64 { return int64(len(s.values)) + 1 }

func (s *source) quorate() bool {
	running := 0
	for _, m := range s.members {
		if m.runs {
			running++
		}
	}
	return 2*running > len(s.members)
}

// serving returns a member that still serves clients, or nil. Without a quorum it serves watches and outdated reads.
func (s *source) serving() *sourceMember {
	for _, m := range s.members {
		if m.runs || m.streams {
			return m
		}
	}
	return nil
}

func (s *source) fenced() bool { return slices.ContainsFunc(s.alarms, isFence) }

func isFence(a etcd.Alarm) bool { return etcdid.IsFence(a.MemberID) }

func (s *source) raise(a etcd.Alarm) {
	if !slices.Contains(s.alarms, a) {
		s.alarms = append(s.alarms, a)
	}
}

func (s *source) disarm(which func(etcd.Alarm) bool) { s.alarms = slices.DeleteFunc(s.alarms, which) }

// put is the client's write. As in etcd 3.4 and 3.5, only the newest alarm has an effect, and deletions pass NOSPACE.
func (s *source) put() {
	if n := len(s.alarms); s.quorate() && (n == 0 || s.alarms[n-1].Type == etcd.AlarmNoSpace) {
		s.values = append(s.values, fmt.Sprintf("source-%x-%d", s.id, s.revision()+1))
		s.replicate()
	}
}

func (s *source) replicate() {
	for _, m := range s.members {
		if m.runs && s.quorate() {
			m.revision = s.revision()
		}
	}
}

// tick lets clients connect to members that have started, and ends those that have drained.
func (s *source) tick(now time.Time) {
	for _, m := range s.members {
		m.streams = m.runs || m.streams && now.Before(m.drained)
	}
	s.replicate()
}

// start starts a member, unless its last process is still stopping.
func (m *sourceMember) start() {
	if !m.runs && !m.streams {
		m.process, m.runs = m.process+1, true
	}
}

// stop sends SIGTERM.
func (m *sourceMember) stop(now time.Time) {
	if m.runs {
		m.runs, m.drained = false, now.Add(drainTime)
	}
}

func (m *sourceMember) kill() { m.runs, m.streams = false, false }

// connection leads to one process, and is never dialed again.
type connection struct {
	source  *source
	member  *sourceMember
	process int
}

// dial connects to a member that accepts connections at the URL.
func (s *source) dial(url string) (connection, bool) {
	for _, m := range s.members {
		if m.runs && (url == m.url || url == sourceService && !s.fenced()) {
			return connection{s, m, m.process}, true
		}
	}
	return connection{}, false
}

// open connects at the first of the URLs that works.
func (s *source) open(urls []string) (connection, error) {
	for _, url := range urls {
		if c, accepted := s.dial(url); accepted {
			return c, nil
		}
	}
	return connection{}, errRefused
}

// alive reports whether the streams of the connection are still served.
func (c connection) alive() bool {
	return c.member != nil && c.member.process == c.process && (c.member.runs || c.member.streams)
}

// propose returns the error of a request that goes through raft, if it cannot be applied.
func (c connection) propose() error {
	switch {
	case !c.alive() || !c.member.runs:
		return errRefused
	case !c.source.quorate():
		return errNoQuorum
	default:
		return nil
	}
}

func (c connection) ask() (etcdsource.Answer, error) {
	if err := c.propose(); err != nil {
		return etcdsource.Answer{}, err
	}
	s := c.source
	return etcdsource.Answer{
		ClusterID: s.id, Version: "3.5.9", Revision: s.revision(), AuthRevision: s.users, Size: 1 << 20,
		Alarms: slices.Clone(s.alarms),
	}, nil
}
