package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/bench/delay"
)

const (
	// statusLimit and restartLimit are how long a status may be wrong after a fault, and after the operator's restart.
	statusLimit, restartLimit = 30 * time.Second, time.Minute
	// probeSpan is the time over which the bystanders lose a Pod each.
	probeSpan = 25 * time.Second
)

// part is one part of a bad day. It ends when the status of every object is right.
type part struct {
	name  string
	fault fault
	begin func(context.Context) error
	// limit is zero if the time depends on the amount of work.
	limit  time.Duration
	probes bool
}

type day struct {
	measurement
	kubeconfig []byte
	api        rest.Interface
}

func (d *day) parts() []part {
	tenth := share{0, 10}
	return []part{
		{name: "creation", begin: d.createFleet},
		{name: "settling", begin: func(ctx context.Context) error { _, err := d.atRest(ctx); return err }},
		{name: "idle", begin: func(context.Context) error { time.Sleep(d.rest); return nil }},
		{name: "a zone is silent", fault: fault{zoneSilent: true}, limit: statusLimit, probes: true},
		{
			name:  "its nodes are marked, and other backups fail",
			fault: fault{zoneSilent: true, zoneMarked: true, uploadsFail: share{1, 2}}, limit: statusLimit, probes: true,
		},
		{name: "the zone returns", limit: statusLimit},
		{name: "a tenth is unreachable", fault: fault{unreachable: tenth}, limit: statusLimit, probes: true},
		{name: "other backups fail", fault: fault{unreachable: tenth, uploadsFail: share{3, 4}}, limit: statusLimit},
		{
			name:  "the operator restarts, and the faults move",
			fault: fault{unreachable: share{0, 11}, uploadsFail: share{5, 6}}, begin: d.restart, limit: restartLimit,
		},
		{name: "the faults end", limit: statusLimit},
		{name: "one commit upgrades all but the bystanders", begin: d.upgradeFleet, probes: true},
	}
}

// apiDelay is added to each request of the operator, as by a managed control plane.
const apiDelay = 20 * time.Millisecond

func (m measurement) badDay(ctx context.Context, config *rest.Config, kubeconfig []byte) (r result, err error) {
	host := strings.Trim(strings.TrimPrefix(config.Host, "https:"), "/")
	address, err := delay.Proxy(ctx, host, apiDelay)
	if err != nil || !bytes.Contains(kubeconfig, []byte(host)) {
		return r, errors.Join(fmt.Errorf("cannot delay the requests to %s", host), err)
	}
	d := &day{
		measurement: m, kubeconfig: bytes.ReplaceAll(kubeconfig, []byte(host), []byte(address)),
		api: discovery.NewDiscoveryClientForConfigOrDie(config).RESTClient(),
	}
	if d.operator, err = startOperator(d.program, d.dir, "operator.log", d.kubeconfig, d.flags); err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, d.operator.end()) }()
	r.clusters = m.clusters
	for _, p := range d.parts() {
		got, err := d.play(ctx, p)
		if err != nil {
			return r, fmt.Errorf("%s: %w", p.name, err)
		}
		ctrl.Log.Info("A part has ended", "result", got.row(m.clusters))
		r.day = append(r.day, got)
	}
	return r, nil
}

func (d *day) restart(context.Context) error {
	if err := d.operator.cmd.Process.Kill(); err != nil {
		return fmt.Errorf("kill the operator: %w", err)
	}
	next, err := startOperator(d.program, d.dir, "operator-restarted.log", d.kubeconfig, d.flags)
	if err == nil {
		d.operator = next
	}
	return err
}

func (d *day) play(ctx context.Context, p part) (partResult, error) {
	r, operator := partResult{part: p}, d.operator
	listed, errLists := d.fullLists(ctx)
	before, err := operator.read(ctx)
	if err = errors.Join(err, errLists, d.world.inject(ctx, p.fault)); err == nil && p.begin != nil {
		err = p.begin(ctx)
	}
	if err != nil {
		return r, err
	}
	var probes errgroup.Group
	probes.Go(func() error { return <-d.inBackground(ctx, p.name) })
	if p.probes {
		r.recreated = make([]time.Duration, d.clusters/group)
	}
	for i := range r.recreated {
		probes.Go(func() (err error) {
			time.Sleep(probeSpan * time.Duration(i+1) / time.Duration(len(r.recreated)+1))
			r.recreated[i], err = d.deletePod(ctx, (i+1)*group-1)
			return err
		})
	}
	err = d.awaitStatus(ctx, p, before.at)
	r.took = time.Since(before.at)
	errProbes := probes.Wait()
	after, errAfter := d.operator.read(ctx)
	r.lists, errLists = d.fullLists(ctx)
	if r.lists -= listed; operator != d.operator {
		before, r.lists = reading{at: before.at}, 0 // a new process fills its cache
	}
	r.used, r.peak = between(before, after), after.peak
	return r, errors.Join(err, errProbes, errAfter, errLists)
}

// awaitStatus waits until the operator has checked every cluster, and each has had the right status. If the part has a
// limit, it gives up at three times that, so that the other parts still run.
func (d *day) awaitStatus(ctx context.Context, p part, began time.Time) error {
	wrong := make([]int, d.clusters)
	for n := range wrong {
		wrong[n] = n
	}
	var last error
	err := wait.PollUntilContextTimeout(ctx, lookPeriod, 2*patience, true, func(ctx context.Context) (bool, error) {
		wrong = slices.DeleteFunc(wrong, func(n int) bool {
			err := d.world.checkStatus(ctx, n)
			last = cmp.Or(err, last)
			return err == nil
		})
		if late := p.limit > 0 && time.Since(began) > 3*p.limit; late || len(wrong) > 0 {
			return late, nil
		}
		now, err := d.operator.read(ctx)
		return now.observed == d.clusters, err
	})
	ctrl.Log.Info("The last wrong status", "part", p.name, "status", fmt.Sprint(last), "left", len(wrong))
	if err != nil {
		return errors.Join(err, last)
	}
	return nil
}

// deletePod returns how long a follower's Pod is missing after its deletion.
func (d *day) deletePod(ctx context.Context, cluster int) (time.Duration, error) {
	c, pod, cached := &v1alpha1.EtcdCluster{}, &corev1.Pod{}, d.world.client
	err := cached.Get(ctx, key(cluster), c)
	name := client.ObjectKey{Namespace: namespace, Name: metadata.MemberName(c.Name, 1)}
	if name.Name == ptr.Deref(c.Status.Leader, "") {
		name.Name = metadata.MemberName(c.Name, 2)
	}
	if err := errors.Join(err, cached.Get(ctx, name, pod), cached.Delete(ctx, pod)); err != nil {
		return 0, fmt.Errorf("delete Pod %s: %w", name, err)
	}
	old, seen := pod.UID, time.Now()
	err = wait.PollUntilContextTimeout(ctx, noticePeriod, patience, true, func(ctx context.Context) (bool, error) {
		err := cached.Get(ctx, name, pod)
		if err == nil && pod.UID == old {
			seen = time.Now()
		}
		return err == nil && pod.UID != old, client.IgnoreNotFound(err)
	})
	return time.Since(seen), err
}

// fullLists is the API server's count of the requests for all Nodes or PersistentVolumes.
func (d *day) fullLists(ctx context.Context) (count float64, err error) {
	body, err := d.api.Get().AbsPath("/metrics").DoRaw(ctx)
	if err != nil {
		return 0, fmt.Errorf("read the API server's metrics: %w", err)
	}
	families, err := parseMetrics(body)
	for _, m := range families["apiserver_request_total"].GetMetric() {
		if of := label(m, "resource"); label(m, "verb") == "LIST" && (of == "nodes" || of == "persistentvolumes") {
			count += m.GetCounter().GetValue()
		}
	}
	return count, err
}
