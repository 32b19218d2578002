package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/etcd"
)

// answers of etcd.
type answers struct {
	probes map[types.UID]state.Probe
	list   []etcd.Member
	etcd   state.Etcd
	// ownLists are the entries of the members' own lists. They are only requested while list is unknown.
	ownLists []etcd.Member
	// raftVoters are by member ID. minorityLeader is a leader whose side must not speak for the cluster, or 0.
	raftVoters     map[uint64]state.RaftVoters
	minorityLeader uint64
}

// podClients are the clients of the running members, by Pod.
type podClients = map[types.UID]etcd.Client

// Target returns how to reach a member's process. It uses the Pod's IP, so that the operator does not depend on DNS.
func Target(c *v1alpha1.EtcdCluster, p state.Pod) etcd.Target {
	t := etcd.Target{
		Cluster:    c.Namespace + "/" + c.Name,
		TLS:        metadata.SpeaksTLS(c) && p.HasCertificates(),
		PodUID:     string(p.UID),
		Address:    net.JoinHostPort(p.IP, fmt.Sprint(metadata.ClientPort)),
		ServerName: metadata.PeerHost(c.Namespace, c.Name, p.Slot),
		Starting:   !p.Ready,
	}
	if p.HTTPPort != 0 {
		t.HTTPAddress = net.JoinHostPort(p.IP, fmt.Sprint(p.HTTPPort))
	}
	return t
}

// ask probes all members concurrently, each call with its own deadline, and queries one of them about the cluster. It
// does not wait for the process of a member that etcd does not list, which is about to exit and responds slowly.
func (o *Observer) ask(ctx context.Context, c *state.Cluster, pods []state.Pod) (a answers) {
	a = answers{probes: map[types.UID]state.Probe{}, raftVoters: map[uint64]state.RaftVoters{}}
	if c.Latch != nil {
		a.etcd.ClusterID = c.Latch.ClusterID
	}
	ctx = etcd.FailFast(ctx) // waiting for a member that has just exited would delay the reconcile that recreates its Pod
	clients := o.clients(c, pods)
	defer o.timeRequests(c, pods, clients)(&a)
	probing, stop := context.WithCancel(ctx)
	probes := probeAll(probing, clients)
	// No request continues in the background. The next observation asks again.
	defer func() { stop(); a.drain(probes, len(clients)) }()
	speaker := a.askSpeaker(ctx, pods, clients, probes)
	o.askLeaders(ctx, c, &a, pods, clients)
	if leader := a.probes[speaker].Leader; a.etcd.Listed && a.leadsMinority(leader) {
		a.minorityLeader, a.list, a.etcd = leader, nil, state.Etcd{ClusterID: a.etcd.ClusterID}
		speaker = a.askSpeaker(ctx, pods, clients, probes)
	}
	if !a.etcd.Listed && c.Formed() {
		a.askOwnLists(ctx, pods, clients)
	}
	if a.etcd.Serving {
		if o.memoryOf(c).latency.NeedsEntry(c.Now) {
			_, _ = clients[speaker].Alarms(ctx) // an entry that changes nothing; without it, the reads only prove less
		}
		a.askVoters(ctx, pods, clients, speaker)
	}
	switch {
	case speaker == "":
		a.etcd.Err = "no voter responds"
	case a.complaint():
		a.askAlarms(ctx, clients[speaker])
		a.askHistory(ctx, withPods(c, pods), clients[speaker], a.probes[speaker].Revision)
	}
	if a.etcd.Serving {
		at := slices.IndexFunc(pods, func(p state.Pod) bool { return p.UID == speaker })
		m := state.Member{Pod: &pods[at], Probe: a.probes[speaker]}
		a.etcd.History.Growing = !a.complaint() && o.historyGrows(ctx, c, clients[speaker], m)
		a.etcd.History.MostlyCurrent = o.mostlyCurrent(ctx, c, clients[speaker], m)
	}
	if a.etcd.Listed && a.minorsDiffer(c) {
		a.askVersions(ctx, pods, clients, speaker)
	} else if a.etcd.Listed && awaitsFirstVersion(c, a.probes[speaker]) {
		a.etcd.ClusterVersion, _ = clients[speaker].ClusterVersion(ctx) // the next observation asks again
	}
	return a
}

// askSpeaker chooses the member that speaks for the cluster and asks it, while the other members' probes arrive.
func (a *answers) askSpeaker(
	ctx context.Context, pods []state.Pod, clients podClients, probes <-chan answer,
) types.UID {
	a.collect(probes, len(clients), func() bool { return a.probes[choose(pods, *a)].ClaimsLeadership() })
	speaker := choose(pods, *a)
	if speaker != "" {
		a.askCluster(ctx, clients[speaker])
	}
	a.collect(probes, len(clients), func() bool { return a.etcd.Listed && a.complete(pods, clients) })
	// The first one that claimed to lead may have been cut off without noticing yet.
	if better := choose(pods, *a); !a.etcd.Listed && better != speaker {
		speaker = better
		a.askCluster(ctx, clients[speaker])
	}
	return speaker
}

// answer of one process.
type answer struct {
	pod   types.UID
	probe state.Probe
}

func probeAll(ctx context.Context, clients map[types.UID]etcd.Client) <-chan answer {
	results := make(chan answer, len(clients))
	for uid, client := range clients {
		go func() { results <- answer{uid, probe(ctx, client)} }()
	}
	return results
}

// collect receives answers until all have come, or enough have.
func (a *answers) collect(results <-chan answer, total int, enough func() bool) {
	for len(a.probes) < total && !enough() {
		r := <-results
		a.probes[r.pod] = r.probe
	}
}

// drain waits until the abandoned requests have finished.
func (a *answers) drain(results <-chan answer, total int) {
	for n := len(a.probes); n < total; n++ {
		<-results
	}
}

// complete reports whether every process of a listed member has answered or failed to.
func (a *answers) complete(pods []state.Pod, clients map[types.UID]etcd.Client) bool {
	for _, p := range pods {
		_, asked := clients[p.UID]
		_, heard := a.probes[p.UID]
		listed := slices.ContainsFunc(a.list, func(m etcd.Member) bool { return m.ID == p.MemberID })
		if asked && listed && !heard {
			return false
		}
	}
	return true
}

// clients of the Pods that may run a member. Clients of Pods that are gone are closed.
func (o *Observer) clients(c *state.Cluster, pods []state.Pod) map[types.UID]etcd.Client {
	clients := map[types.UID]etcd.Client{}
	var keep []string
	for _, p := range pods {
		keep = append(keep, string(p.UID))
		if p.IP == "" || !p.Running || p.Forced { // a process that is being killed answers late, or never
			continue
		}
		if client, err := o.Etcd.Client(Target(c.Object, p)); err == nil {
			clients[p.UID] = client
		}
	}
	o.Etcd.Retain(clusterKey(c), keep)
	return clients
}

func probe(ctx context.Context, client etcd.Client) state.Probe {
	s, err := client.Status(ctx)
	if err != nil {
		return state.Probe{
			Err: etcd.Reason(err), Forbidden: etcd.Forbidden(err), Late: errors.Is(err, context.DeadlineExceeded),
			Refused: etcd.ConnectionRefused(err),
		}
	}
	return state.Probe{
		Answered: true, ClusterID: s.ClusterID, MemberID: s.MemberID, Version: s.Version, Leader: s.Leader,
		Term: s.Term, Committed: s.Committed, Applied: s.Applied, Learner: s.Learner, Errors: s.Errors,
		Revision: s.Revision, DBSize: s.DBSize, DBSizeInUse: s.DBSizeInUse, Quota: s.DBSizeQuota,
		StorageVersion: s.StorageVersion, DowngradeTarget: s.DowngradeTarget,
	}
}

// choose picks the member to ask about the cluster: the leader if it answers, else any voter that knows one. A learner
// cannot list (etcd server/etcdserver/api/v3rpc/util.go, isRPCSupportedForLearner).
func choose(pods []state.Pod, a answers) types.UID {
	best, leader, term := types.UID(""), types.UID(""), uint64(0)
	for _, p := range pods {
		pr := a.probes[p.UID]
		ours := a.etcd.ClusterID == 0 || pr.ClusterID == a.etcd.ClusterID
		led := pr.Leader != 0 && pr.Leader != a.minorityLeader
		if !pr.Answered || pr.Learner || !led || !ours || pr.MemberID != p.MemberID {
			continue
		}
		// A leader that was cut off claims to lead until it notices; the real one has a higher term.
		if pr.Leader == pr.MemberID && pr.Term >= term {
			leader, term = p.UID, pr.Term
		}
		if best == "" {
			best = p.UID
		}
	}
	if leader != "" {
		return leader
	}
	return best
}

// askCluster reads linearizably: each success proves that a majority serves.
func (a *answers) askCluster(ctx context.Context, client etcd.Client) {
	e := state.Etcd{ClusterID: a.etcd.ClusterID}
	var list etcd.MemberList
	var listErr, readErr, permissionsErr error
	var wg sync.WaitGroup
	wg.Go(func() { list, listErr = client.Members(ctx) })
	wg.Go(func() { readErr = client.Read(ctx) })
	wg.Go(func() { permissionsErr = client.MayChange(ctx) })
	wg.Wait()
	e.Serving, e.Forbidden = readErr == nil, etcd.Forbidden(permissionsErr)
	e.ReadLate = errors.Is(readErr, context.DeadlineExceeded)
	for _, err := range []error{listErr, readErr} {
		if err != nil {
			e.Err = strings.TrimPrefix(e.Err+"; "+etcd.Reason(err), "; ")
		}
	}
	switch {
	case listErr != nil:
	case e.ClusterID != 0 && list.ClusterID != e.ClusterID:
		e.Err = fmt.Sprintf("the member list came from cluster %x", list.ClusterID)
	default:
		e.Listed, e.ClusterID, a.list = true, list.ClusterID, list.Members
	}
	a.etcd = e
}

// askAlarms lists the alarms. If that fails, the alarms mentioned in the members' errors count as raised.
func (a *answers) askAlarms(ctx context.Context, client etcd.Client) {
	found, err := client.Alarms(ctx)
	if err != nil {
		a.etcd.Err = strings.TrimPrefix(a.etcd.Err+"; "+etcd.Reason(err), "; ")
		a.etcd.Alarms = a.suspected()
	}
	for _, f := range found {
		alarm := state.Alarm{Type: string(f.Type), Member: nameOf(a.list, f.MemberID), ID: f.MemberID}
		if !alarm.Known() {
			alarm.Type = a.calls(alarm)
		}
		a.etcd.Alarms = append(a.etcd.Alarms, alarm)
	}
}

// calls is the name that the members give an alarm. When an alarm is newer than the operator's client, the list has
// only its number.
func (a answers) calls(alarm state.Alarm) string {
	for _, said := range a.reportedAlarms() {
		if said.ID == alarm.ID && !said.Known() {
			return said.Type
		}
	}
	return alarm.Type
}

// reportedAlarms are the alarms mentioned in the members' errors, in a stable order.
func (a answers) reportedAlarms() []state.Alarm {
	var list []state.Alarm
	for _, p := range a.probes {
		for _, e := range p.Errors {
			if alarm, is := state.ParseAlarm(e); is && !slices.Contains(list, alarm) {
				list = append(list, alarm)
			}
		}
	}
	slices.SortFunc(list, func(a, b state.Alarm) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.ID, b.ID))
	})
	return list
}

// complaint reports whether any member reports an error. Only then are alarms asked for, because even that question is
// an entry in the raft log (etcd server/etcdserver/v3_server.go, Alarm).
func (a answers) complaint() bool {
	for _, p := range a.probes {
		if len(p.Errors) > 0 {
			return true
		}
	}
	return false
}

// suspected stand in for alarms that cannot be listed. They name no member, because what is done about a member needs a
// linearizable list.
func (a answers) suspected() []state.Alarm {
	var list []state.Alarm
	for _, said := range a.reportedAlarms() {
		alarm := state.Alarm{Type: said.Type, Member: nameOf(nil, 0)}
		if !slices.Contains(list, alarm) {
			list = append(list, alarm)
		}
	}
	return list
}

// nameOf is the member's name, or its ID when it has no name or is no longer a member.
func nameOf(members []etcd.Member, id uint64) string {
	for _, m := range members {
		if m.ID == id && m.Name != "" {
			return m.Name
		}
	}
	if id == 0 {
		return "an unknown member"
	}
	return metadata.FormatID(id)
}
