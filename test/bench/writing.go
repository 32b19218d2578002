package main

import (
	"context"
	"maps"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/recorder"
)

// pauseLimit is the longest pause that the operator may cause for a client that knows all endpoints, in seconds; zero
// if it is only reported.
func pauseLimit(operation string) float64 {
	switch operation {
	case restartDone, upgradeDone, repairDone:
		return 1
	default:
		return 0
	}
}

// timeInUse times an operation while a client writes.
func (s *stage) timeInUse(ctx context.Context, l *sample, name string, w whole, do func(context.Context) error) error {
	return s.whileWriting(ctx, l, name, func(ctx context.Context) error { return s.time(ctx, l, name, w, do) })
}

// time records how long an operation takes.
func (s *stage) time(ctx context.Context, l *sample, name string, w whole, do func(context.Context) error) error {
	seconds, err := s.clock(ctx, w, do)
	if err == nil {
		l.times[name] = seconds
	}
	return err
}

// whileWriting does something while a client on each route writes, and reads back what was acknowledged.
func (s *stage) whileWriting(ctx context.Context, l *sample, name string, do func(context.Context) error) error {
	o := recorder.Options{Interval: pace, Timeout: attemptTimeout, RetryFor: giveUpAfter, RetryDelay: tick}
	members := 3
	if fullStop(name) {
		o.RetryFor = giveUpInOutage
	}
	if strings.HasSuffix(name, ofFive) {
		members = 5
	}
	all, err := s.write(ctx, 1, members, o)
	if err != nil {
		return err
	}
	start := time.Now()
	if err = do(ctx); err == nil {
		err = all.resumed(ctx)
	}
	end := time.Now()
	all.stop()
	l.writing = map[string]float64{}
	for _, w := range all {
		maps.Copy(l.writing, all.service(w.route, start, end).measured(name+string(w.route), float64(time.Second/pace)))
		if r := w.Record(); r.GivenUp > 0 {
			s.say("%s%s: %d writes failed, the last attempt with: %v", name, string(w.route), r.GivenUp, r.LastFailure)
		}
	}
	if err != nil {
		return err
	}
	return s.checkWrites(ctx, all)
}

// checkWrites reads what was acknowledged from all members.
func (s *stage) checkWrites(ctx context.Context, all writers) error {
	members, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	var readers []framework.KeyReader
	for _, m := range members {
		readers = append(readers, keyReader{m})
	}
	for _, w := range all {
		if err := framework.CheckWrites(ctx, readers, w.Prefix(), w.Record().Acknowledged); err != nil {
			return err
		}
	}
	return nil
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
