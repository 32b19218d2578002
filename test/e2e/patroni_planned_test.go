//go:build e2e && patroni

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// patroniReload is how long Patroni keeps a replaced password. It would demote its primary after 20 s without etcd.
const patroniReload = 25 * time.Second

// Patroni signs in with a password, and may use only its prefix.
func TestPatroni_PlannedOperations(t *testing.T) {
	t.Parallel()
	slot := 4
	for ports, port := range map[string]int32{"shared": 0, "separate": 2382} {
		for name, operations := range map[string]func(*patroni){
			"rollouts": (*patroni).outlivesRolloutsAndRotations, "members": (*patroni).outlivesMemberChanges,
		} {
			own := slot
			slot++
			t.Run(name+"-"+ports, func(t *testing.T) {
				t.Parallel()
				w := newWorld(t)
				w.localOnly()
				c := w.create("demo", spec(3, gateway, httpPort(port), defragmentsEarly, version(releases.Etcd36), permits(w.namespace),
					authentication(v1alpha1.AuthenticationEnabled), withTLS(clientGrace(24*time.Hour))))
				w.createUser("patroni", c, forGateway, may(v1alpha1.AccessReadWrite, "/service/demo/"))
				c.ready()
				w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
				// Otherwise Patroni switches to the URLs in etcd's member list, which then serve only gRPC.
				operations(c.patroni(own, fmt.Sprint("use_proxies: ", port != 0)))
			})
		}
	}
}

func (p *patroni) outlivesRolloutsAndRotations() {
	p.t.Helper()
	c := p.cluster
	p.keepsItsLeader("the password is rotated", p.rotatePassword)
	p.outlivesRollouts(releases.Etcd37)
	p.keepsItsLeader("the CAs are rotated", func() {
		old, load := c.credentials(), ""
		c.edit(withTLS(caRotation("once")))
		for range 2 {
			load = c.mustLoad(load)
			p.mountSecret()
			c.acknowledge(load)
		}
		c.rotated(old)
	})
}

// rotatePassword reloads Patroni late, and returns once the old password has expired.
func (p *patroni) rotatePassword() {
	p.t.Helper()
	p.editUser("patroni", func(s *v1alpha1.EtcdUserSpec) {
		s.Password = &v1alpha1.UserPassword{Rotation: new("1"), Overlap: &metav1.Duration{Duration: 2 * patroniReload}}
	})
	p.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	time.Sleep(patroniReload)
	p.awaitOverlap("patroni", true)
	p.configure()
	p.awaitOverlap("patroni", false)
}

func (p *patroni) outlivesMemberChanges() {
	p.t.Helper()
	c := p.cluster
	p.keepsItsLeader("the leader's Pod is deleted", func() {
		pod := c.pod(c.leader())
		c.kubectl("delete", "pod", pod.Name, "--wait=false")
		c.replaced(pod)
	})
	p.keepsItsLeader("each member is evicted", func() {
		for member := range c.ids() {
			pod := c.pod(member)
			c.eventually("evicting "+member, settle, func(ctx context.Context) string {
				return errorText(c.Client.SubResource("eviction").Create(ctx, pod, &policyv1.Eviction{}))
			})
			c.replaced(pod)
		}
	})
	p.keepsItsLeader("the members are defragmented", c.fragment)
	for _, replicas := range []int{5, 3} {
		p.keepsItsLeader(fmt.Sprint("the cluster is scaled to ", replicas), func() {
			c.scale(replicas)
			c.ready()
		})
	}
	p.keepsItsLeader("the leader is replaced", func() {
		leader, before := c.leader(), c.ids()
		c.runPlugin("replace", c.key.Name, leader, "--yes")
		c.ready()
		if c.ids()[leader] == before[leader] {
			p.t.Errorf("%s was not replaced", leader)
		}
	})
}
