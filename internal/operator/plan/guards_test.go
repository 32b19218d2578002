package plan_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func deleting(c *state.Cluster) { c.Object.DeletionTimestamp = &metav1.Time{Time: statetest.Now} }

func namespaceDeleting(c *state.Cluster) { c.NamespaceDeleting = true }

func pausing(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }

// everyEnsure has the kinds of ensures that a cluster which is left alone must not get.
var everyEnsure = []steps.Step{
	steps.ApplyServices{}, steps.ApplyDisruptionBudget{}, steps.ApplyOwners{}, steps.Seal{}, steps.RecordPlacement{},
	steps.RecordDrain{},
	steps.MarkVoter{}, steps.ApplyMetadata{},
}

func TestGuards_DeletingAndPaused(t *testing.T) {
	scenarios{
		"a cluster that is being deleted is left to Kubernetes": {
			cluster: statetest.Formed(3).NoPod(1).With(deleting), blocked: []string{"Deleting blocking everything"},
			absent: everyEnsure,
		},
		"a new cluster that is being deleted is not bootstrapped": {
			cluster: statetest.Fresh().With(deleting), blocked: []string{"Deleting blocking everything"}, absent: everyEnsure,
		},
		"nor is one whose namespace is being deleted": {
			cluster: statetest.Fresh().With(namespaceDeleting), blocked: []string{"Deleting blocking everything"},
			absent: everyEnsure,
		},
		"in such a namespace no Pod is created again": {
			cluster: statetest.Formed(3).NoPod(0, 1, 2).With(namespaceDeleting),
			blocked: []string{"Deleting blocking everything"}, absent: everyEnsure,
		},
		"in such a namespace a member whose PVC is being deleted is not relocated": {
			cluster: statetest.Formed(3).With(namespaceDeleting).Member(2, func(m *state.Member) { m.Volume.Terminating = true }),
			blocked: []string{"Deleting blocking everything"}, absent: everyEnsure,
		},
		"deletion counts more than pause": {
			cluster: statetest.Formed(3).With(deleting).Spec(pausing), blocked: []string{"Deleting blocking everything"},
		},
		"a paused cluster is left alone, also with a missing Pod": {
			cluster: statetest.Formed(3).NoPod(1).Spec(pausing), blocked: []string{"Paused blocking everything"}, absent: everyEnsure,
		},
		"a paused new cluster is not bootstrapped": {
			cluster: statetest.Fresh().Spec(pausing), blocked: []string{"Paused blocking everything"}, absent: everyEnsure,
		},
		"a paused scale-down does not continue": {
			cluster: statetest.Formed(3).Replicas(1).Retire(2).PDB(3).Spec(pausing), blocked: []string{"Paused blocking everything"},
			absent: everyEnsure,
		},
	}.run(t)
}

func TestGuards_OwnershipConflict(t *testing.T) {
	foreign := func(c *state.Cluster) {
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "Pod", Name: "demo-1"}, {Kind: "ConfigMap", Name: "demo-latch"}}
	}
	scenarios{
		"a new cluster waits until the objects of its predecessor are collected": {
			cluster: statetest.Fresh().With(foreign), blocked: []string{"OwnershipConflict with action: demo-1 | ConfigMap"},
		},
		"a bootstrap waits too": {
			cluster: statetest.Bootstrap(3).With(foreign), blocked: []string{"OwnershipConflict with action: demo-1 | ConfigMap"},
		},
		"and a lost latch is not restored meanwhile": {
			cluster: statetest.Formed(3).LatchLost().With(foreign),
			blocked: []string{"OwnershipConflict with action: demo-1 | ConfigMap"},
		},
		"a formed cluster continues with the objects that it owns": {
			cluster: statetest.Formed(3).NoPod(2).With(foreign), step: start(resumed(3, 2)),
			blocked: []string{"OwnershipConflict with action: demo-1 | ConfigMap"},
		},
		"but a Pod is not created while another holds its name": {
			cluster: statetest.Formed(3).NoPod(1).With(foreign),
			blocked: []string{"OwnershipConflict with action: demo-1 | ConfigMap", "StartingMember: demo-1"},
		},
	}.run(t)
}

func TestGuards_InvalidSpec(t *testing.T) {
	unknown := func(s *v1alpha1.EtcdClusterSpec) { s.Version = new("3.4.1") }
	refusedFlag := func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "max-txn-ops", Value: "many"}}}
	}
	scenarios{
		"a new cluster is not bootstrapped with it": {
			cluster: statetest.Fresh().Spec(unknown),
			blocked: []string{`InvalidSpec with action blocking membership+creation: spec.version | "3.4.1"`},
			absent:  []steps.Step{steps.ApplyServices{}},
		},
		"running members keep running, and none is created from it": {
			cluster: statetest.Bootstrap(3).Launch(0, 1, 2).Run(0, 1).Spec(unknown),
			blocked: []string{
				`InvalidSpec with action blocking membership+creation: spec.version | "3.4.1"`,
				"Bootstrapping: demo-2 | ContainerCreating",
			},
		},
		"of a cluster that has formed, those without a Pod are started all the same": {
			cluster: statetest.Formed(3).NoPod(2).Spec(refusedFlag), step: start(resumed(3, 2)), blocked: []string{
				`InvalidSpec with action blocking membership+creation: spec.etcd.extraArgs | max-txn-ops | "many"`,
				"RollingOut of demo-1: spec.etcd | demo-0",
			},
		},
		"members whose containers terminated permanently get new Pods": {
			cluster: statetest.Formed(3).Finish(2).Spec(refusedFlag), blocked: []string{
				`InvalidSpec with action blocking membership+creation: spec.etcd.extraArgs | max-txn-ops | "many"`,
				"StartingMember: demo-2", "RollingOut of demo-1: spec.etcd | demo-0",
			},
			step: steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "its containers have terminated permanently"},
		},
		"a member that the kubelet is about to restart keeps its Pod": {
			cluster: statetest.Formed(3).Crash(2).Spec(refusedFlag), blocked: []string{
				`InvalidSpec with action blocking membership+creation: spec.etcd.extraArgs | max-txn-ops | "many"`,
				"StartingMember: demo-2", "RollingOut of demo-1: spec.etcd | demo-0",
			},
		},
		"no running member is changed": {
			cluster: statetest.Formed(3).PDB(3).Spec(refusedFlag), blocked: []string{
				`InvalidSpec with action blocking membership+creation: spec.etcd.extraArgs | max-txn-ops | "many"`,
				"RollingOut of demo-2: spec.etcd | demo-0, demo-1",
			},
		},
		"an invalid field that does not affect members blocks nothing": {
			cluster: statetest.Formed(3).PDB(3).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Maintenance = &v1alpha1.MaintenanceSpec{Window: &v1alpha1.MaintenanceWindow{Schedule: "61 3 * * *"}}
				s.RestartedAt = new("now")
			}),
			step: steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "spec.restartedAt changed"},
			blocked: []string{
				"InvalidSpec with action: spec.maintenance.window",
				"RollingOut of demo-2: spec.restartedAt | demo-0, demo-1",
			},
		},
	}.run(t)
}

func TestGuards_WrongClusterID(t *testing.T) {
	wrong := func(c *state.Cluster) { c.Etcd.WrongClusterID = []string{"demo-2"} }
	scenarios{
		"stops a missing Pod, a scale-down and the clean-up": {
			cluster: statetest.Formed(3).Replicas(1).NoPod(1).Leftover(4, true).With(wrong),
			blocked: []string{"WrongClusterID with action blocking everything: demo-2"},
			absent:  []steps.Step{steps.ApplyDisruptionBudget{}},
		},
		"stops the retirement of a volume": {
			cluster: statetest.Formed(3).LeftoverVolume(3, false).With(wrong),
			blocked: []string{"WrongClusterID with action blocking everything: demo-2"},
		},
		"a member that answers for another cluster under its own ID is not sealed": {
			cluster: statetest.Formed(3).With(wrong).Member(2, func(m *state.Member) {
				m.Probe.ClusterID, m.Pod.Sealed = 0xbad, false
			}),
			blocked: []string{"WrongClusterID with action blocking everything: demo-2"}, absent: []steps.Step{steps.Seal{}},
		},
	}.run(t)
}

func TestGuards_Authentication_OperatorLockedOut(t *testing.T) {
	denied := func(c *state.Cluster) { c.Etcd.Forbidden = true }
	named := func(name string) func(*state.Cluster) {
		return func(c *state.Cluster) {
			cert := c.TLS.Certificates[state.OperatorCertificate]
			cert.CommonName = name
			c.TLS.Certificates[state.OperatorCertificate] = cert
		}
	}
	scenarios{
		"is reported while all members are healthy": {
			cluster: statetest.Formed(3).With(denied),
			blocked: []string{"AuthRequired with action blocking membership+cleanup+caRotation+leadership: etcdctl auth disable | --user=root:PASSWORD"},
		},
		"stops what would fail in the middle": {
			cluster: statetest.Formed(3).Replicas(5).With(denied),
			blocked: []string{
				"AuthRequired with action blocking membership+cleanup+caRotation+leadership", "ScalingUp: 5 | 3",
			},
		},
		"lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(denied), step: start(resumed(3, 1)),
			blocked: []string{"AuthRequired with action blocking membership+cleanup+caRotation+leadership"},
		},
		"is reported with the user in the certificate": {
			cluster: formed(3).From(v1alpha1.TLSSecrets).With(denied).With(named("ops")),
			blocked: []string{`AuthRequired with action blocking membership+cleanup+caRotation+leadership: "ops"`},
		},
		"is reported when the certificate names no user": {
			cluster: formed(3).From(v1alpha1.TLSSecrets).With(denied).With(named("")),
			blocked: []string{"AuthRequired with action blocking membership+cleanup+caRotation+leadership"},
		},
	}.run(t)
}
