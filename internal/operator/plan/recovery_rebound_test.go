package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/facts/quorumloss"
	"github.com/quorate/quorate/internal/operator/steps"
)

// rebind binds the members' PVCs to other PersistentVolumes.
func rebind(b *statetest.Builder, slots ...int) *statetest.Builder {
	for _, slot := range slots {
		b.Member(slot, func(m *state.Member) { m.Volume.PersistentVolume = "pv-copy-" + m.Name })
	}
	return b.With(func(c *state.Cluster) { c.OperatorImage = statetest.OperatorImage })
}

func repairedManually(s *v1alpha1.EtcdClusterSpec) {
	s.Repair = &v1alpha1.RepairSpec{Mode: new(v1alpha1.RepairManual)}
}

func restoredWithPods() *statetest.Builder { return rebind(statetest.Formed(3), 0, 1, 2) }

func restoredWithoutPods() *statetest.Builder { return restoredWithPods().NoPod(0, 1, 2).Lose() }

func restoredAndInspected() *statetest.Builder {
	return restoredWithoutPods().Inspect(0, 4, 110).Inspect(1, 4, 130).Inspect(2, 4, 120)
}

func TestRecovery_Rebound_NeitherHealthyNorLost(t *testing.T) {
	const command = "kubectl quorate recover demo -n "
	wrong := []string{"is lost", "lost its data", replace, "delete"}
	unbound := func(m *state.Member) { m.Volume.PersistentVolume = "" }
	filling := func(m *state.Member) {
		m.Probe, m.Pod.Running, m.Pod.Ready, m.Pod.Waiting = state.Probe{}, false, false, "init container restore-wait runs"
		m.Pod.Initializing = true
	}
	for name, b := range map[string]*statetest.Builder{
		"with their Pods":          restoredWithPods(),
		"without their Pods":       restoredWithoutPods(),
		"once they have been read": restoredAndInspected(),
		"a single member":          rebind(statetest.Formed(1), 0),
		"a single one without Pod": rebind(statetest.Formed(1), 0).NoPod(0).Lose().Inspect(0, 4, 110),
		"two of three":             rebind(statetest.Formed(3), 1, 2),
		"not bound yet":            statetest.Formed(1).NoPod(0).Lose().Member(0, unbound),
		"still being filled":       rebind(statetest.Formed(1), 0).Member(0, filling).Lose(),
	} {
		advices{name: {b, []string{command}, wrong}}.run(t)
		c := b.Build()
		d := plan.Next(c)
		if d.Step != nil || d.Problems.Blockers()[0].Reason != v1alpha1.ReasonVolumeRebound || c.AllVotersHealthy() {
			t.Errorf("%s: step %v, blocked %q, healthy %t; want it to wait for consent", name, d.Step, heard(d.Problems.Blockers()), c.AllVotersHealthy())
		}
		if long := wordy(d); len(long) > 0 {
			t.Errorf("%s: too long: %q", name, long)
		}
		inspects := ensureLike(d, steps.InspectVolume{}) != nil
		if want := name == "without their Pods" || name == "not bound yet"; inspects != want {
			t.Errorf("%s: volumes are inspected: %t, want %t", name, inspects, want)
		}
	}
}

// One consent is enough to continue from the newest rebound volume.
func TestRecovery_Rebound_Consent(t *testing.T) {
	serving := lossOf(t, restoredWithPods())
	inspected := lossOf(t, restoredAndInspected().Consent(serving.ID))
	if serving.ID != inspected.ID || inspected.Chosen != restoredWithPods().ID(1) || len(inspected.Missing) > 0 {
		t.Fatalf("the loss is %+v while the members serve and %+v after, want one ID and demo-1 chosen", serving, inspected)
	}
	again := func(m *state.Member) { m.Volume.UID = "restored-again" }
	unreadable := func(i *state.Inspection) { i.Report = &podresult.DataReport{Problem: "crc mismatch"} }
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		step    steps.Step
	}{
		"serving members are stopped":              {restoredWithPods().Consent(serving.ID), steps.DeletePod{}},
		"also after they have lost their quorum":   {restoredWithPods().NoPod(0, 1).Lose().Consent(serving.ID), steps.DeletePod{}},
		"then the recovery begins":                 {restoredAndInspected().Consent(serving.ID), steps.BeginRecovery{}},
		"and copies the data":                      {restoredWithPods().Recover(inspected), steps.DeletePod{}},
		"another ID stops no member":               {restoredWithPods().Consent("0123456789abcdef"), nil},
		"nor does one for an earlier restore":      {restoredWithPods().Member(0, again).Consent(serving.ID), nil},
		"a newer archive needs a new consent":      {restoredAndInspected().Archive("vault", archivedAt(9000)).Consent(serving.ID), nil},
		"and so does one that cannot be read":      {restoredAndInspected().Archive("vault", podresult.DataReport{Unknown: "timeout"}).Consent(serving.ID), nil},
		"an older archive does not":                {restoredAndInspected().Archive("vault", archivedAt(2)).Consent(serving.ID), steps.BeginRecovery{}},
		"an unreadable volume needs a new consent": {restoredAndInspected().Report(unreadable).Consent(serving.ID), nil},
	} {
		if d := plan.Next(row.cluster.Build()); kindOf(d.Step) != kindOf(row.step) {
			t.Errorf("%s: step %v, want a %T; blocked by %q", name, d.Step, row.step, heard(d.Problems.Blockers()))
		}
	}
}

func TestRecovery_Rebound_MinorityIsReplaced(t *testing.T) {
	for name, row := range map[string]struct {
		cluster *statetest.Builder
		removed bool
	}{
		"without its Pod":           {rebind(statetest.Formed(3), 1).NoPod(1), true},
		"with its Pod":              {rebind(statetest.Formed(3), 1).PDB(3), true},
		"two of five":               {rebind(statetest.Formed(5), 1, 2).NoPod(1, 2), true},
		"not while another is down": {rebind(statetest.Formed(3), 1).Crash(2).PDB(3), false},
		"not with manual repair":    {rebind(statetest.Formed(3), 1).NoPod(1).Spec(repairedManually), false},
	} {
		c := row.cluster.Build()
		d := plan.Next(c)
		if s, removes := d.Step.(steps.RemoveMember); removes != row.removed || removes && s.Name != "demo-1" || quorumloss.Current(c) != nil {
			t.Errorf("%s: step %v, loss %v; want demo-1 removed: %t, and no consent", name, d.Step, quorumloss.Current(c), row.removed)
		}
		advices{name: {row.cluster, []string{"demo-1"}, []string{"is lost"}}}.run(t)
	}
	scenarios{"its PVC is kept": {
		cluster: statetest.Formed(3).LeftoverVolume(1, true).With(func(c *state.Cluster) {
			c.Leftovers.Volumes[0].RecordedPersistentVolume, c.Leftovers.Volumes[0].PersistentVolume = "pv-1", "pv-copy"
		}),
		pending: []string{"AsSpecified"},
	}}.run(t)
}
