// Command scale measures one operator with many three-member clusters: how quickly they become available, the
// operator's resource usage when idle, and how quickly it detects a crashed member, even while a tenth of the clusters
// are unresponsive.
//
//	make bench-scale
//	make bench-scale ARGS="-clusters 100 -tls"
//
// With -day, as in make bench-fleet, it instead takes clusters with archives and users through a series of faults.
// With -users, as in make bench-users, it instead measures how much one broken tenant delays the other EtcdUsers.
//
// The operator, kube-apiserver and its etcd are real. Nodes and members are simulated: each member listens on etcd's
// ports at its own loopback address (127.100.0.1 and up).
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/quorate/quorate/test/bench/gate"
)

// bench is how to measure.
type bench struct {
	gate    *gate.Gate
	program string
	flags   []string
	dir     string
	tls     bool
	rest    time.Duration
	kills   int
	users   int
	profile bool
	day     bool
	nodes   int
}

func main() { gate.Main("bench-scale", run) }

func run(ctx context.Context, g *gate.Gate, args []string) error {
	b := bench{gate: g}
	fs := flag.NewFlagSet("bench-scale", flag.ContinueOnError)
	clusters := fs.String("clusters", "10,100,1000", "comma-separated numbers of clusters")
	fs.StringVar(&b.program, "operator", "bin/quorate", "program of the operator")
	flags := fs.String("flags", "", "further flags of the operator, separated by spaces")
	fs.StringVar(&b.dir, "dir", "bin/bench-scale", "folder for logs and profiles")
	fs.BoolVar(&b.tls, "tls", false, "clusters speak TLS")
	fs.DurationVar(&b.rest, "rest", time.Minute, "how long the operator is watched at rest")
	fs.IntVar(&b.kills, "kills", 20, "how many members are killed, at most one of each second cluster")
	fs.IntVar(&b.users, "users", 0, "measure this many EtcdUsers of one cluster next to a broken tenant instead")
	fs.BoolVar(&b.profile, "profile", false, "store profiles of the operator's processor time and memory")
	fs.BoolVar(&b.day, "day", false, "measure a bad day instead")
	fs.IntVar(&b.nodes, "nodes", 0, "how many nodes there are (default: one for ten clusters)")
	if err := g.Parse(fs, args); err != nil {
		return err
	}
	b.flags = strings.Fields(*flags)
	if err := os.MkdirAll(b.dir, 0o750); err != nil {
		return fmt.Errorf("make a folder for logs: %w", err)
	}
	log, err := os.Create(filepath.Join(b.dir, "nodes.log"))
	if err != nil {
		return fmt.Errorf("make a log: %w", err)
	}
	defer log.Close() //nolint:errcheck // it is for people who look for a mistake
	ctrl.SetLogger(zap.New(zap.WriteTo(log)))
	if b.users > 0 {
		_, err := b.measure(ctx, 1)
		return err
	}
	return g.Part(ctx, "scale", func() error {
		if b.day {
			return b.measureEach(ctx, *clusters, printDays, b.judgeDays)
		}
		return b.measureEach(ctx, *clusters, printTable, b.judge)
	})
}

func (b *bench) measureEach(
	ctx context.Context, sizes string, show func(io.Writer, []result), judge func([]result),
) error {
	var results []result
	for size := range strings.SplitSeq(sizes, ",") {
		n, err := strconv.Atoi(size)
		if err != nil || n < 1 {
			return fmt.Errorf("-clusters: %q is no number of clusters", size)
		}
		r, err := b.measure(ctx, n)
		if err != nil {
			return fmt.Errorf("%d clusters: %w", n, err)
		}
		results = append(results, r)
		fmt.Println()
		show(os.Stdout, results)
	}
	judge(results)
	return nil
}
