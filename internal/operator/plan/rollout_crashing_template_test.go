package plan_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

func memoryLimit(limit string) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		l := corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)}
		s.PodTemplate = &v1alpha1.PodTemplate{
			Spec: &v1alpha1.PodSpec{Resources: &corev1.ResourceRequirements{Requests: l, Limits: l}},
		}
	}
}

// killed marks etcd as repeatedly OOM-killed.
func killed(m *state.Member) {
	m.Pod.LastExit, m.Pod.Restarts = &state.Exit{Code: 137, At: ago(time.Minute)}, 9
	m.Pod.NotReadySince, m.Pod.Resize.Room = ago(time.Hour), true
}

func TestRollout_Resize_OOMKilledEphemeralMember(t *testing.T) {
	enlarged := func(size int) *statetest.Builder {
		b := statetest.Ephemeral(size).Replicas(size).Spec(memoryLimit("2Gi"))
		for slot := range size {
			b.Template(memoryLimit("512Mi"), slot).Crash(slot).Member(slot, killed)
		}
		return b.Unlisted()
	}
	resized := func(b *statetest.Builder) steps.ResizePod {
		c := b.Build()
		return steps.ResizePod{
			Member: "demo-0", PodUID: c.Members[0].Pod.UID,
			Template: member.TemplateHash(member.Applied(c.Object, statetest.Version)),
		}
	}
	scenarios{
		"the only member is resized": {
			cluster: enlarged(1), step: resized(enlarged(1)), blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
		"not if that could evict a voter": {
			cluster: enlarged(1).Member(0, func(m *state.Member) { m.Pod.Resize.WouldEvict = "bank/other-0" }),
			blocked: []string{"QuorumLost", "Resizing of demo-0: bank/other-0", "StartingMember: demo-0"},
		},
		"a member is resized while no other serves": {
			cluster: enlarged(3), step: resized(enlarged(3)),
			blocked: []string{"QuorumLost", "StartingMember: demo-0"},
		},
	}.run(t)
}

func TestRollout_CrashingEphemeralMember_NeedsNewPod(t *testing.T) {
	// The memory limit was taken away, and no Pod can lose one in place.
	voter := statetest.Ephemeral(3).PDB(3).Template(memoryLimit("512Mi"), 0, 1, 2).Crash(2).Member(2, killed)
	learner := statetest.Ephemeral(3).Replicas(5).Learner(3).Launch(3).Run(3).Seal(3).
		Template(memoryLimit("512Mi"), 0, 1, 2, 3).Crash(3).Member(3, killed)
	refused := statetest.Ephemeral(3).PDB(3).Spec(memoryLimit("2Gi")).Template(memoryLimit("512Mi"), 2).Crash(2).
		Member(2, killed)
	refused.Member(2, func(m *state.Member) {
		m.Pod.Resize.Refused = member.TemplateHash(member.Applied(refused.Build().Object, statetest.Version))
	})
	scenarios{
		"a voter is replaced only on request, and the user is shown how": {
			cluster: voter, blocked: []string{
				"StartingMember: demo-2 | CrashLoopBackOff | kubectl -n default annotate",
				"RollingOut of demo-2: spec.podTemplate.spec.resources", "RollingOut: demo-2 | CrashLoopBackOff",
			},
		},
		"the same if Kubernetes refuses to give its Pod more memory": {
			cluster: refused, blocked: []string{
				"StartingMember: demo-2 | CrashLoopBackOff | kubectl -n default annotate",
				"Resizing of demo-1: demo-2", "RollingOut of demo-2", "RollingOut: demo-2 | CrashLoopBackOff",
			},
		},
		"a learner, which has no vote yet, is replaced at once": {
			cluster: learner, step: steps.Retire{Name: "demo-3", PodUID: podUID(3)},
			blocked: []string{"ScalingDown of demo-3", "RollingOut of demo-2: spec.podTemplate.spec.resources"},
		},
	}.run(t)
}

func TestRollout_Advice_NoReplacementDuringCorruptAlarm(t *testing.T) {
	d := plan.Next(statetest.Ephemeral(3).PDB(3).Template(memoryLimit("512Mi"), 0, 1, 2).Crash(2).Member(2, killed).
		With(func(c *state.Cluster) {
			c.Etcd.Alarms = []state.Alarm{{Type: "CORRUPT", ID: c.Members[1].ID, Member: "demo-1"}}
		}).Build())
	if reported := everythingTold(d); strings.Contains(reported, v1alpha1.AnnotationReplaceMember) {
		t.Errorf("the advice is to replace a member: %s", reported)
	}
}

func TestRollout_Digest_SingleMember(t *testing.T) {
	pinned := func(version, digest string) func(*v1alpha1.EtcdClusterSpec) {
		return func(s *v1alpha1.EtcdClusterSpec) {
			s.Version, s.Image = &version, &v1alpha1.ImageSpec{Digest: new("sha256:" + digest)}
		}
	}
	// spec.version was edited, and the digest left at that of 3.6.16, which it therefore still runs.
	stale := func(edited string) *statetest.Builder {
		return statetest.Formed(1).Replicas(1).ClusterVersion("3.6").Member(0, func(m *state.Member) {
			m.Pod.PatchedContainer, m.Pod.Version, m.Volume.Version = "containerd://former", edited, edited
			m.Pod.Applied = member.Applied(statetest.Fresh().Spec(pinned(edited, "16")).Build().Object, edited)
		})
	}
	tests := map[string]struct {
		edited string
		spec   func(*v1alpha1.EtcdClusterSpec)
		gets   string
	}{
		"when the digest follows the version":              {"3.6.17", pinned("3.6.17", "17"), "3.6.17"},
		"when the version is reverted to match the digest": {"3.6.17", version("3.6.16"), "3.6.16"},
		"when a minor that never ran is reverted":          {"3.7.3", version("3.6.16"), "3.6.16"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			d := plan.Next(stale(test.edited).Spec(test.spec).Build())
			if p, patches := d.Step.(steps.PatchPod); !patches || p.Version != test.gets {
				t.Errorf("the step is %v, want the Pod to get etcd %s; blocked: %+v", d.Step, test.gets, d.Problems.Blockers())
			}
		})
	}
}
