package plan_test

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

// latchOf is the latch of a bootstrap of this size, restored from what its incarnations record.
func latchOf(b *statetest.Builder, size int, formed bool) steps.Step {
	c := b.Build()
	latch := records.NewLatch(c.Object, 1, statetest.Token, size, statetest.Version)
	latch.Formed = formed
	for _, in := range records.LatchMembers(c.Object, latch) {
		latch.Launched = append(latch.Launched, in.MemberID)
	}
	latch.LogSince = ""
	return steps.RestoreLatch{Latch: latch}
}

func TestBootstrap_Latch(t *testing.T) {
	version := func(s *v1alpha1.EtcdClusterSpec) { s.Version = new("3.5.35") }
	scenarios{
		"a new cluster gets its latch before anything else": {
			cluster: statetest.Fresh(), step: steps.CreateLatch{Size: 3, Version: statetest.Version},
			ensures: []steps.Step{steps.ApplyServices{}}, absent: []steps.Step{steps.ApplyDisruptionBudget{}},
		},
		"with the size and version of its spec": {
			cluster: statetest.Fresh().Replicas(5).Spec(version), step: steps.CreateLatch{Size: 5, Version: "3.5.35"},
		},
		"retired volumes of a former cluster do not block it": {
			cluster: statetest.Fresh().LeftoverVolume(0, true), step: steps.CreateLatch{Size: 3, Version: statetest.Version},
		},
		"a lost latch is restored from volumes that never ran, not formed": {
			cluster: statetest.Bootstrap(3).Launch(0, 1, 2).LatchLost(), step: latchOf(statetest.Fresh(), 3, false),
		},
		"a lost latch is restored as formed from one volume that ran, whatever spec.replicas says": {
			cluster: statetest.Formed(5).Replicas(1).NoPod(0, 1, 2, 3, 4).NoVolume(0, 1, 2, 4).LatchLost(),
			step:    latchOf(statetest.Fresh(), 5, true),
		},
		"a lost latch is restored from ephemeral Pods that ran": {
			cluster: statetest.Ephemeral(3).LatchLost(), step: latchOf(statetest.Bootstrap(3).MakeEphemeral(), 3, true),
		},
		"a restored latch gets the lowest version, which the cluster version never exceeded": {
			cluster: statetest.Formed(3).RunVersion("3.7.3", 1, 2).LatchLost(), step: latchOf(statetest.Fresh(), 3, true),
		},
		"a cluster that has served but left no trace requires user action": {
			cluster: statetest.Fresh().With(func(c *state.Cluster) { c.Object.Status.Endpoints = []string{"https://demo-0:2379"} }),
			blocked: []string{"Resuming with action: ConfigMap | demo-latch"},
		},
		"no Service is deleted while the latch is lost": {
			cluster: statetest.Formed(3).LatchLost(), step: latchOf(statetest.Fresh(), 3, true),
			absent: []steps.Step{steps.ApplyServices{}, steps.ApplyDisruptionBudget{}},
		},
		"the operator does not choose between data of two bootstraps": {
			cluster: statetest.Formed(3).LatchLost().Member(1, func(m *state.Member) { m.Volume.Token = "token-2" }),
			blocked: []string{"WrongClusterID with action: demo-0-459d40b101f9d5c9, demo-2-33dd4db283440442 | demo-1-30f2dc217cfdb1fb | ConfigMap | demo-latch"},
		},
		"an unretired volume that fits no member is never bootstrapped over": {
			cluster: statetest.Fresh().LeftoverVolume(0, false), blocked: []string{"Resuming with action: ConfigMap"},
		},
		"a Pod that runs without its PVC is never bootstrapped over": {
			cluster: statetest.Fresh().LeftoverPod(0), blocked: []string{"Resuming with action: ConfigMap"},
		},
	}.run(t)
}

func TestBootstrap(t *testing.T) {
	started := func() *statetest.Builder { return statetest.Bootstrap(3).Launch(0, 1, 2) }
	again3 := func(slot int) steps.Launch { return again(launchOf(3, slot)) }
	scenarios{
		"starts all members at once, each with the whole list": {
			cluster: statetest.Bootstrap(3), step: start(launchOf(3, 0), launchOf(3, 1), launchOf(3, 2)),
			blocked: []string{"Bootstrapping: demo-0 | demo-1, demo-2"},
			ensures: []steps.Step{budget(2)},
		},
		"starts a single member, without a PDB": {
			cluster: statetest.Bootstrap(1), step: start(launchOf(1, 0)), ensures: []steps.Step{budget(0)},
			blocked: []string{"Bootstrapping: demo-0"},
		},
		"keeps the size of the latch, whatever spec.replicas says by now": {
			cluster: statetest.Bootstrap(3).Replicas(5), step: start(launchOf(3, 0), launchOf(3, 1), launchOf(3, 2)),
			blocked: []string{"Bootstrapping"}, ensures: []steps.Step{budget(2)},
		},
		"waits for the Service that the members find one another by": {
			cluster: statetest.Bootstrap(3).With(func(c *state.Cluster) { c.PeerService = nil }),
			blocked: []string{"Bootstrapping"},
			ensures: []steps.Step{steps.ApplyServices{}},
		},
		"listens on IPv6 where that is the Service's first family": {
			cluster: started().NoPod(1).With(func(c *state.Cluster) { c.PeerService.IPv6 = true }),
			step:    start(onIPv6(again3(1))), blocked: []string{"Bootstrapping"},
		},
		"creates no client Services yet": {
			cluster: started().Run(0, 1, 2).Serving(), ensures: []steps.Step{steps.ApplyServices{}},
			blocked: []string{"Bootstrapping"},
		},
		"seals each member that is listed as started": {
			cluster: started().Run(0, 1).Serving(), blocked: []string{"Bootstrapping"}, absent: []steps.Step{steps.FormLatch{}},
			ensures: []steps.Step{sealOf(started(), 3, 0), sealOf(started(), 3, 1)},
		},
		"does not seal a member that runs but is not listed as started": {
			cluster: started().Run(0, 1, 2), blocked: []string{"Bootstrapping"},
			absent: []steps.Step{steps.Seal{}, steps.FormLatch{}},
		},
		"is not formed by members that are not sealed": {
			cluster: started().Run(0, 1, 2).Serving().Seal(0), blocked: []string{"Bootstrapping"},
			absent: []steps.Step{steps.FormLatch{}},
		},
		"is not formed by sealed members that do not serve": {
			cluster: started().Run(0, 1, 2).Serving().Seal(0, 1, 2).NotServing(), blocked: []string{"Bootstrapping"},
			absent: []steps.Step{steps.FormLatch{}},
		},
		"is formed by a sealed majority that serves": {
			cluster: started().Run(0, 1).Serving().Seal(0, 1), ensures: []steps.Step{steps.FormLatch{}},
			blocked: []string{"Bootstrapping: demo-2"},
		},
		"records the version when the spec changes it": {
			cluster: started().Spec(func(s *v1alpha1.EtcdClusterSpec) { s.Version = new("3.6.14") }).Run(0, 1, 2),
			ensures: []steps.Step{steps.RecordVersion{Version: "3.6.14"}}, blocked: []string{"Bootstrapping"},
		},
		"a member whose Pod is gone is started again with the list, because it never ran": {
			cluster: started().NoPod(1), step: start(again3(1)), blocked: []string{"Bootstrapping"},
		},
		"a member that ran is started again sealed": {
			cluster: started().Run(0, 1, 2).Serving().Seal(1).NoPod(1), step: startTogether(resumed(3, 1)),
			blocked: []string{"Bootstrapping"},
		},
		"a Pod that cannot start is recreated from a newer spec": {
			cluster: started().Crash(0, 1, 2).Outdate(0, 1, 2), blocked: []string{"Bootstrapping"}, step: steps.DeletePod{
				Name: "demo-0", UID: podUID(0), Why: "it is not running, and the spec has changed",
			},
		},
	}.run(t)
}

func onIPv6(l steps.Launch) steps.Launch {
	l.Start.IPv6 = true
	return l
}

// relabelled gives a member's volume a storage class, and waitsFor has its Pod wait for such a volume.
func relabelled(class string) func(*state.Member) {
	return func(m *state.Member) { m.Volume.StorageClass, m.Volume.ActualStorageClass = class, class }
}

func waitsFor(class string) func(*state.Member) {
	return func(m *state.Member) {
		relabelled(class)(m)
		m.Volume.PersistentVolume, m.Pod.Node, m.Pod.Waiting = "", "", "Unschedulable"
	}
}

func TestBootstrap_FailedBootstrap(t *testing.T) {
	restart := steps.RestartBootstrap{Generation: 2, Size: 3, Version: statetest.Version}
	started := func() *statetest.Builder { return statetest.Bootstrap(3).Launch(0, 1, 2) }
	next := func(b *statetest.Builder) *statetest.Builder {
		return b.With(func(c *state.Cluster) { c.Latch.Generation = 2 })
	}
	scenarios{
		"continues with a majority if one volume is lost, and never starts that member empty": {
			cluster: started().NoPod(1).NoVolume(1),
			blocked: []string{"Bootstrapping of demo-1", "Bootstrapping"},
		},
		"waits for a volume that is being deleted, and does not start on it": {
			cluster: started().NoPod(1).Member(1, func(m *state.Member) { m.Volume.Terminating = true }),
			blocked: []string{"Bootstrapping of demo-1: demo-1-", "Bootstrapping"},
		},
		"starts again under a new identity when a majority of the volumes is lost": {
			cluster: started().NoPod(0, 1).NoVolume(0, 1), step: restart,
		},
		"starts again if a majority of the volumes is lost or wiped after its members ran": {
			cluster: started().Run(0, 1, 2).Serving().Seal(0, 1, 2).NotServing().NoPod(0).NoVolume(0).Wipe(1), step: restart,
		},
		"starts again if a majority waits for a storage class that the spec no longer names": {
			cluster: started().Spec(class("fast")).Member(0, waitsFor("slow")).Member(1, waitsFor("")), step: restart,
		},
		"starts again if the spec no longer names any storage class": {
			cluster: started().Member(0, waitsFor("slow")).Member(1, waitsFor("slow")), step: restart,
		},
		"continues with existing volumes of another class, whose members are relocated later": {
			cluster: started().Spec(class("fast")).Member(0, relabelled("slow")).Member(1, waitsFor("slow")),
			blocked: []string{"Bootstrapping"},
		},
		"keeps waiting for volumes of the class in the spec": {
			cluster: started().Spec(class("fast")).Member(0, waitsFor("fast")).Member(1, waitsFor("fast")),
			blocked: []string{"Bootstrapping: demo-0 | demo-0-459d40b101f9d5c9"},
		},
		"continues if a majority is left, and reports the problems of the others": {
			cluster: started().Run(0, 1, 2).Serving().Seal(0, 1).NotServing().Wipe(1),
			ensures: []steps.Step{sealOf(started(), 3, 2)},
			blocked: []string{"Bootstrapping: demo-1 | demo-2"},
		},
		"starts again with the current spec.replicas": {
			cluster: started().NoPod(0, 1).NoVolume(0, 1).Replicas(5), step: steps.RestartBootstrap{
				Generation: 2, Size: 5, Version: statetest.Version,
			},
		},
		"starts again if a single member lost its volume": {
			cluster: statetest.Bootstrap(1).Launch(0).NoPod(0).NoVolume(0), step: steps.RestartBootstrap{
				Generation: 2, Size: 1, Version: statetest.Version,
			},
		},
		"starts again if an ephemeral cluster lost a majority of its Pods": {
			cluster: statetest.Bootstrap(3).MakeEphemeral().Launch(0, 1, 2).NoPod(1, 2), step: restart,
		},
		"an ephemeral member that was never launched is launched, though others run": {
			cluster: statetest.Bootstrap(3).MakeEphemeral().Launch(0, 1).Run(0, 1), blocked: []string{"Bootstrapping"},
			step: start(ephemeral(launchOf(3, 2))),
		},
		"is not abandoned just as it forms": {
			cluster: started().Run(0, 1, 2).Serving().Seal(0, 1, 2).
				Member(0, func(m *state.Member) { m.Volume.Terminating = true }).
				NoPod(2).NoVolume(2),
			ensures: []steps.Step{steps.FormLatch{}},
			blocked: []string{"Bootstrapping of demo-2", "Bootstrapping"},
		},
		"deletes the Pods of the generation that failed": {
			cluster: next(statetest.Bootstrap(3).LeftoverPod(0)), step: steps.DeletePod{
				Name: "demo-0", UID: "uid-former-demo-0", Why: "it belongs to a failed bootstrap",
			},
			blocked: []string{"Bootstrapping"},
		},
		"starts new members while the failed generation's Pod terminates": {
			cluster: next(statetest.Bootstrap(3).Leftover(0, false)).With(terminateLeftovers), blocked: []string{"Bootstrapping"},
			step: start(second(launchOf(3, 1)), second(launchOf(3, 2))),
		},
		"deletes the failed generation's volumes before new members start": {
			cluster: next(statetest.Bootstrap(3).LeftoverVolume(0, false)), blocked: []string{"Bootstrapping"},
			step: steps.DeleteVolume{Name: "demo-0-00000000000000f0", UID: "uid-volume-f0"},
		},
		"deletes nothing of the present generation": {
			cluster: started().Leftover(1, false), blocked: []string{"Bootstrapping"},
		},
	}.run(t)
}

func ephemeral(l steps.Launch) steps.Launch {
	l.Volume = ""
	return l
}

func second(l steps.Launch) steps.Launch {
	l.Incarnation.Generation = 2
	return l
}
