package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// Members of 3.6 are launched, and another version is wanted by now.
func TestBootstrap_VersionEditsDuringABootstrap(t *testing.T) {
	wanting := func(version string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) { s.Version = new(version) }
	}
	launched := func(version string) *statetest.Builder {
		return statetest.Bootstrap(3).Launch(0, 1, 2).Spec(wanting(version))
	}
	unused := func(b *statetest.Builder, slots ...int) *statetest.Builder {
		for _, slot := range slots {
			b = b.Member(slot, func(m *state.Member) {
				m.Pod.VolumeWasNew, m.Pod.Waiting = true, "ImagePullBackOff: not found"
			})
		}
		return b
	}
	at := func(l steps.Launch, version string) steps.Launch {
		l.Incarnation.Version = version
		return l
	}
	reused := func(slot int) steps.Launch { return again(launchOf(3, slot)) }
	remake := steps.DeletePod{
		Name: "demo-0", UID: podUID(0), Why: "it is not running, and the spec has changed",
		Unused: volume(launched("3.5.35"), 0),
	}
	// ending is how a kubelet shows a deleted Pod whose container it never created.
	ending := func(m *state.Member) {
		m.Pod.Terminating, m.Pod.Finished, m.Pod.Node, m.Pod.Waiting = true, true, "node-0", ""
		m.Pod.LastExit = &state.Exit{Code: 137, Presumed: true}
	}
	turn := func(version string) steps.Step { return steps.SwitchVersion{Version: version} }
	unrecorded := []steps.Step{steps.RecordVersion{}, steps.SwitchVersion{}}
	scenarios{
		"another minor is adopted at once if no member was launched": {
			cluster: statetest.Bootstrap(3).Spec(wanting("3.7.3")), step: turn("3.7.3"), blocked: []string{"Bootstrapping"},
		},
		"members are then launched with the new minor": {
			cluster: statetest.Bootstrap(3).Spec(wanting("3.7.3")).With(latched("3.7.3")), blocked: []string{"Bootstrapping"},
			step: start(at(launchOf(3, 0), "3.7.3"), at(launchOf(3, 1), "3.7.3"), at(launchOf(3, 2), "3.7.3")),
		},
		"another minor is adopted if no member can have run, as with a missing image": {
			cluster: unused(launched("3.5.35"), 0, 1, 2), step: turn("3.5.35"), blocked: []string{"Bootstrapping"},
		},
		"the unused Pods are then recreated": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).With(latched("3.5.35")), step: remake, blocked: []string{"Bootstrapping"},
		},
		"the switch stays while such a Pod ends": {
			cluster: unused(launched("3.5.35"), 0).NoPod(1, 2).Member(0, ending).With(latched("3.5.35")),
			step:    start(untouched(at(reused(1), "3.5.35")), untouched(at(reused(2), "3.5.35"))),
			blocked: []string{"Bootstrapping"},
		},
		"such an end proves nothing by itself": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).Member(0, ending),
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"}, absent: unrecorded,
		},
		"the switch and the volume's record are reverted if etcd started while its Pod ended": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).Member(0, ending).With(latched("3.5.35")).
				Member(0, func(m *state.Member) { m.Volume.Unused, m.Pod.LastExit.Presumed = true, false }),
			ensures: []steps.Step{steps.RecordVolumeVersion{Volume: volume(launched("3.5.35"), 0), Version: statetest.Version}},
			step:    turn(statetest.Version), blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"},
		},
		"not while a launched member is missing: it may be running": {
			cluster: unused(launched("3.5.35"), 0, 1).NoPod(2).NoVolume(2), absent: unrecorded,
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping of demo-2", "Bootstrapping"},
		},
		"the deleted Pods are recreated at once, and their volumes stay unused": {
			cluster: launched("3.5.35").NoPod(0, 1, 2).With(latched("3.5.35")),
			step: start(untouched(at(reused(0), "3.5.35")), untouched(at(reused(1), "3.5.35")),
				untouched(at(reused(2), "3.5.35"))),
			blocked: []string{"Bootstrapping"}, absent: unrecorded,
		},
		"an older minor waits until the cluster has formed if a member runs: it would refuse the data": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).Run(0),
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"}, absent: unrecorded,
		},
		"an older minor waits if a kubelet may be about to start a member": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).Member(1, func(m *state.Member) {
				m.Pod.Waiting, m.Pod.Node = "ContainerCreating", "node-1"
			}),
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"}, absent: unrecorded,
		},
		"the switch is reverted if a member runs the former minor after all": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).Run(0).With(latched("3.5.35")), step: turn(statetest.Version),
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"},
		},
		"an older minor waits if a member has crashed": {
			cluster: unused(launched("3.5.35"), 0, 1, 2).Member(1, func(m *state.Member) {
				m.Pod.Restarts, m.Pod.LastExit = 1, &state.Exit{Code: 1, Message: "?"}
			}),
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"}, absent: unrecorded,
		},
		"an older minor waits if a Pod is gone and may have run": {
			cluster: unused(launched("3.5.35"), 1, 2).NoPod(0), step: start(reused(0)),
			blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"}, absent: unrecorded,
		},
		"an older minor waits if a Pod is not the first on its volume": {
			cluster: unused(launched("3.5.35"), 1, 2), blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping"},
			absent: unrecorded,
		},
		"a later minor waits, too": {
			cluster: launched("3.7.3").Run(0, 1, 2), blocked: []string{"Bootstrapping: 3.7.3", "Bootstrapping"}, absent: unrecorded,
		},
		"another release of the minor reaches members that do not run": {
			cluster: launched("3.6.15").Run(0, 2).NoPod(1), ensures: []steps.Step{steps.RecordVersion{Version: "3.6.15"}}, step: start(at(reused(1), "3.6.15")),
			blocked: []string{"Bootstrapping"},
		},
		"a quorum is recorded first, with the version that it runs": {
			cluster: launched("3.5.35").Run(0, 1, 2).Serving().Seal(0, 1), ensures: []steps.Step{steps.FormLatch{}},
			absent: unrecorded, blocked: []string{"Bootstrapping: 3.5.35", "Bootstrapping: demo-2"},
		},
	}.run(t)
}

func latched(version string) func(*state.Cluster) {
	return func(c *state.Cluster) { c.Latch.Version = version }
}

// untouched is the launch of an incarnation on a volume on which no etcd ever ran.
func untouched(l steps.Launch) steps.Launch {
	l.Unused = true
	return l
}
