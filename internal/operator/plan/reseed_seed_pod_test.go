package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestReseed_SeedPod_VolumeSize(t *testing.T) {
	grown := func() *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").MaxSize("40Gi").Grown("40Gi", 0).Lose(1, 2).Inspect(0, 4, 120)
	}
	loss := lossOf(t, grown())
	fenced := func() *statetest.Builder {
		return grown().Recover(loss).NoPod(0).With(func(c *state.Cluster) { c.Inspections = nil })
	}
	r := fenced().Seeded().Build().Reseeds[0]
	small := func(r *state.Reseed) {
		r.Volume.Started, r.Volume.Request, r.Volume.Capacity = false, 8*gib, 8*gib
		r.Volume.PersistentVolume = "pv-new"
		r.SeedPod = &state.SeedPod{Pod: "p", UID: "u", Spec: jobs.HelperSpec(jobs.SeedPod(grown().Build(), *r))}
	}
	scenarios{
		"the new volume is as large as the survivor's has grown": {
			cluster: fenced(), step: steps.Salvage{ReseedID: loss.ID, Volume: r.Volume.Name, Size: 40 * gib, SizeInSpec: 8 * gib},
		},
		"a smaller new volume is expanded": {
			cluster: fenced().Seeded().Reseed(small),
			ensures: []steps.Step{steps.ResizeVolumes{
				Size: 40 * gib, SizeInSpec: 8 * gib, Why: "all volumes must have the same size",
				PVCs: []steps.PVC{{Name: r.Volume.Name, UID: r.Volume.UID, Request: 8 * gib}},
			}},
			blocked: []string{"Recovering about p"},
		},
	}.run(t)
}

func TestReseed_SeedPod_RunsVersionOfData(t *testing.T) {
	// All members were upgraded, but the quorum was lost before that was recorded; then the edit was reverted.
	upgraded := lostQuorum().RunVersion("3.7.3", 0).ClusterVersion("")
	if got := lossOf(t, upgraded).ChosenSurvivor().Version; got != "3.7.3" {
		t.Errorf("etcd %s is to read the data that etcd 3.7.3 wrote", got)
	}
	patch := lostQuorum().RunVersion("3.6.14", 0)
	if got := lossOf(t, patch).ChosenSurvivor().Version; got != statetest.Version {
		t.Errorf("etcd %s is to read the data of etcd 3.6.14, want the wanted release %s of its minor", got, statetest.Version)
	}
}

func TestReseed_SeedPod_VolumeNeverProvisioned(t *testing.T) {
	b := lostQuorum()
	loss := lossOf(t, b)
	b.Recover(loss).NoPod(0).Seeded().With(func(c *state.Cluster) { c.Inspections = nil }).Reseed(func(r *state.Reseed) {
		r.Volume.Started, r.Volume.ActualStorageClass = false, "gone"
		r.SeedPod = &state.SeedPod{Pod: "p", UID: "u", Spec: jobs.HelperSpec(jobs.SeedPod(lostQuorum().Build(), *r))}
	})
	name := b.Build().Reseeds[0].Volume.Name
	scenarios{"with the storage class that it waits for": {
		cluster: b, blocked: []string{"Recovering: " + name},
	}}.run(t)
	b.Reseed(func(r *state.Reseed) { r.Volume.Terminating = true })
	scenarios{"its Pod does not block its deletion": {
		cluster: b, ensures: []steps.Step{steps.DeleteHelper{Name: "p", UID: "u"}},
		blocked: []string{"Recovering"},
	}}.run(t)
}

func TestReseed_SeedPod_AbandonedPodIsDeleted(t *testing.T) {
	given := func(c *state.Cluster) {
		c.OrphanedSeedPods = []state.SeedPod{{Pod: "p", UID: "u"}}
	}
	gone := steps.DeleteHelper{Name: "p", UID: "u"}
	loss := lossOf(t, lostQuorum())
	scenarios{
		"whatever became of the cluster": {cluster: statetest.Formed(3).With(given), ensures: []steps.Step{gone}},
		"before another recovery reads what it reads": {
			cluster: lostQuorum().Recover(loss).NoPod(0).With(given).With(func(c *state.Cluster) { c.Inspections = nil }),
			ensures: []steps.Step{gone}, blocked: []string{"Recovering"},
		},
		"once": {
			cluster: statetest.Formed(3).With(given).With(func(c *state.Cluster) { c.OrphanedSeedPods[0].Terminating = true }),
			absent:  []steps.Step{steps.DeleteHelper{}},
		},
	}.run(t)
}

func TestReseed_HelperPod_RecreatedAfterFailure(t *testing.T) {
	loss := lossOf(t, lostQuorum())
	failed := func(ago time.Duration) *statetest.Builder {
		return lostQuorum().Report(func(i *state.Inspection) {
			i.Report, i.Ended, i.Finished, i.Waiting, i.Created = nil, time.Time{}, true, "Evicted", statetest.Now.Add(-ago)
		})
	}
	salvaging := func(ago time.Duration) *statetest.Builder {
		b := lostQuorum().Recover(loss, "demo-1", "demo-2").NoPod(0).With(func(c *state.Cluster) { c.Inspections = nil })
		return b.Seeded().Reseed(func(r *state.Reseed) {
			r.Volume.Started = false
			r.SeedPod = &state.SeedPod{
				Pod: "p", UID: "u", Finished: true, Waiting: "Evicted", Created: statetest.Now.Add(-ago), Spec: jobs.HelperSpec(jobs.SeedPod(b.Build(), *r)),
			}
		})
	}
	i := failed(0).Build().Inspections[0]
	scenarios{
		"an inspection Pod": {
			cluster: failed(time.Hour), ensures: []steps.Step{steps.DeleteHelper{Name: i.Pod, UID: i.UID}},
			blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"an inspection Pod is not recreated at once": {
			cluster: failed(10 * time.Second), absent: []steps.Step{steps.DeleteHelper{}}, wake: 50 * time.Second,
			blocked: []string{"QuorumLost: demo-0-", "QuorumLost", "StartingMember: demo-0"},
		},
		"a salvage Pod": {
			cluster: salvaging(time.Hour), ensures: []steps.Step{steps.DeleteHelper{Name: "p", UID: "u"}},
			blocked: []string{"Recovering: p | Evicted"},
		},
		"a salvage Pod is not recreated at once": {
			cluster: salvaging(10 * time.Second), absent: []steps.Step{steps.DeleteHelper{}}, wake: 50 * time.Second,
			blocked: []string{"Recovering with action: Evicted"},
		},
	}.run(t)
}
