package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// What people are told to do.
const (
	restartAll  = "delete all member Pods"
	save        = "etcdctl snapshot save"
	podDeletion = "delete the Pod"
	replace     = v1alpha1.AnnotationReplaceMember + "="
)

// everythingTold is all that a decision has people read.
func everythingTold(d plan.Decision) string {
	var messages []string
	for _, b := range slices.Concat(d.Blocked, d.Pending) {
		messages = append(messages, b.Message)
	}
	for _, t := range d.Troubles {
		messages = append(messages, t.Text()+". "+t.Do)
	}
	return strings.Join(messages, "\n")
}

// advice is a state of a cluster, and what people must be told in it, and never: they do it to the letter.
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
			text := everythingTold(plan.Next(c))
			for _, m := range c.Members {
				if t := c.Trouble(m); t != nil {
					text += "\n" + t.Do
				}
			}
			for _, words := range row.says {
				if !strings.Contains(text, words) {
					t.Errorf("people are not told %q, but:\n%s", words, text)
				}
			}
			for _, words := range row.never {
				if strings.Contains(text, words) {
					t.Errorf("people are told %q:\n%s", words, text)
				}
			}
		})
	}
}

// nodeOf changes the node on which the member of a slot runs.
func nodeOf(slot int, n state.Node) func(*state.Cluster) {
	return func(c *state.Cluster) { c.Nodes[c.Members[slot].Pod.Node] = n }
}

// distrust takes away all that could tell what the peers of the members trust.
func distrust(c *state.Cluster) {
	cert := c.TLS.Certificates[state.PeerCertificate]
	c.TLS.Certificates[state.PeerCertificate] = state.Certificate{Secret: cert.Secret, Wanted: cert.Wanted, Source: cert.Source}
	c.TLS.Peer = state.Authority{}
	clear(c.TLS.Trusts)
}

func TestAllMembersAreRestartedOnlyWhereTheyComeBack(t *testing.T) {
	lost := func(change func(*state.Member)) *statetest.Builder {
		return formed(3)().With(distrust).Member(1, change)
	}
	disk := func(d state.Disk) func(*state.Member) { return func(m *state.Member) { m.Volume.Disk = &d } }
	claim := func(problem string) func(*state.Cluster) {
		return func(c *state.Cluster) {
			c.Leftovers.Foreign = []state.ForeignObject{{Kind: "PersistentVolumeClaim", Name: c.Members[1].Volume.Name, Problem: problem}}
			c.Members[1].Volume = nil
		}
	}
	inPods := func(b *statetest.Builder) advice {
		return advice{b, []string{save, "do not delete the Pods first"}, []string{restartAll}}
	}
	waits := func(b *statetest.Builder, why string) advice {
		return advice{b, []string{"wait until all members can restart together, which gives them a new CA: " + why}, []string{restartAll}}
	}
	advices{
		"they do":                             {formed(3)().With(distrust), []string{restartAll + " at once"}, nil},
		"a claim is being deleted":            inPods(lost(func(m *state.Member) { m.Volume.Terminating = true })),
		"a claim is gone":                     inPods(lost(func(m *state.Member) { m.Volume = nil })),
		"a PersistentVolume is gone":          inPods(lost(disk(state.Disk{Gone: true}))),
		"a PersistentVolume is lost":          inPods(lost(func(m *state.Member) { m.Volume.DiskGone = true })),
		"a PersistentVolume is being deleted": inPods(lost(disk(state.Disk{Terminating: true}))),
		"no node is left for a volume":        inPods(lost(disk(state.Disk{Searched: true}))),
		"the data is in the Pods":             inPods(statetest.Ephemeral(3).TLS().With(distrust)),
		"a claim is gone, and etcd lists nobody": inPods(formed(3)().With(distrust).With(func(c *state.Cluster) {
			p := *c.Members[1].Pod
			c.Leftovers.Pods = append(c.Leftovers.Pods, p)
		}).NoPod(1).NoVolume(1).Unlisted()),
		"a node is not ready": waits(formed(3)().With(distrust).With(nodeOf(1, state.Node{})), "demo-1 runs on node node-1"),
		"a node is cordoned": waits(formed(3)().With(distrust).With(nodeOf(1, state.Node{Ready: true, Unschedulable: true})),
			"node node-1 of demo-1 is cordoned"),
		"a node is out of service: its Pods end": {
			formed(3)().With(distrust).With(nodeOf(1, state.Node{OutOfService: true})), []string{restartAll}, nil,
		},
		"a claim cannot be read": waits(formed(3)().With(distrust).With(claim("no version")), "an object that demo-1 needs"),
		"a claim is bound to another volume": waits(lost(func(m *state.Member) { m.Volume.PersistentVolume = "pv-x" }),
			"the PVC demo-1-"),
		"no node that the spec admits can have the volume": waits(
			lost(disk(state.Disk{Excluded: true, Hosts: []string{"node-1"}})),
			"demo-1 would not start again: its volume cannot be attached"),
	}.run(t)
}

func TestLostRecordsAreRestored(t *testing.T) {
	unreadable := func(c *state.Cluster) {
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "ConfigMap", Name: "demo-latch", Problem: "size is missing; restore it"}}
	}
	deletes := []string{"delete those", "delete the latch", "delete the volumes", "delete the PVC", "or delete"}
	loss := lossOf(t, lostQuorum())
	advices{
		"a latch that cannot be read is made anew from volumes": {
			statetest.Formed(3).LatchLost().With(unreadable),
			[]string{"do not delete anything, because data could be lost", "only the ConfigMap demo-latch can be deleted: it is recreated from the metadata of demo-0-"},
			deletes,
		},
		"but from nothing only an empty cluster starts": {
			statetest.Fresh().With(unreadable), []string{"do not delete anything, because data could be lost"}, append([]string{"it is recreated"}, deletes...),
		},
		"and during a recovery the volumes of two clusters are there": {
			lostQuorum().Recover(loss).LatchLost().With(unreadable), []string{"do not delete anything, because data could be lost"}, append([]string{"it is recreated"}, deletes...),
		},
		"claims without their label are not gone": {
			statetest.Fresh().LeftoverPod(0),
			[]string{"lost the label quorate.dev/cluster=demo, restore it", save, "then delete and recreate the EtcdCluster"}, deletes,
		},
		"data of another bootstrap is kept aside": {
			statetest.Formed(3).LatchLost().Member(1, func(m *state.Member) { m.Volume.Token = "token-2" }),
			[]string{"Restore the ConfigMap demo-latch", "remove the label quorate.dev/cluster from"}, deletes,
		},
		"volumes are kept aside from a cluster without any": {
			statetest.Formed(3).Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Ephemeral = &v1alpha1.EphemeralStorage{} }),
			[]string{"Recreate it without storage.ephemeral", "which keeps their data"}, deletes,
		},
		"a cluster is created again without TLS": {
			formed(3)().Spec(func(s *v1alpha1.EtcdClusterSpec) { s.TLS.Mode = new(v1alpha1.TLSDisabled) }),
			[]string{"Set another tls.mode", "tls.plainClients"}, deletes,
		},
	}.run(t)
}

func TestThePodsOfEphemeralMembersAreDeletedLast(t *testing.T) {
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
		"one that crashes again and again may come back": {left(crashing(4 * time.Minute)), []string{"may start serving soon"}, []string{podDeletion}},
		"but not for ever":                       {left(crashing(6 * time.Minute)), []string{save, "then " + podDeletion}, nil},
		"one that was just killed may come back": {left(killed(2 * time.Second)), []string{"may start serving soon"}, []string{podDeletion}},
		"one that did not is saved before":       {left(killed(time.Minute)), []string{save, "then " + podDeletion}, nil},
		"one on a node that is not ready comes back with it": {
			left(func(p *state.Pod) { p.Node = "node-0" }).With(nodeOf(0, state.Node{})), []string{"Wait until it is serving again on node node-0"},
			[]string{podDeletion},
		},
		"also when an empty cluster is to start": {
			left(killed(2 * time.Second)).Recover(empty), []string{"may still start"}, []string{podDeletion},
		},
		"which waits until it was saved": {left(killed(time.Minute)).Recover(empty), []string{save, "then " + podDeletion}, nil},
	}.run(t)
}

func TestAdviceLeadsSomewhere(t *testing.T) {
	full := func(size string) *statetest.Builder {
		return statetest.Formed(3).Volumes(size).Database("7Gi", "7Gi", 1).NoSpace(1)
	}
	terminating := func(m *state.Member) { m.Volume.Terminating = true }
	elsewhere := func(m *state.Member) { m.Volume.PersistentVolume = "pv-x" }
	differs := func(m *state.Member) { m.Pod.LastExit.Message = state.DiffersFromPeers }
	advices{
		"volumes that have grown by themselves heed only a larger size": {
			full("12Gi").Spec(sizeOf("8Gi")), []string{"raise storage.size to more than 12Gi"}, nil,
		},
		"no volume gives a quota above 8Gi": {
			full("32Gi"), []string{"set etcd.quotaBackendBytes to more than 8Gi"}, []string{"raise storage"},
		},
		"nobody taints a node twice": {
			statetest.Formed(3).Terminate(1).With(nodeOf(1, state.Node{OutOfService: true})), []string{"which is out of service"},
			[]string{"taint it"},
		},
		"repair by hand is asked for": {
			statetest.Formed(3).Spec(hibernated).Spec(manual).Member(1, terminating),
			[]string{"Remove spec.hibernated and, to replace the member, run ", replace}, []string{"until the member is replaced"},
		},
		"with manual repair, a rebound volume is replaced by command": {
			statetest.Formed(3).NoPod(1).Member(1, elsewhere).Spec(repairedManually),
			[]string{"To replace it, run ", replace + resources.FormatID(statetest.Formed(3).ID(1))}, nil,
		},
		"a single member that is not healthy is replaced by nobody": {
			statetest.Formed(1).Replicas(1).NoPod(0).Member(0, elsewhere), nil, []string{replace},
		},
		"data that differs from a peer's is deleted where the member is replaced then": {
			statetest.Formed(3).Crash(1).Member(1, differs), []string{"delete the PVC and the Pod of the member whose data is wrong"}, nil,
		},
		"and while no majority serves only after all others are back": {
			statetest.Formed(3).Crash(1, 2).Member(1, differs).Unlisted(),
			[]string{"before you delete anything: the member that runs may be the wrong one"},
			[]string{"is replaced then"},
		},
		"nor is who is lost removed by the operator while nobody knows whose data is right": {
			statetest.Formed(3).NoPod(2).NoVolume(2).With(func(c *state.Cluster) {
				c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", Member: "demo-1"}}
			}),
			[]string{"First remove the members whose data is lost (etcdctl member remove): demo-2"}, []string{replace},
		},
		"corrupt data of which no majority tells is settled with etcdctl": {
			statetest.Formed(3).With(func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", Member: "demo-1"}} }),
			[]string{"for m in demo-0 demo-1 demo-2; do kubectl -n default exec $m -- etcdctl endpoint hashkv; done", save, "etcdctl member remove", "etcdctl alarm disarm"}, []string{replace},
		},
	}.run(t)
}

func TestWhatKeepsAVolumeFromAMember(t *testing.T) {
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
		}).With(func(c *state.Cluster) { change(&c.Leftovers.Volumes[0]) })
	}
	none := func(*state.Volume) {}
	const former = "delete the PVCs of removed members"
	advices{
		"a node may take a while to mount a volume":                         {creating(time.Minute, time.Minute), nil, []string{events}},
		"also for a Pod that is old":                                        {creating(time.Hour, time.Minute), nil, []string{events}},
		"why it does not at all is only told in events":                     {long(), []string{events}, nil},
		"while no majority serves, a person may know that the disk is gone": {long().Crash(2).Unlisted().NotServing(), []string{events, "#lost-local-disks"}, nil},
		"while one does, the member is replaced on request":                 {long(), nil, []string{"#lost-local-disks"}},
		"so it is when the operator merely cannot ask":                      {long().Unlisted(), nil, []string{"#lost-local-disks"}},
		"nor does a node that is off":                                       {long().With(nodeOf(1, state.Node{})), nil, []string{events}},
		"a former member may hold the only disk of a node":                  {joining(none), []string{former + " (the other members have all their data): demo-5-"}, nil},
		"whose data is kept until all others are healthy":                   {joining(none).Crash(0), nil, []string{former}},
		"and while it may be the right one": {
			joining(none).With(func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT"}} }), nil, []string{former},
		},
		"or is kept to be examined": {joining(func(v *state.Volume) { v.Evidence = true }), nil, []string{former}},
		"or is not what it was":     {joining(func(v *state.Volume) { v.RecordedPersistentVolume = "pv-x" }), nil, []string{former}},
	}.run(t)
}

// TestNoClusterIsToldToLoseItsData looks at random clusters, of many of which the certificates are lost.
func TestNoClusterIsToldToLoseItsData(t *testing.T) {
	seen := map[string]int{}
	for seed := range 3000 {
		c, story := randomCluster(seed)
		if c.TLS != nil && seed%2 == 0 {
			distrust(c)
		}
		d := plan.Next(c)
		if long := wordy(d); len(long) > 0 {
			t.Errorf("seed %d (%s): too long to be read at night: %q", seed, story, long)
		}
		text := everythingTold(d)
		for _, words := range []string{restartAll, save} {
			if strings.Contains(text, words) {
				seen[words]++
			}
		}
		if strings.Contains(text, restartAll) && (c.Ephemeral() || slices.ContainsFunc(c.Members, onlyInItsPod)) {
			t.Errorf("seed %d (%s): data goes with the Pods, and people are told:\n%s", seed, story, text)
		}
		if c.Ephemeral() && strings.Contains(text, "raise storage") {
			t.Errorf("seed %d (%s): there is no volume, and people are told:\n%s", seed, story, text)
		}
	}
	if seen[restartAll] == 0 || seen[save] == 0 {
		t.Errorf("the random clusters prove nothing: %v", seen)
	}
}

// onlyInItsPod reports whether the data of a member with volumes is gone once its Pod is.
func onlyInItsPod(m state.Member) bool {
	v := m.Volume
	return v == nil && m.Pod != nil ||
		v != nil && (v.Terminating || v.DiskGone || v.Disk != nil && (v.Disk.Gone || v.Disk.Terminating))
}
