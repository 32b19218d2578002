package plan_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// draining gives the Pods the preStop hook, which those of earlier releases lack.
func draining(b *statetest.Builder) *statetest.Builder {
	return b.With(func(c *state.Cluster) {
		for _, m := range c.Members {
			m.Pod.Drains, m.Pod.HasServiceLabel = true, true
		}
	})
}

// inPreStop is a member whose Pod was deleted a moment ago.
func inPreStop(m *state.Member) {
	m.Pod.Terminating, m.Pod.GraceEnds = true, statetest.Now.Add(29*time.Second)
}

func TestDrain_StoppingPod(t *testing.T) {
	three := func() *statetest.Builder { return draining(statetest.Formed(3)) }
	pod := func(slot int) types.UID { return three().Build().Members[slot].Pod.UID }
	withdrawn := func(m *state.Member) { m.Pod.Withdrawn = true }
	patched := func(m *state.Member) { m.Pod.PatchedContainer = m.Pod.ContainerID }
	withdraws := []steps.Step{steps.Withdraw{Member: "demo-1", PodUID: pod(1)}}
	waits := []string{"StartingMember: demo-1"}
	scenarios{
		"a deleted Pod leaves only its own Service": {
			cluster: three().Member(1, inPreStop), blocked: waits, ensures: []steps.Step{
				steps.Withdraw{Member: "demo-1", PodUID: pod(1), OwnServiceOnly: true},
				steps.ApplyServices{Clients: true, Slots: []int{0, 1, 2}, Prune: true, Terminating: []int{1}},
			},
		},
		"it leaves all if they have no other Pod": {
			cluster: three().Member(1, inPreStop).Member(0, withdrawn).Member(2, withdrawn), ensures: withdraws, blocked: waits,
		},
		"so does one that restarts in place": {cluster: three().Member(1, patched), ensures: withdraws, blocked: waits},
		"it is not put back while the old container runs": {
			cluster: three().Member(1, patched).Member(1, withdrawn), blocked: waits,
			absent: []steps.Step{steps.MarkVoter{}, steps.Withdraw{}},
		},
		"it is put back after that": {
			cluster: three().Member(1, withdrawn), ensures: []steps.Step{steps.MarkVoter{Member: "demo-1", PodUID: pod(1)}},
		},
		"no other member stops until then": {
			cluster: three().Outdate(2).PDB(3).Member(1, withdrawn), blocked: []string{"RollingOut of demo-2: demo-1", "RollingOut of demo-2"},
		},
		"a deleted leader transfers leadership": {
			cluster: three().Member(0, inPreStop), step: transferLeadership(three(), 0, 1), blocked: []string{"StartingMember: demo-0"},
		},
	}.run(t)
}

func TestDrain_BeforeRemoval(t *testing.T) {
	five := func() *statetest.Builder { return draining(statetest.Formed(5)).Replicas(3).PDB(5) }
	last := five().Build().Members[4]
	shutDown := func(m *state.Member) { inPreStop(m); m.ShutDown = true }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		want    steps.Step
	}{
		"the removal is recorded":                  {five(), steps.Retire{}},
		"then the member is stopped":               {five().Retire(4), steps.DeletePod{}},
		"its last requests are awaited":            {five().Retire(4).Member(4, inPreStop), nil},
		"but not beyond its grace period":          {five().Retire(4).Member(4, inPreStop).Later(time.Minute), steps.RemoveMember{}},
		"nor once its etcd has shut down":          {five().Retire(4).Member(4, shutDown), steps.RemoveMember{}},
		"it is removed once it has exited":         {five().Retire(4).NoPod(4), steps.RemoveMember{}},
		"it starts again if the user goes back":    {five().Retire(4).NoPod(4).Replicas(5), steps.StartMembers{}},
		"and if the quorum needs it":               {five().Retire(4).NoPod(4).Crash(2, 3).Unlisted(), steps.StartMembers{}},
		"one of two voters is removed first":       {draining(statetest.Formed(2)).Replicas(1).PDB(2), steps.RemoveMember{}},
		"so is one of four":                        {draining(statetest.Formed(4)).Replicas(3).PDB(4), steps.RemoveMember{}},
		"so is one whose data is in its Pod":       {draining(statetest.Ephemeral(5)).Replicas(3).PDB(5), steps.RemoveMember{}},
		"and one while another may be unreachable": {five().Unreachable(1), steps.RemoveMember{}},
		"a relocated member is not started again": {
			draining(statetest.Formed(4)).Replicas(3).PDB(4).Retire(1).NoPod(1).
				Member(3, func(m *state.Member) { m.Volume.Surge = true }).
				Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Storage.StorageClassName = new("other") }), steps.RemoveMember{},
		},
	} {
		t.Run(name, func(t *testing.T) {
			if d := plan.Next(row.cluster.Build()); reflect.TypeOf(d.Step) != reflect.TypeOf(row.want) {
				t.Errorf("the step is %#v, want a %T: %v", d.Step, row.want, d.Problems)
			}
		})
	}
	if _, comesBack := plan.Restarted(five().Retire(4).Build(), steps.DeletePod{Name: last.Name, UID: last.Pod.UID}); comesBack {
		t.Error("a quota that rejects new Pods would block the scale-down")
	}
}

// fragmentedWithClients has one member to defragment, whose clients would wait for several seconds.
func fragmentedWithClients() *statetest.Builder {
	return draining(statetest.Formed(3).Volumes("8Gi").Database("1Gi", "400Mi", 1))
}

func restartedForDefragmentation(ago time.Duration, pod types.UID) func(*state.Member) {
	return func(m *state.Member) {
		m.Volume.DefragmentationRestart = state.Backoff{At: statetest.Now.Add(-ago), Count: 1, Target: string(pod)}
		m.Pod.ReadySince = statetest.Now.Add(-ago)
	}
}

// withoutClients is that member after its restart.
func withoutClients(ago time.Duration) *statetest.Builder {
	return fragmentedWithClients().Member(1, restartedForDefragmentation(ago, "former")).With(func(c *state.Cluster) {
		c.Steered, c.AvoidedSlots, c.Members[1].Avoided = true, []int{1}, true
		c.Members[0].Pod.Clients, c.Members[2].Pod.Clients = state.ClientsAllowed, state.ClientsAllowed
	})
}

func TestDrain_BeforeDefragmentation(t *testing.T) {
	before := fragmentedWithClients
	m := before().Build().Members[1]
	restart := steps.DeletePod{
		Name: m.Name, UID: m.Pod.UID, Why: "its clients must leave before it is defragmented",
		Record: steps.RestartRecord{Volume: m.Volume.Name, Annotation: "quorate.dev/defragmentation-restart"},
	}
	ended := func(slot int, ago time.Duration, err string) (int, func(*state.Member)) {
		return slot, func(m *state.Member) { m.Defragmentation = endedAgo(ago, err) }
	}
	readmits := func(ago time.Duration, count int) []steps.Step {
		return []steps.Step{steps.Readmit{Volume: m.Volume.Name, Backoff: state.Backoff{At: statetest.Now.Add(-ago), Count: count}}}
	}
	compacted := func(ago time.Duration) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Etcd.FreedAt = c.Now.Add(-ago) }
	}
	relapsed := func(ago time.Duration) *statetest.Builder {
		return before().PDB(3).Member(1, restartedForDefragmentation(ago, "")).
			Member(1, func(m *state.Member) { m.Volume.DefragmentationRestart.Count = 2 })
	}
	noted := []string{"Defragmenting of demo-1"}
	scenarios{
		"not before etcd checks its hashes":  {cluster: before().PDB(3).With(compacted(time.Minute)), pending: noted},
		"but right afterward":                {cluster: before().PDB(3).With(compacted(70 * time.Second)), step: restart},
		"the member is restarted first":      {cluster: before().PDB(3), step: restart},
		"unless its database is small":       {cluster: before().Database("200Mi", "10Mi", 1), step: defragment(before(), 1)},
		"at most once an hour":               {cluster: before().PDB(3).Member(1, restartedForDefragmentation(59*time.Minute, "")), pending: noted},
		"a relapse waits longer":             {cluster: relapsed(3 * time.Hour), pending: noted},
		"until its backoff ends":             {cluster: relapsed(4 * time.Hour), step: restart},
		"or the quota is near":               {cluster: relapsed(time.Hour).Database("2700Mi", "400Mi", 1), step: restart},
		"a deletion that failed is repeated": {cluster: before().PDB(3).Member(1, restartedForDefragmentation(time.Minute, m.Pod.UID)), step: restart},
		"after a failure, once a day":        {cluster: before().PDB(3).Member(ended(1, 2*time.Hour, "x")), pending: noted},
		"not on a cordoned node":             {cluster: before().PDB(3).With(onNodes(3, 1)), pending: noted},
		"not while a slow member is avoided": {cluster: avoiding(before().PDB(3), 2).Member(2, func(m *state.Member) { m.Pod.Clients = "" }), pending: noted},
		"clients first return to the previous member": {
			cluster: before().PDB(3).Member(ended(2, time.Second, "")), blocked: []string{"Defragmenting of demo-1: demo-2"},
		},
		"it is defragmented without clients": {cluster: withoutClients(time.Minute), step: defragment(before(), 1), pending: noted},
		"not while its Service leads to it": {
			cluster: withoutClients(time.Minute).Member(1, func(m *state.Member) { m.Avoided = false }), pending: noted,
		},
		"it is readmitted afterward":        {cluster: withoutClients(time.Minute).Database("400Mi", "400Mi", 1), ensures: readmits(time.Minute, 1)},
		"also after a failure":              {cluster: withoutClients(time.Minute).Member(ended(1, time.Second, "x")), ensures: readmits(time.Minute, 4)},
		"and if it could not begin in time": {cluster: withoutClients(2 * time.Minute), ensures: readmits(2*time.Minute, 1)},
	}.run(t)
}

func TestDrain_RestartForDefragmentationHashesNoData(t *testing.T) {
	awaiting := func(m *state.Member) { m.Pod.AwaitsComparison = true }
	c := withoutClients(time.Minute).Member(1, awaiting).Member(1, func(m *state.Member) { m.Pod.AfterCleanStop = true }).Build()
	m := c.Members[1]
	var recorded steps.Step = steps.RecordCompared{Member: m.Name, PodUID: m.Pod.UID, Container: m.Pod.ContainerID}
	if ensures := plan.Next(c).Ensures; len(c.ToCompare()) > 0 || !slices.Contains(ensures, recorded) {
		t.Errorf("%d members are hashed, and the ensures are %v", len(c.ToCompare()), ensures)
	}
	if later := withoutClients(time.Minute).Member(1, awaiting).Build().ToCompare(); len(later) != 3 {
		t.Errorf("after a later start of that Pod, %d members are hashed, want 3", len(later))
	}
}

func TestDrain_DefragmentedMemberStaysOutOfTheServices(t *testing.T) {
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		avoid   []int
	}{
		"before it has a Pod":             {withoutClients(time.Second).NoPod(1), []int{1}},
		"until it is defragmented":        {withoutClients(time.Second), []int{1}},
		"but not as the only member left": {withoutClients(time.Second).Replicas(1), nil},
		"nor after it was readmitted":     {withoutClients(time.Second).Member(1, restartedForDefragmentation(time.Second, "")), nil},
	} {
		services, _ := ensureLike(plan.Next(row.cluster.Build()), steps.ApplyServices{}).(steps.ApplyServices)
		if !slices.Equal(services.Avoid, row.avoid) {
			t.Errorf("%s: the Services avoid %v, want %v", name, services.Avoid, row.avoid)
		}
	}
}
