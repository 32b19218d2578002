package plan_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// nextSteps are clusters with the type of their next step, and a part of its text.
type nextSteps map[string]struct {
	cluster *statetest.Builder
	kind    steps.Step
	about   string
}

func (rows nextSteps) run(t *testing.T) {
	t.Helper()
	for name, row := range rows {
		d := plan.Next(row.cluster.Build())
		if reflect.TypeOf(d.Step) != reflect.TypeOf(row.kind) || d.Step != nil && !strings.Contains(d.Step.String(), row.about) {
			t.Errorf("%s: step %v, want a %T about %q; blocked by %q", name, d.Step, row.kind, row.about, heard(d.Problems.Blockers()))
		}
	}
}

func TestRollout_FallsBackToNewPod(t *testing.T) {
	const release = "3.6.99"
	edited := func(b *statetest.Builder) *statetest.Builder {
		return b.Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Version = new(release) }).PDB(3)
	}
	refused := func(image string) func(*state.Member) { return func(m *state.Member) { m.Pod.ImageRefused = image } }
	wanted := member.DefaultImageRepository + ":v" + release
	down := func(b *statetest.Builder, patched, waiting string) *statetest.Builder {
		return b.Crash(2).Member(2, func(m *state.Member) { m.Pod.PatchedContainer, m.Pod.Waiting = patched, waiting })
	}
	nextSteps{
		"an image is changed in place":           {edited(statetest.Formed(3)), steps.PatchPod{}, "demo-2"},
		"unless admission refuses that":          {edited(statetest.Formed(3)).Member(2, refused(wanted)), steps.DeletePod{}, "demo-2"},
		"another image is tried in place again":  {edited(statetest.Formed(3)).Member(2, refused("other")), steps.PatchPod{}, "demo-2"},
		"an ephemeral member is relocated":       {edited(statetest.Ephemeral(3)).Member(2, refused(wanted)), steps.AddLearner{}, "demo-3"},
		"a patched Pod that cannot pull":         {down(statetest.Formed(3), "old", "ErrImagePull: no route"), steps.DeletePod{}, "demo-2"},
		"the new Pod stays, so there is no loop": {down(statetest.Formed(3), "", "ImagePullBackOff"), nil, ""},
		"a crash is no reason":                   {down(statetest.Formed(3), "old", "CrashLoopBackOff"), nil, ""},
		"ephemeral data is never deleted":        {down(statetest.Ephemeral(3), "old", "ErrImagePull"), nil, ""},
	}.run(t)
}

// Setting autoCompaction during an alarm is consent to compact.
func TestNoSpace_AutoCompactionIsConsent(t *testing.T) {
	full := func(running ...string) *statetest.Builder {
		return statetest.Formed(1).Volumes("8Gi").Database("3276Mi", "3Gi", 0).NoSpace(0).With(history(false)).
			Member(0, func(m *state.Member) { m.Pod.Args = append(m.Pod.Args, running...) })
	}
	onNoSpace := func(allowed bool) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.Maintenance = &v1alpha1.MaintenanceSpec{CompactOnNoSpace: &allowed}
		}
	}
	hour := []string{"--auto-compaction-mode=periodic", "--auto-compaction-retention=1h"}
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		step    steps.Step
	}{
		"not set":                           {full(), nil},
		"a period":                          {full().Spec(autoCompacted("Periodic", "1h")), steps.Compact{Keep: 1}},
		"a number of revisions":             {full().Spec(autoCompacted("Revision", "200")), steps.Compact{Keep: 200}},
		"keepRevisions wins":                {full().Spec(autoCompacted("Periodic", "1h")).Spec(compactable), steps.Compact{Keep: 500}},
		"what the member already runs":      {full(hour...).Spec(autoCompacted("Periodic", "60m")), nil},
		"a longer retention":                {full(hour...).Spec(autoCompacted("Periodic", "2h")), nil},
		"a retention of 0":                  {full(hour...).Spec(autoCompacted("Periodic", "0s")), nil},
		"an explicit no":                    {full().Spec(autoCompacted("Periodic", "1h")).Spec(onNoSpace(false)), nil},
		"an explicit yes keeps its default": {full().Spec(autoCompacted("Periodic", "1h")).Spec(onNoSpace(true)), steps.Compact{Keep: 1000}},
		"a shorter retention":               {full(hour...).Spec(autoCompacted("Periodic", "5m")), steps.Compact{Keep: 1}},
	} {
		d := plan.Next(row.cluster.Build())
		if d.Step != row.step || row.step == nil && !strings.Contains(everythingTold(d), "etcd.autoCompaction") {
			t.Errorf("%s: step %v, want %v or advice on autoCompaction: %s", name, d.Step, row.step, everythingTold(d))
		}
	}
}

func autoCompacted(mode v1alpha1.AutoCompactionMode, retention string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{AutoCompaction: &v1alpha1.AutoCompaction{Mode: mode, Retention: retention}}
	}
}

// mostlyCurrent is a database that was never compacted, and has little to compact.
func mostlyCurrent(c *state.Cluster) {
	c.Etcd.History = state.History{Growing: true, MostlyCurrent: true}
}

func TestHistory_GrowthIsReported(t *testing.T) {
	using := func(size string) *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").Database(size, size, 0, 1, 2)
	}
	growing := using("2400Mi").With(func(c *state.Cluster) { c.Etcd.History.Growing = true })
	scenarios{
		"below half of the quota":   {cluster: using("1500Mi")},
		"above it":                  {cluster: using("1700Mi"), pending: []string{"AsSpecified: etcd.autoCompaction"}},
		"never compacted":           {cluster: growing},
		"half full of current keys": {cluster: using("1700Mi").With(mostlyCurrent)},
		"nearly full of them":       {cluster: using("2400Mi").With(mostlyCurrent), pending: []string{"AsSpecified: current keys | storage.size"}},
		"on volumes that will grow": {cluster: using("2400Mi").With(mostlyCurrent).MaxSize("64Gi")},
	}.run(t)
	advices{
		"it requires action":        {growing, []string{"70%", "Set spec.etcd.autoCompaction"}, nil},
		"not if it frees nothing":   {using("2400Mi").With(mostlyCurrent), nil, []string{"autoCompaction"}},
		"not once the field is set": {using("2400Mi").Spec(autoCompacted("Periodic", "1h")), nil, []string{"autoCompaction"}},
	}.run(t)
}

// Deleting both causes only one replacement.
func TestRepair_PVCAndPodDeletedTogether(t *testing.T) {
	deleted := func(since time.Duration) *statetest.Builder {
		return statetest.Formed(3).Member(1, func(m *state.Member) { m.Volume.Terminating, m.Volume.Deleted = true, ago(since) })
	}
	joining := func() *statetest.Builder { return deleted(time.Minute).Learner(3).Launch(3) }
	stale := func(m *state.Member) { m.Pod.InitialCluster = "demo-9=http://gone" }
	crashed := func(m *state.Member) { m.Pod.Running, m.Pod.LastExit = false, &state.Exit{Code: 1} }
	scaling := func() *statetest.Builder {
		return statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Member(3, stale)
	}
	nextSteps{
		"the Pod's deletion may still follow":                   {deleted(time.Second), nil, ""},
		"the Pod is deleted too":                                {deleted(time.Second).NoPod(1), steps.RemoveMember{}, "demo-1"},
		"the Pod is not deleted":                                {deleted(11 * time.Second), steps.AddLearner{}, "demo-3"},
		"a learner that has not started goes first":             {joining().NoPod(1), steps.RemoveMember{}, "demo-3"},
		"one that has started stays":                            {joining().Run(3).Seal(3).NoPod(1), steps.RemoveMember{}, "demo-1"},
		"a manual membership change updates the learner's list": {scaling(), steps.UpdateStart{}, "demo-3"},
		"a crashed learner with a stale list gets a new Pod":    {scaling().Member(3, crashed), steps.DeletePod{}, "demo-3"},
	}.run(t)
}
