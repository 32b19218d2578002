package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func TestUpgrade(t *testing.T) {
	to := func() *statetest.Builder {
		return statetest.Formed(3).ClusterVersion("3.6").Spec(version("3.7.3")).PDB(3)
	}
	reports := func(slot int, v string) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Members[slot].Probe.Version = v }
	}
	scenarios{
		"of a healthy cluster begins with the highest slot, in place": {
			cluster: to(), step: patched(to(), 2, "3.7.3"), blocked: []string{"Upgrading of demo-2: 3.7.3 | 3.6.16 | demo-0, demo-1"},
		},
		"continues with the next": {
			cluster: to().RunVersion("3.7.3", 2), step: patched(to(), 1, "3.7.3"),
			blocked: []string{"Upgrading of demo-1: 3.7.3 | 3.6.16 | demo-0"},
		},
		"waits for etcd to report its cluster version": {
			cluster: to().ClusterVersion(""), blocked: []string{"Upgrading"},
		},
		"skips no minor": {
			cluster: to().RunVersion("3.5.35", 0, 1, 2).ClusterVersion("3.5"),
			blocked: []string{"VersionRefused about 3.7.3: 3.5 | spec.version | 3.6"},
		},
		"needs every member at a release that can be upgraded": {
			cluster: to().With(reports(1, "3.6.13")),
			blocked: []string{"VersionRefused about 3.7.3: demo-1 | 3.6.13 | 3.6.14 | spec.version"},
			pending: []string{"AsSpecified: demo-1 | 3.6.13 | 3.6.16"},
		},
		"goes to no release that is too old": {
			cluster: to().Spec(version("3.7.1")),
			blocked: []string{"VersionRefused about 3.7.1: 3.7.2"},
		},
		"needs members that agree on the member list": {
			cluster: to().With(func(c *state.Cluster) { c.Etcd.ListsDiffer = []string{"demo-1"} }),
			blocked: []string{"Upgrading: 3.7.3 | demo-1"},
		},
		"needs healthy members": {
			cluster: to().Crash(1),
			blocked: []string{"StartingMember: demo-1", "Upgrading: 3.7.3 | demo-1"},
		},
		"is not refused while its first member stops": {
			cluster: to().Terminate(2), blocked: []string{"StartingMember: demo-2", "Upgrading: 3.7.3 | demo-2"},
		},
		"needs a cluster without alarms": {
			cluster: to().With(func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: "NOSPACE", Member: "demo-0"}} }),
			blocked: []string{"Alarm: demo-0", "Upgrading: 3.7.3 | NOSPACE"},
		},
		"once begun, waits for the member that has the new version": {
			cluster: to().RunVersion("3.7.3", 2).Crash(2), blocked: []string{
				"StartingMember: demo-2 | CrashLoopBackOff", "Upgrading: 3.7.3 | demo-2 | CrashLoopBackOff"},
		},
		"of a crash-looping new version goes to another patch": {
			cluster: statetest.Formed(3).ClusterVersion("3.6").RunVersion("3.7.2", 2).Crash(2).Spec(version("3.7.3")),
			step: steps.DeletePod{
				Name: "demo-2", UID: podUID(2), Why: "it is not running, and the spec has changed",
			},
			blocked: []string{"StartingMember: demo-2 | CrashLoopBackOff", "Upgrading: 3.7.3 | CrashLoopBackOff"},
		},
		"with other flags creates a new Pod, and records the version first": {
			cluster: statetest.Formed(3).RunVersion("3.5.35", 0, 1, 2).ClusterVersion("3.5").Spec(version("3.6.16")).PDB(3),
			step: steps.DeletePod{
				Name: "demo-2", UID: podUID(2), Why: "etcd 3.6.16 replaces 3.5.35", Volume: volume(to(), 2), Version: "3.6.16",
			},
			blocked: []string{"Upgrading of demo-2: 3.6.16 | 3.5.35 | demo-0, demo-1"},
		},
		"with an edit of flags relocates ephemeral members first": {
			cluster: statetest.Ephemeral(3).RunVersion("3.6.16", 0, 1, 2).ClusterVersion("3.6").Spec(version("3.7.3")).
				Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Etcd = &v1alpha1.EtcdOptions{SnapshotCount: new(int64(5000))} }),
			step:    addLearner(3),
			blocked: []string{"Upgrading of demo-2: 3.7.3 | 3.6.16 | demo-0"},
		},
		"with other flags is refused where the data is in the Pods": {
			cluster: statetest.Ephemeral(3).RunVersion("3.5.35", 0, 1, 2).ClusterVersion("3.5").Spec(version("3.6.16")),
			blocked: []string{"VersionRefused about 3.6.16: docs/operate/copy-data.md"},
		},
	}.run(t)
}

func TestUpgrade_StartsVersionRecordedOnVolume(t *testing.T) {
	l := resumed(3, 2)
	l.Incarnation.Version = "3.6.16"
	scenarios{
		"its Pod was deleted for that": {
			cluster: statetest.Formed(3).RunVersion("3.5.35", 0, 1, 2).ClusterVersion("3.5").Spec(version("3.6.16")).
				Member(2, func(m *state.Member) { m.Volume.Version = "3.6.16" }).NoPod(2),
			step: start(l), blocked: []string{"Upgrading: 3.6.16 | demo-2"},
		},
	}.run(t)
}

func TestUpgrade_Revert(t *testing.T) {
	// mixed is a cluster in the middle of an upgrade that is no longer wanted.
	mixed := func() *statetest.Builder {
		return statetest.Formed(3).ClusterVersion("3.6").RunVersion("3.7.3", 2).Spec(version("3.6.16")).PDB(3)
	}
	remade := steps.DeletePod{
		Name: "demo-2", UID: podUID(2), Why: "it is not running, and the spec has changed",
	}
	single := func() *statetest.Builder {
		return statetest.Formed(1).Replicas(1).RunVersion("3.7.3", 0).Spec(version("3.6.16"))
	}
	scenarios{
		"by the former binary, while a member still has it": {
			cluster: mixed(), step: patched(mixed(), 2, "3.6.16"),
			blocked: []string{"Downgrading of demo-2: 3.6.16 | 3.7.3"},
		},
		"at once where the new one does not run": {
			cluster: mixed().Crash(2), step: remade, blocked: []string{"StartingMember: demo-2 | CrashLoopBackOff"},
		},
		"also of a single member that the new one never served": {
			cluster: single().Crash(0).Unlisted(), step: steps.DeletePod{Name: "demo-0", UID: podUID(0), Why: remade.Why},
			blocked: []string{"QuorumLost", "StartingMember: demo-0 | CrashLoopBackOff"},
		},
		"not when its completion was seen: a member that is gone returns as it was": {
			cluster: single().With(func(c *state.Cluster) { c.Latch.Version = "3.7.3" }).NoPod(0).Unlisted(),
			step:    start(with(resumed(1, 0), "3.7.3")), blocked: []string{"QuorumLost"},
		},
		"not when etcd reports that it is completed": {
			cluster: mixed().ClusterVersion("3.7").NoPod(2), step: start(with(resumed(3, 2), "3.7.3")),
		},
		"not while it is about to be completed, as no member has the former version": {
			cluster: mixed().RunVersion("3.7.3", 0, 1), blocked: []string{"Downgrading: 3.6.16 | 3.7"},
		},
		"not by two minors from a follower that is already upgraded": {
			cluster: mixed().Spec(version("3.5.35")), blocked: []string{"VersionRefused about 3.5.35: 3.7.3"},
		},
		"not by two minors": {
			cluster: mixed().Spec(version("3.5.35")).RunVersion("3.7.3", 0, 1),
			blocked: []string{"VersionRefused about 3.5.35: 3.7.3"},
		},
	}.run(t)
}

func TestUpgrade_RecordedWhenComplete(t *testing.T) {
	all := func() *statetest.Builder {
		return statetest.Formed(3).Spec(version("3.7.3")).RunVersion("3.7.3", 0, 1, 2)
	}
	at36 := func() *statetest.Builder {
		return statetest.Formed(3).With(established("3.5.35")).With(told("", "3.6")).ClusterVersion("3.6").PDB(3)
	}
	recorded := steps.RecordVersion{Version: "3.7.3"}
	scenarios{
		"when the cluster version has followed": {cluster: all().ClusterVersion("3.7"), ensures: []steps.Step{recorded}},
		"not before":                            {cluster: all().ClusterVersion("3.6"), absent: []steps.Step{recorded}},
		"a patch at once": {
			cluster: statetest.Formed(3).Spec(version("3.6.17")).RunVersion("3.6.17", 0, 1, 2),
			ensures: []steps.Step{steps.RecordVersion{Version: "3.6.17"}},
		},
		"not while a member lacks it": {
			cluster: statetest.Formed(3).Spec(version("3.6.17")).RunVersion("3.6.17", 1, 2).PDB(3),
			absent:  []steps.Step{recorded}, step: steps.MoveLeader{
				From: "demo-0", To: "demo-1", FromID: all().ID(0), ToID: all().ID(1),
			}, blocked: []string{"RollingOut of demo-0: 3.6.17 | 3.6.16"},
		},
		"also when the next one is wanted by then": {
			cluster: at36().Spec(version("3.7.1")), ensures: []steps.Step{steps.RecordVersion{Version: "3.6.16"}},
			blocked: []string{"VersionRefused about 3.7.1: 3.7.2"},
		},
		"also when spec.version was removed, which does not ask for the former one": {
			cluster: at36(), ensures: []steps.Step{steps.RecordVersion{Version: "3.6.16"}},
		},
		"the newest release is recorded if the members run several": {
			cluster: at36().RunVersion("3.6.17", 1), ensures: []steps.Step{steps.RecordVersion{Version: "3.6.17"}},
		},
		"an older release is recorded if the spec asks for it": {
			cluster: at36().RunVersion("3.6.17", 1).Spec(version("3.6.16")), ensures: []steps.Step{steps.RecordVersion{Version: "3.6.16"}},
			step: patched(at36(), 1, "3.6.16"), blocked: []string{"RollingOut of demo-1"},
		},
		"without spec.version, no member is reverted": {
			cluster: statetest.Formed(1).Replicas(1).RunVersion("3.6.17", 0), ensures: []steps.Step{steps.RecordVersion{Version: "3.6.17"}},
		},
		"never again": {
			cluster: all().With(func(c *state.Cluster) { c.Latch.Version = "3.7.3" }), absent: []steps.Step{recorded},
		},
	}.run(t)
}

// A member that was reverted to a minor too old for its data starts again.
func TestUpgrade_RevertedTooFar(t *testing.T) {
	tooOld := func(m *state.Member) {
		m.Pod.LastExit.Message = `{"level":"panic","msg":"invalid downgrade; server version is lower than determined cluster ` +
			`version","current-server-version":"` + releases.Minor(m.Pod.Version) + `.0","determined-cluster-version":"3.7"}`
	}
	b := func() *statetest.Builder {
		return statetest.Formed(1).Replicas(1).Crash(0).Unlisted().Spec(version("3.7.3")).Member(0, tooOld)
	}
	inPod := func(wanted, has string) *statetest.Builder {
		return statetest.Ephemeral(3).RunVersion(wanted, 0, 1).RunVersion(has, 2).ClusterVersion(releases.Minor(wanted)).
			Spec(version(wanted)).Crash(2).Member(2, tooOld)
	}
	scenarios{
		"because its etcd says that its data is of the wanted minor": {
			cluster: b(), ensures: []steps.Step{steps.RecordVolumeVersion{Volume: volume(b(), 0), Version: "3.7.3"}},
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"in its Pod, when its data is there": {
			cluster: inPod("3.7.3", "3.6.16"), step: patched(inPod("3.7.3", "3.6.16"), 2, "3.7.3"), absent: []steps.Step{steps.RecordVolumeVersion{}},
			blocked: []string{"StartingMember: demo-2"},
		},
		"the crash log of the former image is ignored after the patch": {
			cluster: inPod("3.7.3", "3.6.16").RunVersion("3.7.3", 2).Crash(2), blocked: []string{"StartingMember: demo-2"},
		},
		"if the other minor needs other flags, and so a new Pod, the user is shown how to replace the member": {
			cluster: inPod("3.6.16", "3.5.35"), absent: []steps.Step{steps.RecordVolumeVersion{}},
			blocked: []string{
				"StartingMember: demo-2", "MemberUnhealthy: 3.5.35 | demo-2", "Upgrading of demo-2: 3.6.16 | 3.5.35",
				"Upgrading: demo-2 | 3.6.16 | 3.5.35 | CrashLoopBackOff",
			},
		},
		"only once the spec asks for that minor again, which is advised until then": {
			cluster: b().Spec(version("3.6.16")), absent: []steps.Step{steps.RecordVolumeVersion{}},
			blocked: []string{
				"QuorumLost", "StartingMember: demo-0",
				"VersionRefused with action: 3.6.16 | demo-0 | 3.7 | spec.version | 3.7",
			},
		},
	}.run(t)
}

func TestUpgrade_JoinerGetsRunningVersion(t *testing.T) {
	// The operator crashed after it had recorded what was about to run, and then the upgrade had to wait.
	b := statetest.Formed(1).Replicas(3).ClusterVersion("3.6").Spec(version("3.7.3")).Learner(1).
		Member(0, func(m *state.Member) { m.Volume.Version = "3.7.3" })
	s, starts := plan.Next(b.Build()).Step.(steps.StartMembers)
	if !starts || s.Members[0].Incarnation.Version != statetest.Version {
		t.Errorf("the step is %+v, want the learner started with etcd %s", s, statetest.Version)
	}
}
