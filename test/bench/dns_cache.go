package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/bench/gate"
	"github.com/quorate/quorate/test/framework"
)

const (
	// The seconds for which DNS caches an answer.
	shortCache, longCache = "1", "30"
	// The goals for the operator with the long cache, as ratios to itself with the short one and to the StatefulSet.
	shortCacheGoal, statefulSetGoal = 1.3, 0.5
)

// cacheResult is one operation with both caches. The baseline runs only with the long one.
type cacheResult struct {
	Short measurement `json:"short"`
	Long  measurement `json:"long"`
	// FailedWrites are those of the operator's worst run on each route, with either cache.
	FailedWrites float64 `json:"failedWrites"`
}

func cachePlan() []operation {
	plan := options{parts: []string{partScale, partVolume, partAllPods, partRestart}, rounds: 1}.plan(sizeSmall)
	return slices.DeleteFunc(plan, func(op operation) bool { return op.name == allDeleted+ofFive })
}

// cacheTurns alternates between the caches, and puts back the one that it found.
func cacheTurns(ctx context.Context, e *framework.Environment, o options, r *results) (err error) {
	var dns appsv1.DaemonSet
	if err := e.Client.Get(ctx, client.ObjectKey{Namespace: "kube-system", Name: "coredns"}, &dns); err != nil {
		return fmt.Errorf("read the DNS cache time: %w", err)
	}
	samples := map[string][]sample{}
	defer func() {
		r.compareCaches(samples[shortCache], samples[longCache])
		err = errors.Join(err, setDNSCache(ctx, e, dns.Spec.Template.Annotations["quorate.dev/dns-cache"]))
	}()
	sides := []struct {
		cache string
		hand  bool
		plan  []operation
	}{{longCache, false, cachePlan()}, {longCache, true, cachePlan()[:1]}, {shortCache, false, cachePlan()}}
	for turn := 1; turn <= o.repeats; turn++ {
		for _, s := range sides {
			say("%s with a DNS cache of %s s, cluster %d of %d", side(s.hand), s.cache, turn, o.repeats)
			if err := setDNSCache(ctx, e, s.cache); err != nil {
				return err
			}
			taken, err := live(ctx, e, o, sizeSmall, s.hand, s.plan)
			samples[s.cache] = append(samples[s.cache], taken...)
			if err := errors.Join(err, failures(taken), ctx.Err()); err != nil {
				return fmt.Errorf("%s with a DNS cache of %s s: %w", side(s.hand), s.cache, err)
			}
		}
		slices.Reverse(sides)
	}
	return nil
}

func setDNSCache(ctx context.Context, e *framework.Environment, seconds string) error {
	_, err := e.Run(context.WithoutCancel(ctx), e.Tool("up", "--etcd=default", "--dns-cache="+seconds)...)
	return err
}

func (r *results) compareCaches(short, long []sample) {
	for _, name := range operationNames() {
		var c cacheResult
		c.Short, _ = group{sizeSmall, short}.operation(name)
		c.Long, _ = group{sizeSmall, long}.operation(name)
		for _, w := range (group{sizeSmall, slices.Concat(short, long)}).written(name, []string{writesFailed}) {
			if w.Operator != nil {
				c.FailedWrites += w.Operator.Max
			}
		}
		if c.Short.Operator != nil && c.Long.Operator != nil {
			r.Caches = append(r.Caches, c)
		}
	}
}

// judgeCaches limits each time to its goal plus the noise of etcd's timeouts. That is far less than one wait for the
// long cache, and needs no record, because both sides are from this run.
func (r *results) judgeCaches(g *gate.Gate) {
	for _, c := range r.Caches {
		compare := func(with string, other *summary, goal float64, limited bool) {
			name := fmt.Sprintf("%s with a DNS cache of %s s, against %s, s", c.Long.Name, longCache, with)
			took := c.Long.Operator.Median
			g.Compare(gate.Figure{Name: name, Value: took, Baseline: other.Median, Goal: goal, Ungated: true})
			if limited {
				g.LimitTime(name, took, goal*other.Median+noise(c.Long.Name))
			}
		}
		compare("the short cache", c.Short.Operator, shortCacheGoal, true)
		if c.Long.Baseline != nil {
			// A new StatefulSet waits for the cache only by chance, and is otherwise as fast as the operator.
			compare("the baseline", c.Long.Baseline, statefulSetGoal, c.Long.Name != createVoters)
		}
		g.Limit(c.Long.Name+" with either DNS cache: failed writes", c.FailedWrites, 0)
	}
}

func (r *results) printCaches(line func(string, ...any)) {
	if len(r.Caches) > 0 {
		line("\nby DNS cache\toperator, %s s\toperator, %s s\tratio\tbaseline, %[2]s s", shortCache, longCache)
	}
	for _, c := range r.Caches {
		line("%s\t%s\t%s\t%s\t%s", c.Long.Name, spread(c.Short.Operator), spread(c.Long.Operator),
			ratio(c.Long.Operator.Median/c.Short.Operator.Median), spread(c.Long.Baseline))
	}
}
