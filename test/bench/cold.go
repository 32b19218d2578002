package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

const (
	// coldIOPS is the baseline of a common cloud disk, AWS gp3.
	coldIOPS = 3000
	// maxAddedPause is how much longer a client may wait during a job than without one, in seconds.
	maxAddedPause = 1.0

	noJob           = "no job"
	defragmentation = "defragmentation"
)

// coldResult is what a job has cost applications while the database was out of the page cache.
type coldResult struct {
	Name string `json:"name"`
	Cost cost   `json:"cost"`
}

// coldJobs are what starts by itself in a healthy cluster. The first one is the baseline.
func coldJobs() []planned {
	return []planned{
		{name: noJob, prepare: (*stage).fill, run: (*stage).stayIdle},
		{name: "raft snapshot", run: (*stage).padLog},
		{name: "scheduled snapshot", run: archiveWith("scheduled", `snapshots: {schedule: "0 3 1 1 *"}`)},
		{name: "full copy", run: archiveWith("continuous", "interval: 10s")},
		{name: defragmentation, prepare: (*stage).freeSpace, run: (*stage).defragmentAll},
	}
}

func coldTurns(ctx context.Context, e *framework.Environment, o options, r *results) error {
	if err := buildExample(ctx, e); err != nil {
		return err
	}
	// A defragmentation restarts the members. With a shared port, etcd then fails the requests in flight on any disk.
	o.port = portSeparate
	var plan []operation
	for _, job := range coldJobs() {
		run := func(s *stage, ctx context.Context, _ *sample) error { return s.onColdDisks(ctx, job, r) }
		plan = append(plan, job.withSetup(run)...)
	}
	return withEarlyWriteback(kernelVM, func() error {
		taken, err := live(ctx, e, o.withRoomFor(o.fragmented), sizeSmall, false, plan)
		return errors.Join(err, failures(taken))
	})
}

func (s *stage) onColdDisks(ctx context.Context, job planned, r *results) error {
	return s.withColdDisks(ctx, func() error {
		result := plannedResult{Port: s.options.port}
		if err := s.underApplications(ctx, job, &result); err != nil {
			return err
		}
		r.Cold = append(r.Cold, coldResult{job.name, result.Runs[0]})
		return nil
	})
}

// withColdDisks empties the page cache of all members, and limits their reads until do returns.
func (s *stage) withColdDisks(ctx context.Context, do func() error) (err error) {
	members, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	for _, m := range members {
		undo, errCold := s.env.ColdDisk(ctx, &m.pod, coldIOPS)
		if errCold != nil {
			return errCold
		}
		defer func() { err = errors.Join(err, undo()) }()
	}
	return do()
}

func (s *stage) stayIdle(ctx context.Context) error {
	pause(ctx, 20*time.Second)
	return ctx.Err()
}

// padLog adds entries as etcd.PadLog does, and enough for any default snapshot-count.
func (s *stage) padLog(ctx context.Context) error {
	members, err := s.observer.members(ctx)
	if err != nil {
		return err
	}
	var requests errgroup.Group
	requests.SetLimit(32 * len(members))
	for n := range 10_000 {
		requests.Go(func() error { _, err := members[n%len(members)].conn.maintenance.AlarmList(ctx); return err })
	}
	return requests.Wait()
}

// archiveWith creates an EtcdArchive, and waits until its first copy is stored.
func archiveWith(name, setting string) func(*stage, context.Context) error {
	return func(s *stage, ctx context.Context) error {
		err := errors.Join(
			s.createObject(ctx, `{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: %s},
  spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: %s}}}}`, name, s.options.size.String()),
			s.createObject(ctx, `{apiVersion: quorate.dev/v1alpha1, kind: EtcdArchive, metadata: {name: %[1]s},
  spec: {clusterName: %s, %s, destination: {volume: {claimName: %[1]s}}}}`, name, clusterName, setting))
		if err == nil {
			_, err = s.env.Run(ctx, s.env.Kubectl("--namespace="+s.observer.namespace, "wait", "etcdarchive/"+name,
				"--for=condition=Ready", "--timeout="+s.options.timeout.String())...)
		}
		return err
	}
}

func (s *stage) createObject(ctx context.Context, manifest string, args ...any) error {
	var obj unstructured.Unstructured
	if err := yaml.Unmarshal(fmt.Appendf(nil, manifest, args...), &obj); err != nil {
		return fmt.Errorf("read a manifest: %w", err)
	}
	obj.SetNamespace(s.observer.namespace)
	return s.env.Client.Create(ctx, &obj, client.FieldValidation(metav1.FieldValidationStrict))
}

// judgeCold allows a defragmentation the transfer of leadership that keeps it away from the leader.
func (r *results) judgeCold(g *gate.Gate) {
	for _, c := range r.Cold {
		name, transfers := c.Name+" on a cold disk: ", 0.0
		if c.Name == defragmentation {
			transfers = 1
		}
		g.LimitTime(name+"added pause, s", c.Cost.Pause-r.Cold[0].Cost.Pause, maxAddedPause)
		g.Limit(name+"failed requests", float64(c.Cost.FailedReads+c.Cost.FailedWrites), 0)
		g.Limit(name+"lost watches and sessions", float64(c.Cost.LostWatches+c.Cost.LostSessions), 0)
		g.Limit(name+"leader changes", float64(c.Cost.LeaderChanges), transfers)
	}
}

func (r *results) printCold(line func(string, ...any)) {
	if len(r.Cold) > 0 {
		line("\non a cold disk\tlongest pause, s\trequests\tfailed\tfailed in a transfer\tleader changes")
	}
	for _, c := range r.Cold {
		line("%s\t%.2f\t%d\t%d\t%d\t%d", c.Name, c.Cost.Pause, c.Cost.Requests, c.Cost.FailedReads+c.Cost.FailedWrites,
			c.Cost.Refused+c.Cost.Dropped, c.Cost.LeaderChanges)
	}
}
