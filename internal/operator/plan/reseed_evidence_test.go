package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/podresult"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Three of five are lost; the logs of the others were read long ago.
func TestReseed_ConfirmsNewestLog(t *testing.T) {
	lost := func() *statetest.Builder {
		return statetest.Formed(5).Lose(2, 3, 4).Inspect(0, 4, 120).Inspect(1, 4, 110)
	}
	loss := lossOf(t, lost())
	begun := func() *statetest.Builder { return lost().Recover(loss, "demo-2", "demo-3", "demo-4") }
	confirmed := func(change func(*state.Inspection)) *statetest.Builder {
		return begun().NoPod(0, 1).With(func(c *state.Cluster) {
			for i := range c.Inspections {
				read := &c.Inspections[i]
				read.Confirms = statetest.NewToken
				read.Spec = jobs.HelperSpec(jobs.InspectionPod(c, read.Volume, read.VolumeUID, ""))
			}
			change(&c.Inspections[1])
		})
	}
	again := func(slot int) steps.InspectVolume {
		s := inspect(lost(), slot, "")
		s.Confirms = statetest.NewToken
		return s
	}
	old := lost().Build().Inspections
	volume := begun().Seeded().Build().Reseeds[0].Volume.Name
	scenarios{
		"inspections made while etcd ran are discarded": {
			cluster: begun().NoPod(0, 1),
			ensures: []steps.Step{
				steps.DeleteHelper{Name: old[0].Pod, UID: old[0].UID}, steps.DeleteHelper{Name: old[1].Pod, UID: old[1].UID},
			},
			absent: []steps.Step{steps.InspectVolume{}}, blocked: []string{"Recovering: demo-0-459d40b101f9d5c9-inspect"},
		},
		"volumes are inspected again once no Pod is left": {
			cluster: begun().NoPod(0, 1).With(func(c *state.Cluster) { c.Inspections = nil }),
			ensures: []steps.Step{again(1)}, blocked: []string{"Recovering: " + old[1].Volume},
		},
		"a pending inspection is waited for": {
			cluster: confirmed(func(i *state.Inspection) { i.Report, i.Ended, i.Waiting = nil, time.Time{}, "unschedulable" }),
			absent:  []steps.Step{steps.InspectVolume{}, steps.DeleteHelper{}},
			blocked: []string{"Recovering: " + old[1].Volume + " | unschedulable | spec.recovery | ConfigMap | " + records.ReseedRecordName(statetest.Name, loss.ID)},
		},
		"an evicted inspection is recreated": {
			cluster: confirmed(func(i *state.Inspection) { i.Report, i.Finished = nil, true }),
			ensures: []steps.Step{steps.DeleteHelper{Name: old[1].Pod, UID: old[1].UID}}, blocked: []string{"Recovering"},
		},
		"a log that has grown stops the recovery": {
			cluster: confirmed(func(i *state.Inspection) { i.Report.LastTerm, i.Report.LastIndex = 5, 300 }),
			blocked: []string{"QuorumLost with action: demo-1 | 300 | 110"},
		},
		"a log that is no longer readable stops the recovery": {
			cluster: confirmed(func(i *state.Inspection) { i.Report = &podresult.DataReport{Problem: "crc mismatch"} }),
			blocked: []string{"QuorumLost with action: demo-1"},
		},
		"unchanged logs let the salvage start": {
			cluster: confirmed(func(*state.Inspection) {}), step: steps.Salvage{ReseedID: loss.ID, Volume: volume},
		},
		"the salvage also starts if the volume of an older log is gone": {
			cluster: confirmed(func(*state.Inspection) {}).NoVolume(1), step: steps.Salvage{ReseedID: loss.ID, Volume: volume},
		},
		"inspections that confirmed an earlier consent do not count: a member may have run since": {
			cluster: confirmed(func(*state.Inspection) {}).Reseed(func(r *state.Reseed) { r.To = "other-3" }),
			ensures: []steps.Step{steps.DeleteHelper{Name: old[0].Pod, UID: old[0].UID}},
			blocked: []string{"Recovering: demo-0-459d40b101f9d5c9-inspect"},
		},
	}.run(t)
	pod := jobs.InspectionPod(lost().Build(), "demo-1-b", "u", "")
	jobs.RecordConfirms(pod, statetest.NewToken)
	if got := jobs.ParseInspection(pod).Confirms; got != statetest.NewToken {
		t.Errorf("Confirms is parsed as %q", got)
	}
}
