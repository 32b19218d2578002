// Command recovery measures the worst day: the time from the consent to a recovery until the first write, from a volume
// and from the archive. The baseline is etcdutl snapshot restore and a start by hand, on the same Kubernetes.
//
//	make bench WHAT=recovery
//	make bench WHAT=recovery ARGS="-data 100Mi"
//
// Nothing else should run on the machine at the same time.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/test/bench/gate"
)

const (
	goal = 1.5
	// noise allows for the kubelet's polls, for each of three Pods in turn, and for etcd's election.
	noise = 5
	// memoryLimit is the same for any size of the database, in MiB.
	memoryLimit = 256
)

func main() { gate.Main("bench-recovery", run) }

func run(ctx context.Context, g *gate.Gate, args []string) error {
	data := resource.QuantityValue{Quantity: resource.MustParse("2Gi")}
	fs := flag.NewFlagSet("bench-recovery", flag.ContinueOnError)
	fs.Var(&data, "data", "size of the database")
	timeout := fs.Duration("timeout", time.Hour, "time limit for measuring both recoveries")
	if err := g.Parse(fs, args); err != nil {
		return err
	}
	return g.Part(ctx, "recovery", func() error { return measureRecoveries(ctx, g, data.Quantity, *timeout) })
}

func measureRecoveries(ctx context.Context, g *gate.Gate, data resource.Quantity, timeout time.Duration) (err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	w, err := newWorld(ctx, data.Value())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, w.remove(ctx)) }()
	for _, prepare := range []func(context.Context) error{w.createCluster, w.fill, w.saveSnapshot} {
		if err := prepare(ctx); err != nil {
			return err
		}
	}
	return w.compare(ctx, g, data.String())
}

func (w *world) compare(ctx context.Context, g *gate.Gate, size string) error {
	table := "| Source | Loss to plan | Consent to first write | By hand | Ratio | Memory |\n" +
		"| --- | --- | --- | --- | --- | --- |\n"
	defer func() { fmt.Print(table) }()
	for _, d := range disasters() {
		log.Printf("Restoring by hand, and then recovering from the %s", d.source)
		r, err := w.measure(ctx, d)
		if err != nil {
			return fmt.Errorf("%s: %w", d.source, err)
		}
		ours, byHand := r.recovery.Seconds(), r.byHand.Seconds()
		table += fmt.Sprintf("| %s | %.1f s | %.1f s | %.1f s | %.2f | %d MiB |\n", d.source, r.plan.Seconds(), ours, byHand,
			ours/byHand, r.memory)
		name := fmt.Sprintf("recovery of %s from the %s", size, d.source)
		g.Compare(gate.Figure{Name: name + ", s", Value: ours, Baseline: byHand, Goal: goal, Noise: noise})
		g.Limit("memory of the "+name+", MiB", float64(r.memory), memoryLimit)
	}
	return nil
}
