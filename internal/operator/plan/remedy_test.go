package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// Advice that can lose data, and the warnings against that. The tests spell it out, so that no update of the golden files
// can accept it in the wrong place.
const (
	restartAll   = "delete all member Pods"
	save         = "etcdctl snapshot save"
	podDeletion  = "delete the Pod"
	keepPods     = "do not delete the Pods first"
	keepAll      = "do not delete anything"
	raiseStorage = "raise storage"
	replace      = v1alpha1.AnnotationReplaceMember + "="
)

// everythingTold joins all user-facing messages of a decision.
func everythingTold(d plan.Decision) string {
	var messages []string
	for _, b := range slices.Concat(d.Problems.Blockers(), d.Problems.Notes()) {
		messages = append(messages, b.Text())
	}
	for _, t := range d.Problems.Warnings() {
		messages = append(messages, t.Message+". "+t.Advice().String())
	}
	return strings.Join(messages, "\n")
}

// advice is a cluster state, with what its messages must and must not say: users follow them literally.
type advice struct {
	cluster     *statetest.Builder
	says, never []string
}

type advices map[string]advice

func (a advices) run(t *testing.T) {
	t.Helper()
	for name, row := range a {
		t.Run(name, func(t *testing.T) {
			c := row.cluster.Build()
			d := nextWithoutPatchNote(c)
			text, problems := everythingTold(d), d.Problems
			for _, m := range c.Members {
				if p := c.Problem(m); p != nil {
					text, problems = text+"\n"+p.Action.String(), append(problems, *p)
				}
			}
			checkWording(t, problems)
			for _, words := range row.says {
				if !strings.Contains(text, words) {
					t.Errorf("the messages lack %q:\n%s", words, text)
				}
			}
			for _, words := range row.never {
				if strings.Contains(text, words) {
					t.Errorf("the messages must not contain %q:\n%s", words, text)
				}
			}
		})
	}
}

// nodeOf changes the node on which the member of a slot runs.
func nodeOf(slot int, n state.Node) func(*state.Cluster) {
	return func(c *state.Cluster) { c.Nodes[c.Members[slot].Pod.Node] = n }
}

// distrust removes every record of which peer CA the members trust.
func distrust(c *state.Cluster) {
	cert := c.TLS.Certificates[state.PeerCertificate]
	c.TLS.Certificates[state.PeerCertificate] = state.Certificate{Secret: cert.Secret, Wanted: cert.Wanted, External: cert.External}
	c.TLS.Peer = state.CAState{}
	clear(c.TLS.Trusts)
}

// Restarting all members at once is advised only if all of them can start again.
func TestRemedy_RestartAllMembers(t *testing.T) {
	lost := func(change func(*state.Member)) *statetest.Builder {
		return formed(3).With(distrust).Member(1, change)
	}
	disk := func(d state.PV) func(*state.Member) { return func(m *state.Member) { m.Volume.PV = &d } }
	pvc := func(problem string) func(*state.Cluster) {
		return func(c *state.Cluster) {
			c.Leftovers.Foreign = []state.ForeignObject{{Kind: "PersistentVolumeClaim", Name: c.Members[1].Volume.Name, Problem: problem}}
			c.Members[1].Volume = nil
		}
	}
	inPods := func(b *statetest.Builder) advice {
		return advice{b, []string{save, keepPods}, []string{restartAll}}
	}
	waits := func(b *statetest.Builder, data ...string) advice {
		return advice{b, data, []string{restartAll}}
	}
	advices{
		"all members can start again":         {formed(3).With(distrust), []string{restartAll}, nil},
		"a PVC is being deleted":              inPods(lost(func(m *state.Member) { m.Volume.Terminating = true })),
		"a PVC is gone":                       inPods(lost(func(m *state.Member) { m.Volume = nil })),
		"a PersistentVolume is gone":          inPods(lost(disk(state.PV{Gone: true}))),
		"a PersistentVolume is lost":          inPods(lost(func(m *state.Member) { m.Volume.PVGone = true })),
		"a PersistentVolume is being deleted": inPods(lost(disk(state.PV{Terminating: true}))),
		"no node is left for a volume":        inPods(lost(disk(state.PV{Searched: true}))),
		"the data is in the Pods":             inPods(statetest.Ephemeral(3).TLS().With(distrust)),
		"a PVC is gone, and there is no member list": inPods(formed(3).With(distrust).With(func(c *state.Cluster) {
			p := *c.Members[1].Pod
			c.Leftovers.Pods = append(c.Leftovers.Pods, p)
		}).NoPod(1).NoVolume(1).Unlisted()),
		"a node is not ready": waits(formed(3).With(distrust).With(nodeOf(1, state.Node{})), "demo-1", "node-1"),
		"a node is cordoned":  waits(formed(3).With(distrust).With(nodeOf(1, state.Node{Ready: true, Unschedulable: true})), "demo-1", "node-1"),
		"a node is out of service, so its Pods terminate": {
			formed(3).With(distrust).With(nodeOf(1, state.Node{OutOfService: true})), []string{restartAll}, nil,
		},
		"a PVC cannot be read":                             waits(formed(3).With(distrust).With(pvc("no version")), "demo-1"),
		"a PVC is bound to another volume":                 waits(lost(func(m *state.Member) { m.Volume.PersistentVolume = "pv-x" }), "demo-1-"),
		"no node that the spec admits can have the volume": waits(lost(disk(state.PV{Excluded: true, Hosts: []string{"node-1"}})), "demo-1"),
	}.run(t)
}

func TestRemedy_LostRecords(t *testing.T) {
	unreadable := func(c *state.Cluster) {
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "ConfigMap", Name: "demo-latch", Problem: "size is missing; restore it"}}
	}
	const recreated = "it is recreated"
	deletes := []string{"delete those", "delete the latch", "delete the volumes", "delete the PVC", "or delete"}
	loss := lossOf(t, lostQuorum())
	advices{
		"an unreadable latch can be recreated from the volumes": {
			statetest.Formed(3).LatchLost().With(unreadable),
			[]string{keepAll, "demo-latch", recreated, "demo-0-"},
			deletes,
		},
		"an unreadable latch without volumes must not be deleted": {
			statetest.Fresh().With(unreadable), []string{keepAll}, append([]string{recreated}, deletes...),
		},
		"an unreadable latch must not be deleted during a recovery": {
			lostQuorum().Recover(loss).LatchLost().With(unreadable), []string{keepAll}, append([]string{recreated}, deletes...),
		},
		"PVCs may only have lost their label": {
			statetest.Fresh().LeftoverPod(0),
			[]string{"quorate.dev/cluster=demo", save}, deletes,
		},
		"data of another bootstrap is set aside": {
			statetest.Formed(3).LatchLost().Member(1, func(m *state.Member) { m.Volume.Token = "token-2" }),
			[]string{"demo-latch", "quorate.dev/cluster"}, deletes,
		},
		"the volumes of a cluster that is now ephemeral are kept": {
			statetest.Formed(3).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Ephemeral = &v1alpha1.EphemeralStorage{} }),
			[]string{"storage.ephemeral"}, deletes,
		},
		"a cluster is created again without TLS": {
			formed(3).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.Mode = new(v1alpha1.TLSDisabled) }),
			[]string{"tls.mode", "tls.plainClients"}, deletes,
		},
	}.run(t)
}

// Deleting the Pod of an ephemeral member is the last resort, because it holds the data.
func TestRemedy_EphemeralPods(t *testing.T) {
	left := func(change func(*state.Pod)) *statetest.Builder {
		return statetest.Ephemeral(3).Lose(1, 2).Member(0, func(m *state.Member) {
			change(m.Pod)
			m.Pod.Ready, m.Probe = false, state.Probe{}
		})
	}
	killed := func(since time.Duration) func(*state.Pod) {
		return func(p *state.Pod) { p.Running, p.LastExit = false, &state.Exit{Code: 137, At: ago(since)} }
	}
	crashing := func(since time.Duration) func(*state.Pod) {
		return func(p *state.Pod) {
			killed(2 * time.Second)(p)
			p.Restarts, p.NotReadySince = 7, ago(since)
		}
	}
	empty := lossOf(t, statetest.Ephemeral(3).Lose(0, 1, 2))
	advices{
		"a member that keeps crashing may recover":       {left(crashing(4 * time.Minute)), nil, []string{podDeletion}},
		"a member has been crashing for too long":        {left(crashing(6 * time.Minute)), []string{save, podDeletion}, nil},
		"a member that was just killed may recover":      {left(killed(2 * time.Second)), nil, []string{podDeletion}},
		"a killed member that stays down is saved first": {left(killed(time.Minute)), []string{save, podDeletion}, nil},
		"a member on a NotReady node may return with the node": {
			left(func(p *state.Pod) { p.Node = "node-0" }).With(nodeOf(0, state.Node{})), []string{"node-0"},
			[]string{podDeletion},
		},
		"an empty restart waits for a member that may recover": {
			left(killed(2 * time.Second)).Recover(empty), nil, []string{podDeletion},
		},
		"an empty restart waits until the data is saved": {left(killed(time.Minute)).Recover(empty), []string{save, podDeletion}, nil},
	}.run(t)
}

func TestRemedy_Actionable(t *testing.T) {
	full := func(size string) *statetest.Builder {
		return statetest.Formed(3).Volumes(size).Database("7Gi", "7Gi", 0, 1, 2).NoSpace(1).Spec(keepingHistory)
	}
	terminating := func(m *state.Member) { m.Volume.Terminating = true }
	elsewhere := func(m *state.Member) { m.Volume.PersistentVolume = "pv-x" }
	differs := func(m *state.Member) { m.Pod.LastExit.Message = state.DiffersFromPeers }
	advices{
		"volumes that grew automatically need a size above their current one": {
			full("12Gi").Spec(sizeOf("8Gi")), []string{raiseStorage, "storage.size", "12Gi"}, nil,
		},
		"no volume gives a quota above 8Gi": {
			full("32Gi"), []string{"etcd.quotaBackendBytes", "8Gi"}, []string{raiseStorage},
		},
		"no advice to taint a node that is already tainted": {
			statetest.Formed(3).Terminate(1).With(nodeOf(1, state.Node{OutOfService: true})), nil,
			[]string{"taint it"},
		},
		"manual repair of a hibernated cluster": {
			statetest.Formed(3).Spec(hibernated).Spec(manual).Member(1, terminating),
			[]string{"spec.hibernated", replace}, []string{"until the member is replaced"},
		},
		"with manual repair, a rebound volume is replaced by command": {
			statetest.Formed(3).NoPod(1).Member(1, elsewhere).Spec(repairedManually),
			[]string{replace + metadata.FormatID(statetest.Formed(3).ID(1))}, nil,
		},
		"no advice to replace an unhealthy single member": {
			statetest.Formed(1).Replicas(1).NoPod(0).Member(0, elsewhere), nil, []string{replace},
		},
		"with a quorum, the member whose data differs can be deleted": {
			statetest.Formed(3).Crash(1).Member(1, differs), []string{"delete the PVC"}, nil,
		},
		"without a quorum, differing data must not be deleted yet": {
			statetest.Formed(3).Crash(1, 2).Member(1, differs).Unlisted(),
			[]string{"before you delete anything"},
			[]string{"is replaced then"},
		},
		"during a CORRUPT alarm, lost members must be removed by hand": {
			statetest.Formed(3).NoPod(2).NoVolume(2).With(func(c *state.Cluster) {
				c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", Member: "demo-1"}}
			}),
			[]string{"etcdctl member remove", "demo-2"}, []string{replace},
		},
		"corruption without a majority of hashes is resolved with etcdctl": {
			statetest.Formed(3).With(func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", Member: "demo-1"}} }),
			[]string{"for m in demo-0 demo-1 demo-2; do kubectl -n default exec $m -- etcdctl endpoint hashkv; done", save, "etcdctl member remove", "etcdctl alarm disarm"}, []string{replace},
		},
	}.run(t)
}

func TestRemedy_VolumeNotMounted(t *testing.T) {
	const events = "kubectl -n default describe pod demo-1"
	creating := func(created, notReady time.Duration) *statetest.Builder {
		return statetest.Formed(3).Crash(1).Member(1, func(m *state.Member) {
			m.Pod.Waiting, m.Pod.LastExit, m.Pod.Node = "ContainerCreating", nil, "node-1"
			m.Pod.Created, m.Pod.NotReadySince = ago(created), ago(notReady)
		})
	}
	long := func() *statetest.Builder { return creating(3*time.Minute, 3*time.Minute) }
	joining := func(change func(former *state.Volume)) *statetest.Builder {
		return statetest.Formed(3).Replicas(4).Learner(3).Launch(3).LeftoverVolume(5, true).Member(3, func(m *state.Member) {
			m.Volume.PersistentVolume, m.Pod.Created = "", ago(3*time.Minute)
			m.Pod.Waiting = "Unschedulable: 3 node(s) didn't find available persistent volumes to bind"
		}).With(func(c *state.Cluster) { change(&c.Leftovers.Volumes[0]) })
	}
	none := func(*state.Volume) {}
	const former = "delete the PVCs of removed members"
	advices{
		"a node may take a while to mount a volume":                   {creating(time.Minute, time.Minute), nil, []string{events}},
		"an old Pod also gets time to mount its volume":               {creating(time.Hour, time.Minute), nil, []string{events}},
		"a mount that takes too long points to the events":            {long(), []string{events}, nil},
		"without a quorum, it links to the runbook for lost disks":    {long().Crash(2).Unlisted().NotServing(), []string{events, "#lost-local-disks"}, nil},
		"with a quorum, there is no link to that runbook":             {long(), nil, []string{"#lost-local-disks"}},
		"no link if the operator only lacks the member list":          {long().Unlisted(), nil, []string{"#lost-local-disks"}},
		"a node that is down does not point to the events":            {long().With(nodeOf(1, state.Node{})), nil, []string{events}},
		"a former member may hold the only disk of a node":            {joining(none), []string{former, "demo-5-"}, nil},
		"a former member's data is kept until all others are healthy": {joining(none).Crash(0), nil, []string{former}},
		"a former member's PVC does not help a Pod that waits for a node": {
			joining(none).Member(3, func(m *state.Member) { m.Pod.Waiting = "Unschedulable: 3 Insufficient cpu" }), nil, []string{former},
		},
		"a former member's data is kept during a CORRUPT alarm": {
			joining(none).With(func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT"}} }), nil, []string{former},
		},
		"a former member's data is kept as evidence":      {joining(func(v *state.Volume) { v.Evidence = true }), nil, []string{former}},
		"a former member's PVC is kept if it was rebound": {joining(func(v *state.Volume) { v.RecordedPersistentVolume = "pv-x" }), nil, []string{former}},
	}.run(t)
}

// No advice may lose data. This checks random clusters, many of which have lost their certificates.
func TestRemedy_NeverLosesData(t *testing.T) {
	seen := map[string]int{}
	for seed := range 3000 {
		c, story := randomCluster(seed)
		if c.TLS != nil && seed%2 == 0 {
			distrust(c)
		}
		d := plan.Next(c)
		if long := wordy(d); len(long) > 0 {
			t.Errorf("seed %d (%s): messages are too long: %q", seed, story, long)
		}
		text := everythingTold(d)
		for _, words := range []string{restartAll, save} {
			if strings.Contains(text, words) {
				seen[words]++
			}
		}
		if strings.Contains(text, restartAll) && (c.Ephemeral() || slices.ContainsFunc(c.Members, onlyInItsPod)) {
			t.Errorf("seed %d (%s): the advice deletes Pods that hold the only copy of data:\n%s", seed, story, text)
		}
		if c.Ephemeral() && strings.Contains(text, raiseStorage) {
			t.Errorf("seed %d (%s): the advice is to raise storage, but there is no volume:\n%s", seed, story, text)
		}
	}
	if seen[restartAll] == 0 || seen[save] == 0 {
		t.Errorf("the random clusters did not trigger each kind of advice: %v", seen)
	}
}

// onlyInItsPod reports whether the data of a member with volumes is gone once its Pod is.
func onlyInItsPod(m state.Member) bool {
	v := m.Volume
	return v == nil && m.Pod != nil ||
		v != nil && (v.Terminating || v.PVGone || v.PV != nil && (v.PV.Gone || v.PV.Terminating))
}
