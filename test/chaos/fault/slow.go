package fault

import (
	"context"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/chaos/cluster"
	"github.com/quorate/quorate/test/framework"
)

// The faults that slow one member for good. The operator must name the cause, and route around the member.
var (
	DiskSlow = slowing("disk slow", v1alpha1.SlowDisk, func(s *scene, ctx context.Context) (framework.Undo, error) {
		return s.SlowDisk(ctx, s.Namespace, s.pod.Name, 8)
	})
	LinkLossy = slowing("link lossy", v1alpha1.SlowNetwork, func(s *scene, ctx context.Context) (framework.Undo, error) {
		return s.LossyLink(ctx, s.Namespace, s.pod.Name, 25)
	})
	CPUThrottled = slowing("CPU throttled", v1alpha1.SlowCPU, func(s *scene, ctx context.Context) (framework.Undo, error) {
		return s.ThrottleCPU(ctx, s.Namespace, s.pod.Name, 20)
	})
)

func slowing(name string, cause v1alpha1.SlowCause, slow func(*scene, context.Context) (framework.Undo, error)) Kind {
	return Kind{name, Member | Permanent, func(s *scene, ctx context.Context) error {
		s.record.Slow = string(cause)
		return s.undoLater(slow(s, ctx))
	}}
}

// awaitAvoidance records when the status says that the slow member is avoided for the right cause, and its Pod has been
// recreated. The judge compares that with etcd's answers.
func (s *scene) awaitAvoidance(ctx context.Context) {
	s.record.Deadline = s.length
	avoided := func(m v1alpha1.MemberStatus) bool {
		return m.Name == s.pod.Name && m.Slow != nil && ptr.Deref(m.Slow.Avoided, false) &&
			string(ptr.Deref(m.Slow.Cause, "")) == s.record.Slow
	}
	for s.record.Avoided == 0 && s.left() > 0 && cluster.Sleep(ctx, time.Second/2) {
		o := s.Objects()
		if pod := o.Pod(s.pod.Name); pod != nil && pod.UID != s.pod.UID &&
			slices.ContainsFunc(o.Cluster.Status.Members, avoided) {
			s.record.Avoided = s.Now()
		}
	}
	cluster.Sleep(ctx, steadyTime)
	s.record.Status = framework.ShortStatus(&s.Objects().Cluster)
}
