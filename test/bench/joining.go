package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// Moments on the way of a member that joins, in the order in which they are expected.
const (
	momentAdded     = "learner added"
	momentCreated   = "Pod created"
	momentScheduled = "Pod scheduled"
	momentRunning   = "container running"
	momentStarted   = "etcd started"
	momentSynced    = "learner in sync"
	momentVoter     = "learner promoted"
	momentServing   = "serving"
)

func joiningMoments() []string {
	return []string{
		momentAdded, momentCreated, momentScheduled, momentRunning, momentStarted, momentSynced, momentVoter,
		momentServing,
	}
}

// Who joins, as printed before its milestones.
const (
	fourth      = "4th member: "
	fifth       = "5th member, since the 4th votes: "
	refilled    = "lost volume: "
	replacement = "lost node: "
)

// joiningFigures are all names, in the order in which they are printed.
func joiningFigures() []string {
	var names []string
	for _, who := range []string{fourth, fifth, refilled, replacement} {
		for _, moment := range append([]string{momentRemoved, momentGone}, joiningMoments()...) {
			names = append(names, who+moment)
		}
	}
	return names
}

// timeline adds the moments of one member to figures, in seconds since the given time.
func (t timing) timeline(figures map[string]float64, who string, since time.Time) {
	for name, at := range t.reached {
		if strings.HasPrefix(name, who) && !since.IsZero() {
			figures[name] = at.Sub(since).Seconds()
		}
	}
}

// moment is one of them, and the wait for it.
type moment struct {
	name  string
	await func(context.Context) (time.Time, error)
}

// joining is a member that is to join, through a leader that stays. Its Pod may have had a predecessor.
type joining struct {
	who    string // as printed before its milestones
	name   string
	former types.UID
	leader memberState
}

// chains are the waits for its moments. They run beside one another, so that none is late because of another one. First
// is what has to come before the learner, as the members tell it.
func (s *stage) chains(j joining, first ...moment) [][]moment {
	pod := s.podMoments(map[string]types.UID{j.name: j.former})
	chains := [][]moment{append(first, s.etcdMoments(j)...), pod, {s.observed(momentSynced, wanted{
		pods: only(j.name, j.former),
		etcd: func(ctx context.Context, learner connection) error { return inSync(ctx, j.leader.conn, learner) },
	}), s.observed(momentServing, wanted{pods: only(j.name, j.former), etcd: serves})}}
	return named(j.who, chains)
}

// named puts who before the name of every moment.
func named(who string, chains [][]moment) [][]moment {
	for _, chain := range chains {
		for i := range chain {
			chain[i].name = who + chain[i].name
		}
	}
	return chains
}

// follow waits for one moment after the other, and returns those that were reached.
func follow(ctx context.Context, chain []moment) map[string]time.Time {
	reached := map[string]time.Time{}
	for _, m := range chain {
		at, err := m.await(ctx)
		if err != nil {
			break
		}
		reached[m.name] = at
	}
	return reached
}

// observed is a moment that members tell of.
func (s *stage) observed(name string, w wanted) moment {
	w.what = name
	return moment{name, func(ctx context.Context) (time.Time, error) { return s.observer.await(ctx, w) }}
}

// listed is a moment that the lists of all members but the named one tell of.
func (s *stage) listed(name, but string, is func([]*etcdserverpb.Member) error) moment {
	return s.observed(name, wanted{
		pods: except(but),
		etcd: func(ctx context.Context, c connection) error {
			list, err := c.MemberList(ctx)
			if err != nil {
				return err
			}
			return is(list.Members)
		},
	})
}

// etcdMoments are those that the other members tell of.
func (s *stage) etcdMoments(j joining) []moment {
	member := func(name string, is func(*etcdserverpb.Member) bool) moment {
		return s.listed(name, j.name, func(list []*etcdserverpb.Member) error { return lists(list, j.name, is) })
	}
	return []moment{
		member(momentAdded, anyMember),
		member(momentStarted, started),
		member(momentVoter, func(m *etcdserverpb.Member) bool { return started(m) && !m.IsLearner }),
	}
}

func anyMember(*etcdserverpb.Member) bool { return true }

// started reports whether a member has published its client URLs, as each does once it serves.
func started(m *etcdserverpb.Member) bool { return len(m.ClientURLs) > 0 }

// lists looks for a member by the name in its peer URL: it tells its own only once it has started.
func lists(list []*etcdserverpb.Member, name string, is func(*etcdserverpb.Member) bool) error {
	own := func(url string) bool { return strings.Contains(url, "://"+name+".") }
	for _, m := range list {
		if slices.ContainsFunc(m.PeerURLs, own) && is(m) {
			return nil
		}
	}
	return fmt.Errorf("of %d members none is %s, as it is to be", len(list), name)
}

// except chooses all Pods but the named ones.
func except(name string) func([]corev1.Pod) ([]corev1.Pod, string) {
	return func(pods []corev1.Pod) ([]corev1.Pod, string) {
		var others []corev1.Pod
		for _, p := range pods {
			if p.Name != name {
				others = append(others, p)
			}
		}
		return others, ""
	}
}

// grow measures the way to five voters, with a timeline for each of the two new ones.
func (s *stage) grow(ctx context.Context, l *sample) error {
	leader, _, err := s.observer.leader(ctx)
	if err != nil {
		return err
	}
	var chains [][]moment
	for i, who := range []string{fourth, fifth} {
		chains = append(chains, s.chains(joining{who: who, name: metadata.MemberName(clusterName, 3+i), leader: leader})...)
	}
	t, err := s.timeInUse(ctx, l, scaleUp, whole{voters: 5}, chains, s.subject.grow)
	t.timeline(l.joining, fourth, t.start)
	t.timeline(l.joining, fifth, t.reached[fourth+momentVoter])
	return err
}

func (s *stage) shrink(ctx context.Context, l *sample) error {
	_, err := s.timeInUse(ctx, l, scaleDown, whole{voters: 3}, nil, s.subject.shrink)
	return err
}
