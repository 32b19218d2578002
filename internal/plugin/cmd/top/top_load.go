package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

const (
	// probeTime bounds the read that is timed. By then, most clients have given up.
	probeTime = 5 * time.Second
	// fsyncColumn also shows a stalled disk, even if nothing else was measured.
	fsyncColumn = "FSYNC P99"
)

// measure adds the members' load during the interval to what is known. It returns how long a linearizable read took
// through each member that served one.
func measure(
	ctx context.Context, p *cli.Plugin, k *view.Known, interval time.Duration,
) (map[string]time.Duration, error) {
	var wg sync.WaitGroup
	var err error
	wg.Go(func() { k.Answers, err = p.Source.Ask(ctx, k.Pods, interval) })
	type read struct {
		member string
		took   time.Duration
	}
	timed, _ := gather.FromMembers(k.Pods, func(pod *corev1.Pod) (read, error) {
		return read{pod.Name, timeRead(ctx, p, k.Clusters[0].Name, pod.Name)}, nil
	})
	wg.Wait()
	reads := map[string]time.Duration{}
	for _, r := range timed {
		reads[r.member] = r.took
	}
	return reads, err
}

// timeRead returns how long a linearizable read through the member takes; 0 if it fails.
func timeRead(ctx context.Context, p *cli.Plugin, cluster, member string) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	var took time.Duration
	// The table shows that it failed.
	_ = access.WithClient(ctx, p, cluster, member, func(etcd *clientv3.Client, _ []access.Member) error {
		if _, err := etcd.MemberList(ctx, clientv3.WithSerializable()); err != nil { // so that connecting does not count
			return err
		}
		began := time.Now()
		_, err := etcd.Get(ctx, "health", clientv3.WithCountOnly())
		if err == nil || errors.Is(err, rpctypes.ErrPermissionDenied) { // permissions are checked after the read
			took = time.Since(began)
		}
		return err
	})
	return took
}

// writeLoads shows the members: first how they are doing, then what clients ask of them. failure is why a
// member could not be measured, if one could not.
func writeLoads(out io.Writer, c view.Cluster, reads map[string]time.Duration, failure error) {
	unmeasured := "does not answer"
	if gather.Forbidden(failure) {
		unmeasured = "not measured, because " + gather.Why(failure)
	}
	writeMembers(out, c, "REQUESTS/S\t"+fsyncColumn+"\tCOMMIT P99\tREAD\tCPU\tMEMORY\tCONNS+FILES\tELECTIONS\tPEER PROBES",
		func(m view.Member, l view.Load) []any {
			return []any{
				fmt.Sprintf("%.1f", l.Requests), latency(l.Fsync, "no writes"), latency(l.Commit, "no writes"),
				latency(reads[m.Name].Seconds(), "failed"), l.CPUText(), l.MemoryText(), l.FilesText(), l.Elections,
				roundTrips(c, l),
			}
		})
	for _, m := range c.Members {
		if (m.Load == nil && !m.DiskStalled) || m.Message != "" {
			fmt.Fprintf(out, "  %s: %s\n", m.Name, view.Clean(cmp.Or(m.Message, unmeasured)))
		}
	}
	averaged := func(m view.Member) bool { return strings.Contains(roundTrips(c, *m.Load), "*") }
	if slices.ContainsFunc(c.Measured(), averaged) {
		fmt.Fprintln(out, "  * the mean since the member started. For the current time, pass --interval 35s")
	}
	if len(c.Members) > 1 {
		fmt.Fprintln(out, "  A peer probe includes connecting, so it takes at least twice the network's round trip.")
	}
	writeClientLoads(out, c)
}

func writeClientLoads(out io.Writer, c view.Cluster) {
	fmt.Fprintln(out)
	writeMembers(out, c, "RECEIVED\tSENT\tWRITES/S\tSLOW/S\tWATCHERS\tBEHIND\tEVENTS/S\tNEW LEASES/S\tEXPIRED/S\tCALLS/S",
		func(_ view.Member, l view.Load) []any {
			return []any{
				view.Throughput(l.Received), view.Throughput(l.Sent), view.Rate(l.Writes), view.Rate(l.SlowRequests),
				l.Watchers, l.SlowWatchers, view.Rate(l.Events), view.Rate(l.Grants), view.Rate(l.Expiries), mostCalls(l),
			}
		})
	for _, busy := range c.Busy {
		fmt.Fprintln(out, "  BUSY: "+busy)
	}
}

func writeMembers(out io.Writer, c view.Cluster, header string, cells func(view.Member, view.Load) []any) {
	table := newTable(out)
	fmt.Fprintln(table, "MEMBER\t"+header+"\tROLE")
	for _, m := range c.Members {
		row := slices.Repeat([]any{"-"}, strings.Count(header, "\t")+1)
		if m.Load != nil {
			row = cells(m, *m.Load)
		}
		if i := slices.Index(strings.Split(header, "\t"), fsyncColumn); i >= 0 && m.DiskStalled {
			row[i] = "STALLED"
		}
		role := string(m.Role)
		if m.Avoided {
			role += ", avoided"
		}
		fmt.Fprint(table, m.Name)
		for _, cell := range append(row, role) {
			fmt.Fprint(table, "\t", cell)
		}
		fmt.Fprintln(table)
	}
	_ = table.Flush() // the terminal is gone
}

func latency(seconds float64, without string) string {
	if seconds == 0 {
		return without
	}
	return view.Latency(seconds)
}

// roundTrips names the probe time of each peer. etcd also keeps the times of removed members, which are left out.
func roundTrips(c view.Cluster, l view.Load) string {
	var list []string
	for _, peer := range c.Members {
		switch trip, known := l.RoundTrips[strings.TrimLeft(peer.ID, "0")]; {
		case trip.Current:
			list = append(list, peer.Name+" "+view.Latency(trip.Seconds))
		case known:
			list = append(list, peer.Name+" "+view.Latency(trip.Seconds)+"*")
		}
	}
	return cmp.Or(strings.Join(list, ", "), "-")
}

// mostCalls names the two most frequent methods.
func mostCalls(l view.Load) string {
	methods := slices.SortedFunc(maps.Keys(l.Calls), func(a, b string) int {
		return cmp.Or(cmp.Compare(l.Calls[b], l.Calls[a]), cmp.Compare(a, b))
	})
	var list []string
	for _, method := range methods[:min(2, len(methods))] {
		list = append(list, view.Clean(method)+" "+view.Rate(l.Calls[method]))
	}
	return cmp.Or(strings.Join(list, ", "), "-")
}
