package statetest

import (
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
)

// Volumes gives the spec and all volumes this size, and the Pods the quota that follows from it.
func (b *Builder) Volumes(size string) *Builder {
	q := resource.MustParse(size)
	b.c.Object.Spec.Storage.Size = &q
	for i := range b.c.Members {
		m := &b.c.Members[i]
		if m.Volume != nil {
			m.Volume.Request, m.Volume.Capacity, m.Volume.SizeInSpec = q.Value(), q.Value(), q.Value()
		}
		if m.Pod != nil {
			m.Pod.Quota = member.QuotaBackendBytes(b.c.Object, q.Value())
			m.Pod.Applied = member.AppliedOn(b.c.Object, Version, q.Value())
			m.Pod.Args = b.Args(m.Slot, m.ID, m.Pod.Version)
		}
	}
	return b
}

// FormerLog gives the members' Pods the flags of a release that did not bound the write-ahead log.
func (b *Builder) FormerLog(slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) {
		m.Pod.Args = b.args(member.FormerFlags, m.Slot, m.ID, m.Pod.Version)
	})
}

// MaxSize enables automatic volume growth.
func (b *Builder) MaxSize(size string) *Builder {
	q := resource.MustParse(size)
	b.c.Object.Spec.Storage.MaxSize = &q
	return b
}

// Request makes the members' PVCs request a size that their volumes do not have yet.
func (b *Builder) Request(size string, slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) { m.Volume.Request = bytes(size) })
}

// Grown gives the members' volumes another size.
func (b *Builder) Grown(size string, slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) { m.Volume.Request, m.Volume.Capacity = bytes(size), bytes(size) })
}

// Database sets the total size and the used size of the members' databases.
func (b *Builder) Database(size, inUse string, slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) { m.Probe.DBSize, m.Probe.DBSizeInUse = bytes(size), bytes(inUse) })
}

// NoSpace makes the members raise the NOSPACE alarm.
func (b *Builder) NoSpace(slots ...int) *Builder {
	return b.each(slots, func(m *state.Member) {
		b.c.Etcd.Alarms = append(b.c.Etcd.Alarms, state.Alarm{Type: "NOSPACE", Member: m.Name, ID: m.ID})
		m.Probe.Errors = append(m.Probe.Errors, "alarm:NOSPACE")
	})
}

func bytes(size string) int64 {
	q := resource.MustParse(size)
	return q.Value()
}
