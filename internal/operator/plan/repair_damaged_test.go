package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestRepair_DamagedData_CrashingMember(t *testing.T) {
	three := func() *statetest.Builder { return statetest.Formed(3) }
	crashed := func(message string, change ...func(*state.Pod)) *statetest.Builder {
		return three().Crash(1).Member(1, func(m *state.Member) {
			m.Pod.Restarts, m.Pod.NotReadySince = 3, ago(5*time.Minute)
			m.Pod.LastExit = &state.Exit{Code: 2, Message: message}
			for _, f := range change {
				f(m.Pod)
			}
		})
	}
	const crash = "panic: freepages: failed to get all reachable pages"
	const why = "it keeps crashing on corrupt data (last exit code 2)"
	othersBehind := func(b *statetest.Builder) *statetest.Builder {
		return b.With(func(c *state.Cluster) {
			c.TLS.Trusts["demo-trust-former"] = c.TLS.Trusts[c.TLS.Trust]
			c.Members[0].Pod.Trust, c.Members[2].Pod.Trust = "demo-trust-former", "demo-trust-former"
		})
	}
	waits := []string{starting}
	reported := append([]string{"MemberUnhealthy with action: demo-1 | exit code 2 | kubectl -n default logs demo-1 --previous | " +
		"kubectl -n default annotate --overwrite etcdclusters.quorate.dev demo quorate.dev/replace-member=" + metadata.FormatID(three().ID(1))}, waits...)
	scenarios{
		"is replaced in the end, and its volume is kept": {
			cluster: crashed(crash).PDB(3),
			step:    steps.Retire{Name: memberAt(1), Volume: volume(three(), 1), Evidence: true},
			blocked: []string{"ReplacingMember of demo-1: exit code 2", "StartingMember: demo-1"},
		},
		"is removed once that is recorded": {
			cluster: crashed(crash).PDB(3).Retire(1).Member(1, func(m *state.Member) { m.Volume.Evidence = true }),
			step:    gone(three(), 1, why), blocked: []string{"ReplacingMember of demo-1: exit code 2", "StartingMember: demo-1"},
		},
		"is given time": {
			cluster: crashed(crash, func(p *state.Pod) { p.NotReadySince = ago(time.Minute) }), wake: 4 * time.Minute,
			blocked: []string{"MemberUnhealthy about demo-1: exit code 2", "StartingMember: demo-1"},
		},
		"is given several attempts": {cluster: crashed(crash, func(p *state.Pod) { p.Restarts = 2 }), blocked: waits},
		"is not replaced while it runs and may have recovered": {
			cluster: crashed(crash, func(p *state.Pod) { p.Running, p.Waiting = true, "" }), blocked: waits,
		},
		"is not replaced for a full volume": {
			cluster: crashed("panic: write /var/lib/etcd/member/snap/db: no space left on device"),
			blocked: []string{
				"VolumeFull of demo-1 with action: storage.size | storage.maxSize", "StartingMember: demo-1",
			},
		},
		"is not replaced for a file permission error":  {cluster: crashed("open db: permission denied"), blocked: reported},
		"is not replaced for a certificate error":      {cluster: crashed("tls: failed to find any PEM data"), blocked: reported},
		"is not replaced for an unknown flag":          {cluster: crashed("flag provided but not defined: -x"), blocked: reported},
		"is not replaced for an unknown error message": {cluster: crashed("panic: unmarshal should never fail"), blocked: reported},
		"an unknown error is reported only after a while": {
			cluster: crashed("panic: what?", func(p *state.Pod) { p.NotReadySince = ago(time.Minute) }), blocked: waits,
		},
		"is not replaced for differing from a peer: either side may be wrong": {
			cluster: crashed("discovery failed: 1a2b found data inconsistency with peers", func(p *state.Pod) { p.LastExit.Code = 1 }),
			blocked: []string{
				"MemberUnhealthy with action: demo-1 | exit code 1 | docs/runbooks/alarm-corrupt.md#corrupt",
				"StartingMember: demo-1",
			},
		},
		"is not replaced if the node lacks memory or threads": {
			cluster: crashed("mmap allocate error: cannot allocate memory"), blocked: reported,
		},
		"is not replaced if a predecessor still runs": {
			cluster: crashed("failed to open WAL: fileutil: file already locked"), blocked: reported,
		},
		"is not replaced for a read-only file system": {
			cluster: crashed("write wal: read-only file system"), blocked: reported,
		},
		"is not replaced without an error message": {cluster: crashed(""), blocked: reported},
		"is not replaced for a bbolt frame in a Go runtime crash, such as out of memory": {
			cluster: crashed("go.etcd.io/bbolt.(*DB).freepages(0x1)\n\tbbolt/db.go:1299 +0x18b fp=0x144e sp=0x144d pc=0xa3"), blocked: reported,
		},
		"is replaced on request whatever the error, and its volume is kept": {
			cluster: crashed("panic: what?").PDB(3).With(annotated(v1alpha1.AnnotationReplaceMember, metadata.FormatID(three().ID(1)))),
			step:    steps.Retire{Name: memberAt(1), Volume: volume(three(), 1), Evidence: true},
			blocked: []string{"ReplacingMember of demo-1", "StartingMember: demo-1"},
		},
		"is not replaced for being killed": {
			cluster: crashed(crash, func(p *state.Pod) { p.LastExit.Code = 137 }), blocked: waits,
		},
		"is not replaced if the others run another template": {
			cluster: crashed(crash).Outdate(0, 2), blocked: []string{
				"StartingMember: demo-1", "RollingOut of demo-2: spec.restartedAt | demo-1",
				"RollingOut of demo-2: spec.restartedAt | demo-0",
			},
		},
		"is replaced while the others wait for it to load a new CA": {
			cluster: othersBehind(crashed(crash).PDB(3).TLS()),
			step:    steps.Retire{Name: memberAt(1), Volume: volume(three().TLS(), 1), Evidence: true},
			blocked: []string{
				"ReplacingMember of demo-1: exit code 2", "StartingMember: demo-1", "RotatingCA of demo-2: demo-0",
			},
		},
		"is replaced even if it never ran: no certificate causes a data error": {
			cluster: othersBehind(crashed(crash).PDB(3).TLS()).With(func(c *state.Cluster) {
				c.Members[1].Volume.Started, c.Members[1].Pod.Sealed = false, false
			}),
			step: steps.Retire{Name: memberAt(1), Volume: volume(three().TLS(), 1), Evidence: true},
			blocked: []string{
				"ReplacingMember of demo-1: exit code 2", "StartingMember: demo-1", "RotatingCA of demo-2: demo-0",
			},
		},
		"is not replaced if it never ran and its peers may only be rejecting it": {
			cluster: othersBehind(crashed("panic: what?").PDB(3).TLS()).With(func(c *state.Cluster) {
				c.Members[1].Volume.Started, c.Members[1].Pod.Sealed = false, false
			}),
			blocked: []string{"StartingMember: demo-1", "RotatingCA of demo-2: demo-1", "RotatingCA of demo-2: demo-0"},
		},
		"is not replaced if its node is not reporting": {
			cluster: crashed(crash).With(func(c *state.Cluster) { c.Nodes["node-1"] = state.Node{} }), blocked: waits,
		},
	}.run(t)
}

// These are the log tails of etcd 3.5.35, 3.6.16 and 3.7.3 on data damaged in these ways, as truncated by a kubelet.
func TestRepair_DamagedData_RecognizedMessages(t *testing.T) {
	for damage, words := range map[string]string{
		"bytes changed in the log, 3.5": `"msg":"discovery failed","error":"walpb: crc mismatch","stacktrace":"go.etcd.io/etcd`,
		"bytes changed in the log, 3.7": `"error":"walpb: crc mismatch: expected: dbd1f8ff computed: 9a698adf: in file '0000.wal' at position: 19032"`,
		"a length changed in the log": `"msg":"failed to read WAL, cannot be repaired","error":"unexpected EOF: [wal] max entry ` +
			`size limit exceeded when reading \"0.wal\", recBytes: 72057594037928120, fileSize(64000000)`,
		"the log overwritten": "panic: cannot use none as id\n\ngoroutine 1 [running]:\ngo.etcd.io/raft/v3.newRaft(0x2c269720e8c0)",
		"the log's end lost":  "panic: tocommit(123) is out of range [lastIndex(60)]. Was the raft log corrupted, truncated, or lost?",
		"a bad header in the console format": "2026-12-29T23:27:19.212199Z\tpanic\tbackend/backend.go:205\tfailed to open database\t" +
			`{"path": "db", "error": "invalid database"}`,
		"the database's first pages overwritten": `"msg":"failed to open database","path":"member/snap/db","error":"invalid database",`,
		"other pages of it overwritten":          "panic: assertion failed: Page expected to be: 55, but self identifies as 59199355988344",
		"the same, of which only the trace is left": "go.etcd.io/bbolt.(*Tx).checkInvariantProperties(0x1470f2274000, 0x21)\n\t" +
			"tx_check.go:143 +0xb2\ngo.etcd.io/bbolt.(*Tx).recursivelyCheckBucket(0x1470f2274000, 0x1470f2274018)\n\ttx_check.go:130 +0x73",
		"the database deleted or emptied":                "recover v3 backend from snapshot\n\ngoroutine 1 [running]:",
		"the same, of which only the trace is left, 3.6": "go.etcd.io/etcd/server/v3/etcdserver.recoverSnapshot({{0x7ffd51c6a8b9, 0x1}})",
	} {
		t.Run(damage, func(t *testing.T) {
			three := statetest.Formed(3)
			c := three.Crash(1).Member(1, func(m *state.Member) {
				m.Pod.Restarts, m.Pod.NotReadySince = 3, ago(5*time.Minute)
				m.Pod.LastExit = &state.Exit{Code: 2, Message: words}
			}).PDB(3).Build()
			if want := (steps.Retire{Name: memberAt(1), Volume: volume(three, 1), Evidence: true}); begun(plan.Next(c).Step) != want {
				t.Errorf("the step is %v, want %v", plan.Next(c).Step, want)
			}
		})
	}
}
