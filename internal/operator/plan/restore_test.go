package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// asks for the newest state of an archive, in place of the data of a cluster if one is named.
func asks(b *statetest.Builder, replaces *string) *statetest.Builder {
	spec := v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("demo")}, Replaces: replaces}
	spec.LeasedKeys = new(v1alpha1.LeasedKeysRestore)
	return b.With(func(c *state.Cluster) {
		c.Object.Spec.Restore, c.OperatorImage = &spec, "quorate:dev"
		c.Restore = &state.Restore{Asked: spec, Archive: v1alpha1.ArchiveLocation{Folder: "default/demo"}}
	})
}

func begins(b *statetest.Builder) steps.BeginRecovery {
	c := b.Build()
	restore := *c.Restore
	restore.ClusterID = c.Latch.ClusterID
	restore.ID = records.RestoreID(restore)
	return steps.BeginRecovery{Restore: &restore, Size: 1, Version: c.Version()}
}

func TestRestore(t *testing.T) {
	id := new(metadata.FormatID(statetest.Formed(3).Build().Latch.ClusterID))
	consented, fresh := asks(statetest.Formed(3), id), asks(statetest.Bootstrap(3), nil)
	undecided := func(b *statetest.Builder) *statetest.Builder {
		return b.With(func(c *state.Cluster) { c.Object.Spec.Restore.LeasedKeys, c.Restore.Asked.LeasedKeys = nil, nil })
	}
	retargeted := undecided(asks(statetest.Bootstrap(3), new(metadata.FormatID(statetest.Bootstrap(3).Build().Latch.ClusterID))))
	again := func(b *statetest.Builder) *statetest.Builder {
		return b.Restoring(begins(b).Restore).Reseed(func(r *state.Reseed) { r.From, r.Finished = "a former token", true })
	}
	unknown := func(b *statetest.Builder) *statetest.Builder {
		return asks(b, nil).With(func(c *state.Cluster) { c.Restore, c.RestoreProblem = nil, "there is no such archive" })
	}
	scenarios{
		"a new cluster gets its latch before its data": {
			cluster: asks(statetest.Fresh(), nil), step: steps.CreateLatch{Size: 3, Version: statetest.Version},
		},
		"no member of a new cluster starts empty": {cluster: fresh, step: begins(fresh), absent: []steps.Step{steps.StartMembers{}}},
		"no member starts while the archive is unknown": {
			cluster: unknown(statetest.Bootstrap(3)), blocked: []string{"RestoreRefused with action"},
		},
		"a cluster with data is not replaced without consent": {
			cluster: asks(statetest.Formed(3), nil), blocked: []string{"RestoreRefused with action: spec.restore.replaces | " + *id},
		},
		"consent for another cluster does not count": {
			cluster: asks(statetest.Formed(3), new("1234")), blocked: []string{"RestoreRefused with action"},
		},
		"a cluster whose members may have started needs consent": {
			cluster: asks(statetest.Bootstrap(3).Launch(0, 1, 2), nil),
			blocked: []string{"RestoreRefused with action", "Bootstrapping: demo-0"},
		},
		"with consent the cluster is replaced": {cluster: consented, step: begins(consented)},
		"the same data is restored again with consent for the cluster that an earlier restore created": {
			cluster: asks(again(asks(statetest.Formed(3), new("1234"))), id), step: begins(consented),
		},
		"a finished restore does not run again": {cluster: again(asks(statetest.Formed(3), id))},
		"dropping leased keys afterward does not run it again": {
			cluster: again(asks(statetest.Formed(3), id)).With(func(c *state.Cluster) { c.Object.Spec.Restore.LeasedKeys = new(v1alpha1.LeasedKeysDrop) }),
		},
		"the request for consent names both fields": {
			cluster: asks(statetest.Formed(3), new("1234567812345678")).With(func(c *state.Cluster) { c.Object.Spec.Restore.LeasedKeys = nil }),
			blocked: []string{"RestoreRefused with action: leasedKeys"},
		},
		"consent without a choice about leased keys does not count": {
			cluster: undecided(asks(statetest.Formed(3), id)), blocked: []string{"RestoreRefused with action: leasedKeys"},
		},
		"a new cluster needs no choice about leased keys": {cluster: retargeted, step: begins(retargeted)},
		"a serving cluster keeps running if the archive is unknown": {
			cluster: unknown(statetest.Formed(3)), blocked: []string{"RestoreRefused with action"},
		},
	}.run(t)
}

// A restore must not be described as a recovery from quorum loss.
func TestRestore_StepDescription(t *testing.T) {
	restore, recovery := begins(asks(statetest.Bootstrap(3), nil)), steps.BeginRecovery{Loss: state.QuorumLoss{ID: "1a"}}
	if restore.String() != "begin the restore" || recovery.String() != "begin the recovery from quorum loss" {
		t.Errorf("the steps are %q and %q", restore, recovery)
	}
}

// TestRestore_NothingStopsBeforeDataIsReady follows a restore that replaces a cluster.
func TestRestore_NothingStopsBeforeDataIsReady(t *testing.T) {
	id := new(metadata.FormatID(statetest.Formed(3).Build().Latch.ClusterID))
	begun := func() *statetest.Builder {
		b := asks(statetest.Formed(3), id)
		return b.Restoring(begins(b).Restore)
	}
	restore := begins(asks(statetest.Formed(3), id)).Restore
	volume := begun().Seeded().Build().Reseeds[0].Volume.Name
	scenarios{
		"first the data is brought onto a new volume": {
			cluster: begun(), step: steps.Salvage{ReseedID: restore.ID, Volume: volume}, absent: []steps.Step{steps.DeletePod{}},
		},
		"a changed target starts it over": {
			cluster: begun().With(func(c *state.Cluster) { c.Object.Spec.Restore.To = &v1alpha1.RestoreTarget{Revision: new(int64(7))} }),
			step:    steps.GiveUpRestore{Record: begun().Build().Reseeds[0].Object, UID: begun().Build().Reseeds[0].UID},
		},
		"dropping leased keys starts it over, even if the data is ready": {
			cluster: begun().Seeded().With(func(c *state.Cluster) { c.Object.Spec.Restore.LeasedKeys = new(v1alpha1.LeasedKeysDrop) }),
			step:    steps.DeleteVolume{Name: volume, UID: begun().Seeded().Build().Reseeds[0].Volume.UID},
		},
		"once it has begun, it continues without a choice about leased keys": {
			cluster: begun().With(func(c *state.Cluster) { c.Object.Spec.Restore.LeasedKeys = nil }),
			step:    steps.Salvage{ReseedID: restore.ID, Volume: volume},
		},
		"removing the consent cancels it": {
			cluster: begun().With(func(c *state.Cluster) { c.Object.Spec.Restore.Replaces = nil }),
			step:    steps.GiveUpRestore{Record: begun().Build().Reseeds[0].Object, UID: begun().Build().Reseeds[0].UID},
		},
		"a changed version starts it over": {
			cluster: begun().With(func(c *state.Cluster) { c.Object.Spec.Version = new("3.7.4") }),
			step:    steps.GiveUpRestore{Record: begun().Build().Reseeds[0].Object, UID: begun().Build().Reseeds[0].UID},
		},
		"it can be withdrawn even after the members have stopped": {
			cluster: begun().Seeded().NoPod(0, 1, 2).With(func(c *state.Cluster) { c.Object.Spec.Restore = nil }),
			step:    steps.DeleteVolume{Name: volume, UID: begun().Seeded().Build().Reseeds[0].Volume.UID},
		},
		"going back to a finished former restore cancels it": {
			cluster: begun().With(func(c *state.Cluster) {
				former := *c.Reseeds[0]
				former.From, former.Finished = "a former token", true
				asked := v1alpha1.RestoreSpec{From: v1alpha1.RestoreSource{ArchiveName: new("former")}}
				former.Restore = &state.Restore{Asked: asked}
				c.Reseeds, c.Object.Spec.Restore = append(c.Reseeds, &former), &asked
			}),
			step: steps.GiveUpRestore{Record: begun().Build().Reseeds[0].Object, UID: begun().Build().Reseeds[0].UID},
		},
		"it cannot be withdrawn after the switch: the volume is the cluster's data then": {
			cluster: begun().Seeded().Reseed(func(r *state.Reseed) { r.From, r.Finished = "a former token", true }).
				With(func(c *state.Cluster) { c.Object.Spec.Restore = nil }),
		},
		"a PVC that has lost its PersistentVolume stops no member, and is replaced": {
			cluster: begun().Seeded().Reseed(func(r *state.Reseed) { r.Volume.PVGone, r.SeedPod = true, nil }),
			step:    steps.DeleteVolume{Name: volume, UID: begun().Seeded().Build().Reseeds[0].Volume.UID},
			absent:  []steps.Step{steps.DeletePod{}},
		},
		"then the members stop": {
			cluster: begun().Seeded(), step: steps.DeletePod{Name: "demo-0", UID: podUID(0), Why: "the restore replaces its data, and its volume is kept"},
			blocked: []string{"Restoring: demo-0, demo-1, demo-2"},
		},
		"then the new cluster takes their place, with the same certificates": {
			cluster: begun().Seeded().TLS().NoPod(0, 1, 2), step: steps.SwitchCluster{ReseedID: restore.ID},
			absent: []steps.Step{steps.SetAuthority{}},
		},
	}.run(t)
}

func TestRestore_NoQuorumLostWhileMemberStarts(t *testing.T) {
	for since, want := range map[time.Duration]string{time.Second: v1alpha1.ReasonRestoring, time.Hour: v1alpha1.ReasonQuorumLost} {
		b := asks(statetest.Formed(1), nil)
		c := b.Restoring(begins(b).Restore).NoPod(0).Build()
		c.Reseeds[0].From, c.Reseeds[0].To, c.Latch.Since = "a former token", c.Latch.Token, c.Now.Add(-since)
		c.Etcd.Serving = false
		if blocked := plan.Next(c).Problems.Blockers(); len(blocked) == 0 || blocked[0].Reason != want {
			t.Errorf("%s after the switch it waits for %+v, want %s", since, blocked, want)
		}
	}
}

func TestRestore_CancelAdviceWarnsOfEmptyStart(t *testing.T) {
	for b, warns := range map[*statetest.Builder]bool{asks(statetest.Bootstrap(3), nil): true, asks(statetest.Formed(3), nil): false} {
		c := b.Restoring(begins(b).Restore).Build()
		if advice := c.CancelAdvice(c.Reseeds[0]); strings.Contains(advice.String(), "starts empty") != warns {
			t.Errorf("formed: %t, and the advice is %q", c.Formed(), advice)
		}
	}
}

func TestRestore_WarnsOfOtherSource(t *testing.T) {
	at := func(folder, endpoint string) *v1alpha1.ArchiveLocation {
		return &v1alpha1.ArchiveLocation{Folder: folder, Destination: v1alpha1.ArchiveDestination{
			S3: &v1alpha1.S3Destination{Bucket: "backups", Endpoint: &endpoint},
		}}
	}
	type source = v1alpha1.RestoreSource
	file, reader := source{Snapshot: &v1alpha1.SnapshotLocation{Path: "old.db"}}, at("default/own", "here")
	reader.ServiceAccountName = new("reader")
	for name, tt := range map[string]struct {
		from     source
		replaces *string
		archived string
		warns    bool
	}{
		"its own archive":                 {source{ArchiveName: new("own")}, nil, "demo", false},
		"its own folder, as another user": {source{Archive: reader}, nil, "demo", false},
		"another archive":                 {source{ArchiveName: new("other")}, nil, "demo", true},
		"another folder":                  {source{Archive: at("shop/own", "here")}, nil, "demo", true},
		"another site's bucket":           {source{Archive: at("default/own", "there")}, nil, "demo", true},
		"a file":                          {file, nil, "demo", true},
		"a restore that cannot run again": {file, new("1234"), "demo", false},
		"a cluster without backups":       {file, nil, "another", false},
	} {
		b := asks(statetest.Formed(3), tt.replaces).With(func(c *state.Cluster) {
			c.Object.Spec.Restore.From, c.Restore.Asked.From = tt.from, tt.from
			c.Archives = map[string]string{"own": tt.archived}
			c.ArchiveSources = []state.ArchiveSource{{Name: "own", Location: *at("default/own", "here")}}
		})
		c := b.Restoring(begins(b).Restore).Reseed(func(r *state.Reseed) { r.From, r.Finished = "a former token", true }).Build()
		problems := plan.Next(c).Problems
		if slices.ContainsFunc(problems, func(p reasons.Problem) bool { return p.Cause == reasons.RestoresOtherData }) != tt.warns {
			t.Errorf("%s: the problems are %v, want a warning: %t", name, problems, tt.warns)
		}
	}
}
