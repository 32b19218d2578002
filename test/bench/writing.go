package main

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/framework"
)

// The figures reported for a writer. Each name follows the name of the operation in which it ran.
const (
	writesDone     = ": writes acknowledged"
	writesRepeated = ": attempts repeated"
	writesFailed   = ": writes failed"
	longestGap     = ": longest gap, seconds"
)

// pauseLimit is the longest pause of writes that the operator may cause, in seconds; zero if it is only reported.
func pauseLimit(operation string) float64 {
	switch operation {
	case restartDone, upgradeDone, repairDone:
		return 1
	default:
		return 0
	}
}

// measured are the figures of a record by name.
func (r record) measured(name string) map[string]float64 {
	return map[string]float64{
		name + writesDone:     float64(len(r.Acknowledged)),
		name + writesRepeated: float64(r.repeated),
		name + writesFailed:   float64(r.GivenUp),
		name + longestGap:     r.longest.Seconds(),
	}
}

// timeInUse times an operation while a client writes.
func (s *stage) timeInUse(
	ctx context.Context, l *sample, name string, w whole, chains [][]moment, do func(context.Context) error,
) (t timing, err error) {
	err = s.whileWriting(ctx, l, name, func(ctx context.Context) (err error) {
		if t, err = s.clock(ctx, w, chains, do); err == nil {
			l.times[name] = t.seconds()
		}
		return err
	})
	return t, err
}

// whileWriting does something while a client writes, and reads back what was acknowledged from all members.
func (s *stage) whileWriting(ctx context.Context, l *sample, name string, do func(context.Context) error) error {
	giveUp := giveUpAfter
	if name == allDeleted {
		giveUp = giveUpInOutage
	}
	w, err := s.observer.write(ctx, 3, giveUp)
	if err != nil {
		return err
	}
	if err = do(ctx); err == nil {
		err = w.resumed(ctx)
	}
	r := w.end()
	l.writing = r.measured(name)
	if err != nil {
		return err
	}
	if r.GivenUp > 0 {
		s.say("%s: %d writes failed, the last attempt with: %v", name, r.GivenUp, r.LastFailure)
	}
	members, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	var readers []framework.KeyReader
	for _, m := range members {
		readers = append(readers, keyReader{m})
	}
	return framework.CheckWrites(ctx, readers, w.Prefix(), r.Acknowledged)
}

// keyReader reads from one member.
type keyReader struct{ memberState }

func (r keyReader) Name() string { return r.pod.Name }

func (r keyReader) Read(ctx context.Context, prefix string, serializable bool) (map[string]string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	options := []clientv3.OpOption{clientv3.WithPrefix()}
	if serializable {
		options = append(options, clientv3.WithSerializable())
	}
	response, err := r.conn.Get(ctx, prefix, options...)
	if err != nil {
		return nil, err
	}
	found := map[string]string{}
	for _, kv := range response.Kvs {
		found[string(kv.Key)] = string(kv.Value)
	}
	return found, nil
}
