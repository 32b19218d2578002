package plan_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/steps"
)

func deleting(c *state.Cluster) { c.Object.DeletionTimestamp = &metav1.Time{Time: statetest.Now} }

func namespaceDeleting(c *state.Cluster) { c.NamespaceDeleting = true }

func pausing(s *v1alpha1.EtcdClusterSpec) { s.Paused = ptr.To(true) }

// everyEnsure has the kinds of ensures that a cluster which is left alone must not get.
var everyEnsure = []steps.Step{
	steps.ApplyServices{}, steps.ApplyDisruptionBudget{}, steps.ApplyOwners{}, steps.Seal{}, steps.RecordPlacement{},
	steps.MarkVoter{}, steps.ApplyMetadata{},
}

func TestGuards_DeletingAndPaused(t *testing.T) {
	const namespace = "Deleting: the namespace is being deleted"
	const gone, still = "Deleting: being deleted", "Paused: the operator changes nothing until it is removed"
	scenarios{
		"a cluster that is being deleted is left to Kubernetes": {
			cluster: statetest.Formed(3).NoPod(1).With(deleting), blocked: []string{gone}, absent: everyEnsure,
		},
		"a new cluster that is being deleted is not bootstrapped": {
			cluster: statetest.Fresh().With(deleting), blocked: []string{gone}, absent: everyEnsure,
		},
		"nor is one whose namespace is being deleted": {
			cluster: statetest.Fresh().With(namespaceDeleting), blocked: []string{namespace}, absent: everyEnsure,
		},
		"in such a namespace no Pod is created again": {
			cluster: statetest.Formed(3).NoPod(0, 1, 2).With(namespaceDeleting), blocked: []string{namespace}, absent: everyEnsure,
		},
		"in such a namespace a member whose PVC is being deleted is not relocated": {
			cluster: statetest.Formed(3).With(namespaceDeleting).Member(2, func(m *state.Member) { m.Volume.Terminating = true }),
			blocked: []string{namespace}, absent: everyEnsure,
		},
		"deletion counts more than pause": {
			cluster: statetest.Formed(3).With(deleting).Spec(pausing), blocked: []string{gone},
		},
		"a paused cluster is left alone, also with a missing Pod": {
			cluster: statetest.Formed(3).NoPod(1).Spec(pausing), blocked: []string{still}, absent: everyEnsure,
		},
		"a paused new cluster is not bootstrapped": {
			cluster: statetest.Fresh().Spec(pausing), blocked: []string{still}, absent: everyEnsure,
		},
		"a paused scale-down does not continue": {
			cluster: statetest.Formed(3).Replicas(1).Retire(2).PDB(3).Spec(pausing), blocked: []string{still},
			absent: everyEnsure,
		},
	}.run(t)
}

func TestOwnershipConflict(t *testing.T) {
	foreign := func(c *state.Cluster) {
		c.Leftovers.Foreign = []state.ForeignObject{{Kind: "Pod", Name: "demo-1"}, {Kind: "ConfigMap", Name: "demo-latch"}}
	}
	const conflict = "OwnershipConflict: objects with names that this cluster needs have a different owner: Pod demo-1, ConfigMap"
	scenarios{
		"a new cluster waits until the objects of its predecessor are collected": {
			cluster: statetest.Fresh().With(foreign), blocked: []string{conflict},
		},
		"a bootstrap waits too": {
			cluster: statetest.Bootstrap(3).With(foreign), blocked: []string{conflict},
		},
		"and a lost latch is not restored meanwhile": {
			cluster: statetest.Formed(3).LatchLost().With(foreign), blocked: []string{conflict},
		},
		"a formed cluster continues with the objects that it owns": {
			cluster: statetest.Formed(3).NoPod(2).With(foreign), step: start(resumed(3, 2)), blocked: []string{conflict},
		},
		"but a Pod is not created while another holds its name": {
			cluster: statetest.Formed(3).NoPod(1).With(foreign),
			blocked: []string{conflict, "StartingMember: demo-1 cannot start: an object that it needs belongs to something else or cannot be"},
		},
	}.run(t)
}

func TestInvalidSpec(t *testing.T) {
	unknown := func(s *v1alpha1.EtcdClusterSpec) { s.Version = ptr.To("3.4.1") }
	const refused = "InvalidSpec: the spec is invalid: spec.version \"3.4.1\" is not supported"
	refusedFlag := func(s *v1alpha1.EtcdClusterSpec) {
		s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "max-txn-ops", Value: "many"}}}
	}
	const flag = "InvalidSpec: the spec is invalid: spec.etcd.extraArgs[max-txn-ops] is \"many\": use a whole number"
	left := func(who string) string {
		return "RollingOut: " + oneByOne("will be restarted", "spec.etcd changed", who)
	}
	scenarios{
		"a new cluster is not bootstrapped with it": {
			cluster: statetest.Fresh().Spec(unknown), blocked: []string{refused},
			absent: []steps.Step{steps.ApplyServices{}},
		},
		"running members keep running, and none is created from it": {
			cluster: statetest.Bootstrap(3).Launch(0, 1, 2).Run(0, 1).Spec(unknown),
			blocked: []string{refused, "Bootstrapping: the members are starting for the first time: demo-2 is not running: ContainerCreating;"},
		},
		"of a cluster that has formed, those without a Pod are started all the same": {
			cluster: statetest.Formed(3).NoPod(2).Spec(refusedFlag), step: start(resumed(3, 2)), blocked: []string{flag, left("demo-0, demo-1")},
		},
		"members whose containers terminated permanently get new Pods": {
			cluster: statetest.Formed(3).Finish(2).Spec(refusedFlag), blocked: []string{flag, "StartingMember: demo-2", left("demo-0, demo-1")},
			step: steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "its containers have terminated permanently"},
		},
		"a member that the kubelet is about to restart keeps its Pod": {
			cluster: statetest.Formed(3).Crash(2).Spec(refusedFlag), blocked: []string{flag, "StartingMember: demo-2", left("demo-0, demo-1")},
		},
		"no running member is changed": {
			cluster: statetest.Formed(3).PDB(3).Spec(refusedFlag), blocked: []string{flag, left("demo-0, demo-1, demo-2")},
		},
		"an invalid field that does not affect members blocks nothing": {
			cluster: statetest.Formed(3).PDB(3).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.Maintenance = &v1alpha1.MaintenanceSpec{Window: &v1alpha1.MaintenanceWindow{Schedule: "61 3 * * *"}}
				s.RestartedAt = ptr.To("now")
			}),
			step: steps.DeletePod{Name: memberAt(2), UID: podUID(2), Why: "spec.restartedAt changed"},
			blocked: []string{"InvalidSpec: spec.maintenance.window",
				"RollingOut: demo-2 | spec.restartedAt | demo-0, demo-1"},
		},
	}.run(t)
}

func TestWrongClusterID(t *testing.T) {
	wrong := func(c *state.Cluster) { c.Etcd.WrongClusterID = []string{"demo-2"} }
	const stop = "WrongClusterID: the data of demo-2 seems to belong to another cluster: its cluster ID is not"
	scenarios{
		"stops a missing Pod, a scale-down and the clean-up": {
			cluster: statetest.Formed(3).Replicas(1).NoPod(1).Leftover(4, true).With(wrong), blocked: []string{stop},
			absent: []steps.Step{steps.ApplyDisruptionBudget{}},
		},
		"stops the retirement of a volume": {
			cluster: statetest.Formed(3).LeftoverVolume(3, false).With(wrong), blocked: []string{stop},
		},
		"a member that answers for another cluster under its own ID is not sealed": {
			cluster: statetest.Formed(3).With(wrong).Member(2, func(m *state.Member) {
				m.Probe.ClusterID, m.Pod.Sealed = 0xbad, false
			}),
			blocked: []string{stop}, absent: []steps.Step{steps.Seal{}},
		},
	}.run(t)
}

func TestAlarms(t *testing.T) {
	alarm := func(kind string) func(*state.Cluster) {
		return func(c *state.Cluster) { c.Etcd.Alarms = []state.Alarm{{Type: kind, Member: "demo-1"}} }
	}
	const full = "Alarm: demo-1 has reached its quota, so etcd is rejecting writes. "
	const corrupt = "Alarm: etcd reports CORRUPT for demo-1 and is rejecting writes. The hashes of 0 of 3 voters agree,"
	const unknown = "Alarm: etcd has raised the alarm NEW for demo-1, which this operator does not recognize"
	scenarios{
		"NOSPACE stops a scale-up": {
			cluster: statetest.Formed(3).Replicas(5).With(alarm("NOSPACE")),
			blocked: []string{full, "ScalingUp: the spec asks for 5 voters, and etcd has 3. This is the next step"},
		},
		"NOSPACE stops a scale-down, and the PDB is not raised for it": {
			cluster: statetest.Formed(3).Replicas(1).With(alarm("NOSPACE")), ensures: []steps.Step{budget(2)},
			blocked: []string{full, "ScalingDown: the spec asks for 1 voter, and etcd has 3. This is the next step"},
		},
		"NOSPACE lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(alarm("NOSPACE")), step: start(resumed(3, 1)), blocked: []string{full},
		},
		"CORRUPT keeps retired volumes": {
			cluster: statetest.Formed(3).LeftoverVolume(3, true).With(alarm("CORRUPT")), blocked: []string{corrupt},
		},
		"an unknown alarm is reported as unknown, and keeps retired volumes": {
			cluster: statetest.Formed(3).LeftoverVolume(3, true).With(alarm("NEW")), blocked: []string{unknown},
		},
		"an unknown alarm lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(alarm("NEW")), step: start(resumed(3, 1)), blocked: []string{unknown},
		},
		"an unknown alarm stops a scale-down": {
			cluster: statetest.Formed(3).Replicas(1).With(alarm("NEW")), ensures: []steps.Step{budget(2)},
			blocked: []string{unknown, "ScalingDown: the spec asks for 1 voter, and etcd has 3. This is the next step"},
		},
		"an unknown alarm stops a restart that the spec asks for": {
			cluster: statetest.Formed(3).PDB(3).With(alarm("NEW")).Spec(func(s *v1alpha1.EtcdClusterSpec) {
				s.RestartedAt = ptr.To("now")
			}),
			blocked: []string{unknown, "RollingOut: "},
		},
		"an unknown alarm lets a lost member be replaced": {
			cluster: statetest.Formed(3).PDB(3).Wipe(1).With(alarm("NEW")),
			step:    retire(statetest.Formed(3), 1), blocked: []string{unknown, "ReplacingMember: demo-1", "StartingMember: demo-1 refuses to start because its volume was wiped"},
		},
		"an unknown alarm lets a member be added in the place of a lost one": {
			cluster: statetest.Formed(2).Replicas(3).With(alarm("NEW")),
			step:    addLearner(2), blocked: []string{unknown},
		},
		"CORRUPT lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(alarm("CORRUPT")), step: start(resumed(3, 1)), blocked: []string{corrupt},
		},
	}.run(t)
}

func TestAuthentication_OperatorLockedOut(t *testing.T) {
	const out = "AuthRequired: etcd's authentication locks the operator out, so it cannot repair the cluster"
	const inNow = out + ". "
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
			cluster: statetest.Formed(3).With(denied), blocked: []string{inNow + "Run etcdctl auth disable --user=root:PASSWORD"},
		},
		"stops what would fail in the middle": {
			cluster: statetest.Formed(3).Replicas(5).With(denied),
			blocked: []string{out, "ScalingUp: the spec asks for 5 voters, and etcd has 3. This is the next step"},
		},
		"lets a missing Pod be created": {
			cluster: statetest.Formed(3).NoPod(1).With(denied), step: start(resumed(3, 1)), blocked: []string{out},
		},
		"is reported with the user in the certificate": {
			cluster: formed(3)().From(v1alpha1.TLSSecrets).With(denied).With(named("ops")),
			blocked: []string{inNow + `To give it access, grant the role root to the user "ops"`},
		},
		"is reported when the certificate names no user": {
			cluster: formed(3)().From(v1alpha1.TLSSecrets).With(denied).With(named("")),
			blocked: []string{inNow + "Give the operator a client certificate for a user with the role root"},
		},
	}.run(t)
}
