//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// repairAfter sets how long the operator waits for a member that may come back.
func repairAfter(d time.Duration) func(*v1alpha1.EtcdClusterSpec) {
	return func(s *v1alpha1.EtcdClusterSpec) {
		s.Repair = &v1alpha1.RepairSpec{After: &metav1.Duration{Duration: d}}
	}
}

func TestRepair_TwoOfFiveReplacedOneAtATime(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(5))
	c.ready()
	ids := c.ids()
	w := c.write()
	victims := []string{"demo-1", "demo-3"}
	c.loseVolumes(victims...)
	c.onlyReplaced(ids, victims...)
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// relocatedFirst deletes the PVCs of running members, and checks that each gets a successor before it is removed.
func (c *cluster) relocatedFirst(ids map[string]uint64, victims ...string) {
	c.t.Helper()
	fewest := c.fewestVoters()
	for _, victim := range victims {
		c.must(c.Client.Delete(c.ctx, c.volumeOf(c.pod(victim))))
	}
	c.onlyReplaced(ids, victims...)
	if n := fewest(); n < 3 {
		c.broken("etcd listed %d voters meanwhile, want never fewer than 3: the new member comes first", n)
	}
}

// preferLeader makes a member the preferred leader, and waits until it leads.
func (c *cluster) preferLeader(preferred string) {
	c.t.Helper()
	c.annotate(v1alpha1.AnnotationPreferredLeader, preferred)
	c.await("waiting until "+preferred+" leads", func(obj *v1alpha1.EtcdCluster) string {
		if got := ptr.Deref(obj.Status.Leader, ""); got != preferred {
			return got + " leads"
		}
		return ""
	})
}

func TestAnnotations_ReplaceHealthyMemberAndPreferLeader(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(3))
	c.ready()
	ids := c.ids()
	w := c.write()
	preferred := c.follower()
	c.preferLeader(preferred)
	fewest := c.fewestVoters()
	c.annotate(v1alpha1.AnnotationReplaceMember, metadata.FormatID(ids[preferred]))
	c.onlyReplaced(ids, preferred)
	if n := fewest(); n < 3 {
		c.broken("etcd listed %d voters meanwhile, want never fewer than 3: the new member comes first", n)
	}
	c.await("waiting until "+preferred+" leads again", func(obj *v1alpha1.EtcdCluster) string {
		if got := ptr.Deref(obj.Status.Leader, ""); got != preferred {
			return got + " leads"
		}
		return ""
	})
	w.nothingLost()
	w.gapAtMost(tolerable)
}

// annotate sets an annotation of the EtcdCluster as a user would.
func (c *cluster) annotate(name, value string) {
	c.t.Helper()
	c.kubectl("annotate", "--overwrite", "etcdcluster", c.key.Name, name+"="+value)
}

// loseVolumes deletes the members' Pods, PVCs and PersistentVolumes before the operator can react.
func (c *cluster) loseVolumes(members ...string) {
	c.t.Helper()
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) })
	c.condition(v1alpha1.ConditionProgressing, metav1.ConditionFalse, v1alpha1.ReasonPaused)
	for _, name := range members {
		pod := c.pod(name)
		pvc := c.volumeOf(pod)
		c.must(c.Client.Delete(c.ctx, pvc))
		c.deletePod(name, 0)
		c.must(c.AwaitGone(c.ctx, pvc))
		pv := &corev1.PersistentVolume{Name: pvc.Spec.VolumeName}
		if err := c.Client.Delete(c.ctx, pv); err != nil && !apierrors.IsNotFound(err) {
			c.t.Fatal(err)
		}
	}
	c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Paused = nil })
}

// onlyReplaced waits until exactly these members are replaced and the cluster is Ready.
func (c *cluster) onlyReplaced(before map[string]uint64, members ...string) {
	c.t.Helper()
	c.eventually("waiting until the members are replaced", limit, func(ctx context.Context) string {
		list, err := c.members.Listed(ctx)
		if err != nil {
			return err.Error()
		}
		for _, m := range list.Members {
			if slices.Contains(members, m.Name) && before[m.Name] == m.ID {
				return m.Name + " has not been replaced"
			}
		}
		if len(list.Members) != len(before) {
			return fmt.Sprintf("%d members are listed, want %d", len(list.Members), len(before))
		}
		return ""
	})
	c.ready()
	now := c.ids()
	for name, id := range before {
		if got := now[name]; slices.Contains(members, name) != (got != id) || got == 0 {
			c.broken("%s is member %x, and was %x; want only %v replaced", name, got, id, members)
		}
	}
}

// fewestVoters watches how many voters etcd lists, until the returned function is called.
func (c *cluster) fewestVoters() func() int {
	end := c.membership()
	return func() int { return end().fewestVoters }
}

// membership summarizes the member list over the time in which it was watched.
type membership struct{ fewestVoters, mostMembers int }

// membership watches the members that etcd lists, until the returned function is called.
func (c *cluster) membership() func() membership {
	ctx, stop := context.WithCancel(c.ctx)
	result := make(chan membership, 1)
	go func() {
		seen := membership{fewestVoters: 1000}
		for ctx.Err() == nil {
			if list, err := c.members.Listed(ctx); err == nil {
				voters := 0
				for _, m := range list.Members {
					if !m.IsLearner {
						voters++
					}
				}
				seen.fewestVoters = min(seen.fewestVoters, voters)
				seen.mostMembers = max(seen.mostMembers, len(list.Members))
			}
			select {
			case <-ctx.Done():
			case <-time.After(250 * time.Millisecond): // a new member takes seconds to start
			}
		}
		result <- seen
	}()
	return func() membership { stop(); return <-result }
}

// nodeOf is the node on which a member runs.
func (c *cluster) nodeOf(member string) string {
	c.t.Helper()
	pod := &corev1.Pod{}
	c.must(c.Client.Get(c.ctx, client.ObjectKey{Namespace: c.namespace, Name: member}, pod))
	return pod.Spec.NodeName
}
