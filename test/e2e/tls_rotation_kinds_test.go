//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
)

// It kills the operator that all tests share, so it does not run in parallel.
func TestCARotation_ResumesAfterOperatorKill(t *testing.T) {
	c := newWorld(t).create("demo", spec(3, withTLS(clientGrace(0))))
	c.ready()
	old := c.credentials()
	l := c.load()
	stops := c.stops()

	processes := c.processes()
	c.edit(withTLS(caRotation("once")))
	c.restartedMembers(processes, 1)
	c.must(c.KillOperator(c.ctx)) // while members learn to trust the new CAs
	c.signedByAnother(old, state.ClientSide)
	c.must(c.KillOperator(c.ctx)) // while members get their new certificates
	processes = c.processes()
	c.restartedMembers(processes, 1)
	c.must(c.KillOperator(c.ctx)) // while members drop the old CAs

	c.rotated(old)
	l.continues()
	l.unnoticed()
	l.gapAtMost(tolerable)
	c.rolled(stops, 2)
	c.shutOut(old)
}

// restartedMembers waits until this many members have restarted.
func (c *cluster) restartedMembers(before map[string]string, want int) {
	c.t.Helper()
	c.eventually(fmt.Sprintf("waiting until %d members were restarted", want), settle, func(context.Context) string {
		restarted := 0
		for name, now := range c.processes() {
			if now != before[name] {
				restarted++
			}
		}
		if restarted < want {
			return fmt.Sprintf("%d were", restarted)
		}
		return ""
	})
}

// signedByAnother waits until a new CA signs for the side.
func (c *cluster) signedByAnother(old credentials, side state.Side) {
	c.t.Helper()
	c.eventually(fmt.Sprintf("waiting until a new %s CA signs", side), settle, func(context.Context) string {
		if c.signingCA(side) == old.cas[side] {
			return "it is unchanged"
		}
		return ""
	})
}

func TestCARotation_SingleMember(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("demo", spec(1, withTLS(clientGrace(0))))
	c.ready()
	ids, old := c.ids(), c.credentials()
	l := c.load()
	c.edit(withTLS(caRotation("once")))
	c.rotated(old)
	l.continues()
	l.unnoticed()
	c.sameMembers(ids)
	c.shutOut(old)
}

func TestCARotation_EphemeralMembersReplaced(t *testing.T) {
	t.Parallel()
	c := newWorld(t).create("cache", v1alpha1.EtcdClusterSpec{
		Replicas:        new(int32(3)),
		MinReadySeconds: new(int32(0)),
		Storage:         v1alpha1.StorageSpec{Ephemeral: &v1alpha1.EphemeralStorage{}},
		TLS:             &v1alpha1.TLSSpec{ClientGrace: &metav1.Duration{}},
	})
	c.ready()
	ids := c.ids()
	old := c.credentials()
	l := c.load()
	c.edit(withTLS(caRotation("once")))
	c.rotated(old)
	l.continues()
	l.unnoticed()
	l.gapAtMost(tolerable)
	for name, id := range c.ids() {
		if id == ids[name] {
			c.broken("%s is member %x as before, want a new ID: a restart would lose its data", name, id)
		}
	}
	c.shutOut(old)
}
