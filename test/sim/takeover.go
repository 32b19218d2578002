package sim

import (
	"time"

	"github.com/quorate/quorate/test/etcdmodel"
)

// takeoverModel is the etcd that the user wants to take over, and the outcome. It is nil in other schedules.
type takeoverModel struct {
	// sources are the cluster that the endpoints lead to, and a stopped one that can take its place.
	sources [2]*source
	// programs run in restore Pods, and copies counts their downloads.
	programs []*program
	copies   int
	// restored are the finished copies, by the data directory that holds them.
	restored map[*etcdmodel.DataDir]*sourceCopy
	// agreed are the cluster IDs that spec.adopt.takeOver has ever named.
	agreed map[uint64]bool
	// strayFence reports whether a program whose Pod was force-deleted has set a fence.
	strayFence bool
	// abandoned reports whether spec.adopt was removed, so that the cluster may start empty.
	abandoned bool
	// taken is the copy that the cluster has switched to, and launched reports whether its first member has run.
	taken    *sourceCopy
	launched bool
	// returned reports whether someone has started the source since the first member's Pod was created.
	returned bool
	// relyOnLock reports whether that Pod was created while the source served, and no operator has released the lock.
	relyOnLock bool
	// aliased reports whether the source has Services, which the spec lists.
	aliased bool
	// resumed reports whether an operator has tried to lift the fence after the switch, which ends a schedule.
	resumed bool
	// shown reports whether the source has answered with its data since a rollback was requested, and writable is when
	// one of the two clusters last accepted writes.
	shown    bool
	writable time.Time
	// over reports whether the cluster has come to rest after the takeover.
	over bool
}

func newTakeover(members int) *takeoverModel {
	m := &takeoverModel{
		sources:  [2]*source{newSource(0xa11ce, members), newSource(0xb0b, members)},
		restored: map[*etcdmodel.DataDir]*sourceCopy{}, agreed: map[uint64]bool{},
	}
	for _, member := range m.current().members {
		member.start()
	}
	return m
}

func (m *takeoverModel) current() *source { return m.sources[0] }

// tickTakeover lets the source's client write and renew its lease, and the operators' watches see that.
func (w *world) tickTakeover() {
	m := w.takeover
	if m == nil {
		return
	}
	w.endStrayPrograms()
	for _, s := range m.sources {
		s.tick(w.now)
	}
	w.useSource()
	w.tickAliases()
	w.checkLease()
}

func (w *world) useSource() {
	w.takeover.current().put()
	for _, op := range w.operators {
		op.sources.poll()
	}
}

// startSource starts the members that have stopped.
func (w *world) startSource(members ...*sourceMember) {
	for _, m := range members {
		if !m.runs && !m.streams {
			w.log("%s of cluster %x starts", m.name, w.takeover.current().id)
			m.start()
			w.takeover.returned = true
		}
	}
}

// stopSource stops members, which keep serving open streams for a while, or kills them.
func (w *world) stopSource(kill bool, members ...*sourceMember) {
	for _, m := range members {
		if !m.runs {
			continue
		}
		w.log("%s of cluster %x stops, at once: %t", m.name, w.takeover.current().id, kill)
		if m.stop(w.now); kill {
			m.kill()
		}
	}
}

// replaceSource lets the other cluster answer at the source's URLs, as after a reinstallation or a wrong DNS record.
func (w *world) replaceSource() {
	m := w.takeover
	for _, member := range m.current().members {
		member.kill()
	}
	m.sources[0], m.sources[1] = m.sources[1], m.sources[0]
	w.log("cluster %x replaces %x at its URLs", m.sources[0].id, m.sources[1].id)
	w.startSource(m.current().members...)
}

// wipeSource restarts a source that has no volumes. Its ID follows from its configuration, so it stays the same.
func (w *world) wipeSource() {
	old := w.takeover.current()
	w.log("cluster %x loses its data", old.id)
	if r := w.restoring(); r != nil && r.Takeover.Copy != nil {
		if c := w.copyOf(r.To); c != nil && c.source == old {
			c.sole = true
		}
	}
	for _, member := range old.members {
		member.kill()
	}
	w.takeover.sources[0] = newSource(old.id, len(old.members))
	w.startSource(w.takeover.current().members...)
}

// disarmByHand is etcdctl alarm disarm, after which the client writes at once.
func (w *world) disarmByHand() {
	s := w.takeover.current()
	if !s.quorate() || len(s.alarms) == 0 {
		return
	}
	w.log("someone disarms %v at cluster %x", s.alarms, s.id)
	if s.fenced() {
		s.disarmed = append(s.disarmed, w.now)
	}
	s.alarms = nil
	w.useSource()
}

// disarmedBy reports whether someone disarmed the fence after the copy, and not later than the deadline.
func (c *sourceCopy) disarmedBy(deadline time.Time) bool {
	since := c.source.disarmed[c.disarms:]
	return len(since) > 0 && !since[0].After(deadline)
}

// What schedules with takeovers count. The coverage check requires the common ones.
const (
	tookOver       = "a cluster takes over its source"
	finishedAlone  = "left alone, a takeover finishes"
	endsWith       = "left alone, a takeover ends with "
	copiedAgain    = "a fenced source changes during the copy, and is copied again"
	sourceReturns  = "the status warns that the source runs again"
	unnoticedWrite = "writes after a manual disarm are lost, because no operator process that saw them survived"
)
