package status

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
)

// conditions are "Status Reason: part of the message" of Ready, Available, Progressing and Degraded.
type conditions [4]string

var conditionTypes = conditions{
	v1alpha1.ConditionReady, v1alpha1.ConditionAvailable, v1alpha1.ConditionProgressing, v1alpha1.ConditionDegraded,
}

// replacementAsked requests the replacement of a member that no longer exists.
func replacementAsked(c *state.Cluster) {
	c.Object.Annotations = map[string]string{v1alpha1.AnnotationReplaceMember: "8e9e05c52164694d"}
}

func TestConditions(t *testing.T) {
	const (
		asSpecified = "False AsSpecified: healthy"
		quorate     = "True Quorate: the cluster has quorum"
		fine        = "False AllMembersHealthy: all voting members are healthy"
		notYet      = "False Bootstrapping: the members are starting for the first time"
	)
	paused := func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }
	hibernated := func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }
	closed := func(s *v1alpha1.EtcdClusterSpec) { s.NetworkPolicy = &v1alpha1.NetworkPolicySpec{} }
	wasAsleep := func(c *state.Cluster) {
		c.Object.Status.Conditions = []metav1.Condition{{
			Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonHibernated,
		}}
	}
	const stopped = "False Hibernated: the members are stopped"
	tests := map[string]struct {
		cluster *statetest.Builder
		outside reasons.Problems
		want    conditions
	}{
		"a cluster at rest": {statetest.Formed(3).SettledOn(releases.Etcd36), nil, conditions{
			"True AsSpecified: all 3 voters are healthy", quorate, asSpecified, fine,
		}},
		"a request that was carried out": {statetest.Formed(3).With(replacementAsked), nil, conditions{
			"True AsSpecified: all 3 voters are healthy", quorate,
			"False AsSpecified: the annotation quorate.dev/replace-member names 8e9e05c52164694d, but no member has this ID now", fine,
		}},
		"a single member reports that it tolerates no failure": {statetest.Formed(1).SettledOn(releases.Etcd36).Replicas(1), nil, conditions{
			"True AsSpecified: the only member is healthy", "True SingleMember: no failure is tolerated", asSpecified, fine,
		}},
		"a NetworkPolicy that allows no clients": {statetest.Formed(3).SettledOn(releases.Etcd36).Spec(closed), nil, conditions{
			"True AsSpecified: all 3 voters are healthy", "True Quorate: spec.networkPolicy lists no clients", asSpecified, fine,
		}},
		"a new cluster": {statetest.Fresh(), nil, conditions{
			"False Bootstrapping: this cluster is new", notYet, "True Bootstrapping: bootstrap 3 members of etcd 3.6.16",
			notYet,
		}},
		"a bootstrap that waits for its members": {statetest.Bootstrap(3).Launch(0, 1, 2), nil, conditions{
			"False Bootstrapping: the members are starting for the first time: demo-0 is not running", notYet,
			"True Bootstrapping: is not running: ContainerCreating (demo-1, demo-2 too)", notYet,
		}},
		"one member down": {statetest.Formed(3).Crash(1), nil, conditions{
			"False StartingMember: demo-1 is not running: CrashLoopBackOff", quorate,
			"True StartingMember: demo-1 is not running", "True MemberUnhealthy: demo-1 is not running",
		}},
		"one member that the operator cannot reach": {statetest.Formed(3).Unreachable(1), nil, conditions{
			"False StartingMember: demo-1 is unreachable", quorate, "True StartingMember: demo-1",
			"True MemberUnhealthy: demo-1",
		}},
		"members that the operator cannot reach may still be serving": {statetest.Formed(3).Unreachable(0, 1, 2).Unlisted(),
			nil,
			conditions{
				"False ObservationFailed: may be serving", "Unknown ObservationFailed: the operator cannot reach them: demo-0",
				"True ObservationFailed: may be serving", "Unknown ObservationFailed: may be serving",
			}},
		"a crashed member is not hidden by others that the operator cannot reach": {
			statetest.Formed(3).Crash(2).Unreachable(0, 1).Unlisted(), nil, conditions{
				"False ObservationFailed: may be serving", "Unknown ObservationFailed: may be serving",
				"True ObservationFailed: may be serving", "True MemberUnhealthy: demo-0",
			}},
		"a lost quorum": {statetest.Formed(3).Crash(1, 2).Unlisted(), nil, conditions{
			"False QuorumLost: the cluster has no quorum", "False QuorumLost: quorum is lost, so clients cannot write: demo-1 is not running",
			"True QuorumLost: the cluster has no quorum", "True QuorumLost: the cluster has no quorum",
		}},
		"losing two of three ephemeral Pods is quorum loss, not an unreachable single member": {
			statetest.Ephemeral(3).NoPod(1, 2).Unlisted().Unreachable(0), nil, conditions{
				"False QuorumLost: the cluster has no quorum", "False QuorumLost: quorum is lost, so clients", "True QuorumLost: ", "True QuorumLost: ",
			}},
		"a scale-up with a step to do": {statetest.Formed(3).Replicas(5), nil, conditions{
			"False ScalingUp: the spec asks for 5 voters, and etcd has 3", quorate,
			"True ScalingUp: add demo-3 as a learner: the spec asks for 5 voters", fine,
		}},
		"a scale-up after a failure claims no lost member": {
			statetest.Formed(3).Replicas(5).With(func(c *state.Cluster) {
				c.Object.Status.Conditions = []metav1.Condition{
					{Type: v1alpha1.ConditionDegraded, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonMemberSlow},
				}
			}), nil, conditions{"False ScalingUp", quorate, "True ScalingUp", "True: 3 of 5 voters after a failure"},
		},
		"a scale-down that waits": {statetest.Formed(3).Replicas(1), nil, conditions{
			"False ScalingDown: demo-2 will be removed because the spec asks for 1 voter, and etcd has 3. This continues once",
			quorate,
			"True ScalingDown: Kubernetes has observed minAvailable 3", fine,
		}},
		"an alarm": {
			statetest.Formed(3).With(func(c *state.Cluster) {
				c.Etcd.Alarms = []state.Alarm{{Type: "NOSPACE",
					Member: "demo-1"}}
			}),
			nil, conditions{
				"False Alarm: demo-1 has reached its quota", quorate, "True Alarm: demo-1",
				"True Alarm: demo-1 has reached its quota",
			}},
		"a lost volume": {statetest.Formed(3).NoPod(1).NoVolume(1), nil, conditions{
			"False ReplacingMember: demo-1 is being replaced: its PVC was deleted", quorate, "True ReplacingMember: demo-1",
			"True ReplacingMember: demo-1 is being replaced",
		}},
		"a lost volume that needs the user's decision": {statetest.Formed(3).NoPod(1).NoVolume(1).Spec(manual), nil,
			conditions{"False MemberLost: demo-1 is lost: its PVC was deleted", quorate, "True MemberLost: demo-1",
				"True MemberLost: demo-1 is lost"}},
		"a wiped volume": {statetest.Formed(3).Wipe(1).Spec(manual), nil, conditions{
			"False VolumeWiped: demo-1 is lost", quorate, "True VolumeWiped: demo-1",
			"True VolumeWiped: demo-1 is lost: its data was wiped",
		}},
		"a paused cluster is still reported on": {statetest.Formed(3).Spec(paused).Crash(1), nil, conditions{
			"False Paused: spec.paused is set", quorate, "False Paused: the operator changes nothing until it is removed",
			"True MemberUnhealthy: demo-1",
		}},
		"a hibernating cluster that still has quorum": {
			statetest.Formed(3).Spec(hibernated).NoPod(2), nil, conditions{
				"False Hibernating: spec.hibernated is set", quorate, "True Hibernating: delete Pod demo-1", "False Quorate",
			}},
		"a cluster whose last member is stopped": {
			statetest.Formed(3).Spec(hibernated).NoPod(1, 2).Unlisted(), nil, conditions{
				"False Hibernating: spec.hibernated is set", stopped, "True Hibernating: delete Pod demo-0", stopped,
			}},
		"a hibernated cluster is as specified, but not available": {
			statetest.Formed(3).Spec(hibernated).NoPod(0, 1, 2).Unlisted(), nil, conditions{
				"True Hibernated: no members are running", stopped, "False Hibernated: Remove spec.hibernated to wake", stopped,
			}},
		"a hibernated cluster that is paused": {
			statetest.Formed(3).Spec(hibernated).Spec(paused).NoPod(0, 1, 2).Unlisted(), nil, conditions{
				"True Paused: spec.paused is set", stopped, "False Paused", stopped,
			}},
		"quorum lost while hibernation is paused": {
			statetest.Formed(3).Spec(hibernated).Spec(paused).Crash(0, 1, 2).Unlisted(), nil, conditions{
				"False Paused: spec.paused is set", "False QuorumLost", "False Paused", "True MemberUnhealthy",
			}},
		"a cluster that wakes": {
			statetest.Formed(3).Launch(0, 1, 2).Unlisted().With(wasAsleep), nil, conditions{
				"False Waking: the cluster has no quorum", "False Waking: the members are starting with their data: demo-0 is not running",
				"True Waking: the cluster has no quorum", "False Waking",
			}},
		"a cluster that wakes, and a member crashes": {
			statetest.Formed(3).Launch(0, 1).Crash(2).Unlisted().With(wasAsleep), nil, conditions{
				"False QuorumLost", "False QuorumLost", "True QuorumLost", "True QuorumLost",
			}},
		"a cluster that wakes, but does not within minutes": {
			statetest.Formed(3).Launch(0, 1, 2).Unlisted().With(wasAsleep).
				With(func(c *state.Cluster) { c.Now = c.Now.Add(6 * time.Minute) }), nil, conditions{
				"False QuorumLost", "False QuorumLost", "True QuorumLost", "True QuorumLost",
			}},
		"a member that stops for a rollout is not a problem": {
			statetest.Formed(3).Terminate(1), nil, conditions{
				"False StartingMember: demo-1 is stopping", quorate, "True StartingMember: demo-1 is stopping",
				"False AllMembersHealthy: within the time allowed for a restart: demo-1 is stopping",
			}},
		"a new member that is ready before its start is recorded is not a problem": {
			statetest.Formed(3).Member(1, func(m *state.Member) { m.Pod.Sealed, m.Pod.RunningFor = false, time.Second }),
			nil, conditions{"False StartingMember", quorate, "True StartingMember", "False AllMembersHealthy: demo-1 has just started"}},
		"a member whose Pod is being recreated is not a problem": {
			statetest.Formed(3).NoPod(1), nil, conditions{
				"False StartingMember: it restarts with the data on its volume", quorate, "True StartingMember: start demo-1: it restarts",
				"False AllMembersHealthy: demo-1 has no Pod",
			}},
		"a restart that takes too long is a problem": {
			statetest.Formed(3).Terminate(1).Member(1, func(m *state.Member) {
				m.Pod.NotReadySince = statetest.Now.Add(-3 * time.Minute)
			}), nil, conditions{
				"False StartingMember: demo-1 is stopping", quorate, "True StartingMember", "True MemberUnhealthy: demo-1 is stopping",
			}},
		"a step that failed": {
			statetest.Formed(3), reasons.Problems{reasons.Wait(v1alpha1.ReasonActionFailed, "create Pod: forbidden")},
			conditions{"False ActionFailed: create Pod: forbidden", quorate, "True ActionFailed: create Pod: forbidden", fine},
		},
		"failures are listed before waits": {
			statetest.Formed(3).Crash(1), reasons.Problems{reasons.Wait(v1alpha1.ReasonActionFailed, "forbidden")},
			conditions{
				"False ActionFailed: forbidden", quorate, "True ActionFailed: forbidden. demo-1 is not running",
				"True MemberUnhealthy: demo-1",
			},
		},
		"quorum is unknown if listing members works but reading fails": {
			statetest.Formed(3).NotServing(), nil, conditions{
				"False ObservationFailed: ", "Unknown ObservationFailed: etcd does not respond: context deadline exceeded",
				"True ObservationFailed: ", "Unknown ObservationFailed: ",
			}},
		"an ephemeral member that is being replaced": {statetest.Ephemeral(3).NoPod(1), nil, conditions{
			"False ReplacingMember: demo-1 is being replaced: its Pod was deleted", quorate, "True ReplacingMember: demo-1",
			"True ReplacingMember: demo-1 is being replaced: its Pod was deleted",
		}},
		"a bootstrapped member that starts late does not degrade the cluster": {
			statetest.Formed(3).Crash(2).Member(2,
				func(m *state.Member) { m.Volume.Started, m.Started, m.Pod.Sealed = false, false, false }),
			nil, conditions{"False StartingMember: demo-2", quorate, "True StartingMember: demo-2", "False"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			c := test.cluster.Build()
			s := Of(c, plan.Next(c), test.outside).Status
			for i, kind := range conditionTypes {
				cond := meta.FindStatusCondition(s.Conditions, kind)
				head, message, _ := strings.Cut(test.want[i], ": ")
				if got := string(cond.Status) + " " + cond.Reason; !strings.HasPrefix(got, head) || !strings.Contains(cond.Message,
					message) {
					t.Errorf("%s is %s: %s\nwant %s", kind, got, cond.Message, test.want[i])
				}
				if cond.ObservedGeneration != c.Object.Generation {
					t.Errorf("%s has observedGeneration %d, want %d", kind, cond.ObservedGeneration, c.Object.Generation)
				}
			}
		})
	}
}

// settled returns the status after one reconcile, starting from an empty status.
func settled(b *statetest.Builder) (*state.Cluster, v1alpha1.EtcdClusterStatus) {
	c := b.Build()
	return c, Of(c, plan.Next(c), nil).Status
}

func TestStatusHoldsNothingVolatile(t *testing.T) {
	builders := map[string]func() *statetest.Builder{
		"at rest":      func() *statetest.Builder { return statetest.Formed(3) },
		"bootstrap":    func() *statetest.Builder { return statetest.Bootstrap(3).Launch(0, 1, 2) },
		"one down":     func() *statetest.Builder { return statetest.Formed(3).Crash(1) },
		"unreachable":  func() *statetest.Builder { return statetest.Formed(3).Unreachable(1) },
		"learner":      func() *statetest.Builder { return statetest.Formed(3).Replicas(5).Learner(3).Launch(3).Run(3) },
		"quorum lost":  func() *statetest.Builder { return statetest.Formed(3).Crash(1, 2).Unlisted() },
		"scaling down": func() *statetest.Builder { return statetest.Formed(5).Replicas(3) },
		"hibernated": func() *statetest.Builder {
			asleep := func(s *v1alpha1.EtcdClusterSpec) { s.Hibernated = new(true) }
			return statetest.Formed(3).Spec(asleep).NoPod(0, 1, 2).Unlisted()
		},
	}
	later := func(c *state.Cluster) {
		c.Now = c.Now.Add(time.Hour)
		for i := range c.Members {
			m := &c.Members[i]
			if p := &m.Probe; p.Answered {
				p.Term, p.Committed, p.Applied, p.DBSize, p.DBSizeInUse = p.Term+1, p.Committed+900, p.Applied+850, p.DBSize*2,
					p.DBSizeInUse*2
			}
			if p := m.Pod; p != nil {
				p.ResourceVersion, p.RunningFor = "99", p.RunningFor+time.Hour
				if p.Restarts > 0 {
					p.Restarts, p.ContainerID = p.Restarts+5, "containerd://another"
					p.LastExit = &state.Exit{Code: p.LastExit.Code, At: c.Now}
				}
			}
			if m.Volume != nil {
				m.Volume.ResourceVersion = "99"
			}
		}
	}
	for name, b := range builders {
		t.Run(name, func(t *testing.T) {
			_, early := settled(b())
			known := func(s v1alpha1.EtcdClusterStatus) *statetest.Builder {
				return b().With(func(c *state.Cluster) { c.Object.Status = s }).With(later)
			}
			_, before := settled(known(early)) // by now ActionRequired is decided
			_, after := settled(known(before).With(later))
			if !equality.Semantic.DeepEqual(before, after) {
				t.Errorf("the status changed although only volatile values did (-before +after):\n%s", cmp.Diff(before, after))
			}
		})
	}
}

func TestStatusOfMembership(t *testing.T) {
	url := func(slots ...string) []string {
		for i, s := range slots {
			slots[i] = "http://demo-" + s + ".default.svc:2379"
		}
		return slots
	}
	tests := map[string]struct {
		cluster         *statetest.Builder
		replicas, ready int32
		quorum          string
		tolerance       int32
		leader          string
		endpoints       []string
	}{
		"before anything exists": {statetest.Fresh(), 0, 0, "0/0", 0, "", nil},
		"in bootstrap there is no endpoint": {statetest.Bootstrap(3).Launch(0, 1, 2).Run(0, 1, 2).Serving(), 3, 0,
			"0/3", 0, "demo-0", nil},
		"at rest": {statetest.Formed(3).SettledOn(releases.Etcd36), 3, 3, "3/3", 1, "demo-0", url("0", "1", "2")},
		"a member down keeps its endpoint": {statetest.Formed(3).Crash(1), 3, 2, "2/3", 0, "demo-0",
			url("0", "1", "2")},
		"a learner has no endpoint and is not a replica": {statetest.Formed(3).Replicas(5).Learner(3), 3, 3, "3/3", 1, "demo-0",
			url("0", "1", "2")},
		"an unmanaged voter counts for the quorum": {statetest.Formed(3).With(unmanaged), 3, 3, "3/4", 0, "demo-0",
			url("0", "1", "2")},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			_, s := settled(test.cluster)
			if *s.Replicas != test.replicas || *s.ReadyReplicas != test.ready || s.Quorum.Summary != test.quorum ||
				*s.Quorum.FailureTolerance != test.tolerance || ptr.Deref(s.Leader, "") != test.leader {
				t.Errorf("replicas %d, ready %d, quorum %s, tolerance %d, leader %q; want %+v",
					*s.Replicas, *s.ReadyReplicas, s.Quorum.Summary, *s.Quorum.FailureTolerance, ptr.Deref(s.Leader, ""), test)
			}
			if diff := cmp.Diff(test.endpoints, s.Endpoints); diff != "" {
				t.Errorf("endpoints (-want +got):\n%s", diff)
			}
		})
	}
}

func unmanaged(c *state.Cluster) {
	c.Etcd.Unmanaged = []state.UnmanagedMember{{ID: 0xbeef, PeerURLs: []string{"http://10.0.0.9:2380"}}}
}

// The last known membership is kept: kube-apiserver's list of endpoints depends on it.
func TestStatus_KeepsMembershipWhileListFails(t *testing.T) {
	_, known := settled(statetest.Formed(3))
	for name, b := range map[string]*statetest.Builder{
		"volumes are left":     statetest.Formed(3).Crash(1).NoPod(2).NoVolume(2).Unlisted(),
		"ephemeral Pods gone":  statetest.Ephemeral(3).NoPod(1, 2).Unlisted(),
		"nothing is left":      statetest.Ephemeral(3).NoPod(0, 1, 2).Unlisted(),
		"the latch is missing": statetest.Formed(3).LatchLost(),
	} {
		t.Run(name, func(t *testing.T) {
			_, now := settled(b.With(func(c *state.Cluster) { c.Object.Status = known }))
			if diff := cmp.Diff(known.Endpoints, now.Endpoints); diff != "" {
				t.Errorf("endpoints (-known +now):\n%s", diff)
			}
			if *now.Replicas != 3 || *now.Quorum.Voters != 3 || *now.Quorum.Required != 2 {
				t.Errorf("replicas %d, voters %d, required %d; 3, 3 and 2 were known last",
					*now.Replicas, *now.Quorum.Voters, *now.Quorum.Required)
			}
		})
	}
}

func TestStatus_TransitionTimeChangesOnlyWithStatus(t *testing.T) {
	_, before := settled(statetest.Formed(3))
	for i := range before.Conditions {
		before.Conditions[i].LastTransitionTime = metav1.NewTime(statetest.Now)
	}
	_, after := settled(statetest.Formed(3).Crash(1).With(func(c *state.Cluster) { c.Object.Status = *before.DeepCopy() }))
	for _, cond := range after.Conditions {
		was := meta.FindStatusCondition(before.Conditions, cond.Type)
		if moved := !cond.LastTransitionTime.Equal(&was.LastTransitionTime); moved != (cond.Status != was.Status) {
			t.Errorf("%s went from %s to %s, and its transition time moved: %t", cond.Type, was.Status, cond.Status, moved)
		}
	}
}

func manual(s *v1alpha1.EtcdClusterSpec) {
	s.Repair = &v1alpha1.RepairSpec{Mode: new(v1alpha1.RepairManual)}
}

// Each attempt fails with another port, and at another time.
func TestStatus_RepeatedFailureHasStableMessage(t *testing.T) {
	reported := func(port, at string) string {
		c := statetest.Formed(3).Build()
		s := Of(c, plan.Next(c), reasons.Problems{reasons.Wait(v1alpha1.ReasonActionFailed, "remove "+
			"member 1 at 192.0.2.2:2379: read tcp 192.0.2.1:"+port+"->192.0.2.2:2379: reset; x509: certificate has expired or is "+
			"not yet valid: current time "+at+" is after 2026-11-21T12:00:00Z")}).Status
		return meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady).Message
	}
	first := reported("43210", "2026-11-21T12:00:01Z")
	if again := reported("43222", "2026-11-21T12:00:07Z"); first != again {
		t.Errorf("the message changed from\n%s\nto\n%s", first, again)
	}
	if want := "at 192.0.2.2:2379: read tcp 192.0.2.1->192.0.2.2:2379: reset"; !strings.Contains(first, want) {
		t.Errorf("the message lacks %q: %s", want, first)
	}
}

func TestStatus_PausedClusterAdvisesResume(t *testing.T) {
	t.Parallel()
	paused := func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }
	_, status := settled(statetest.Formed(3).NoPod(1, 2).Unlisted().Spec(paused))
	if len(status.Waits) != 1 || !ptr.Deref(status.Waits[0].ActionRequired, false) ||
		!strings.Contains(ptr.Deref(status.Waits[0].Action, ""), "kubectl quorate resume demo") {
		t.Errorf("the status waits for %+v", status.Waits)
	}
}
