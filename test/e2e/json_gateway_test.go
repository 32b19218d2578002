//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
)

// gateway enables the JSON gateway.
func gateway(s *v1alpha1.EtcdClusterSpec) {
	s.Etcd = &v1alpha1.EtcdOptions{ExtraArgs: []v1alpha1.ExtraArg{{Name: "enable-grpc-gateway", Value: "true"}}}
}

// This test runs Debian's Patroni, PostgreSQL and OpenStack's etcd client. Patroni demotes a PostgreSQL leader that
// cannot renew its key in etcd, and the next leader starts a new timeline.
func TestPatroni_KeepsLeader(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	c := w.create("demo", spec(3, gateway, version(releases.Etcd36), permits(w.namespace)))
	w.createUser("patroni", c)
	c.ready()
	w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	p := c.patroni(0)
	p.openStack()
	p.outlivesChanges(releases.Etcd37)
	p.openStack()
}

// Before 4.1.1, Patroni cannot sign in to etcd 3.6. It also never signs in when etcd rejects a lease keepalive, so it
// gives up its leader whenever it lacks a valid token: after authentication is enabled, and after a member restarts
// (patroni/patroni#3525, #3580). Debian 12's is older: make e2e WHAT=patroni runs the whole test.
func TestPatroni_KeepsLeaderWithPassword(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	installed, _ := w.Run(w.ctx, "patroni", "--version") // c.patroni handles a missing Patroni
	_, installed, _ = strings.Cut(strings.TrimSpace(installed), " ")
	old, release := releases.Older(installed, "4.1.1"), releases.Etcd36
	if old {
		release = releases.Etcd35
	}
	c := w.create("demo", spec(3, gateway, version(release), permits(w.namespace)))
	w.createUser("patroni", c, forGateway)
	c.ready()
	w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	c.edit(authentication(v1alpha1.AuthenticationEnabled))
	c.reports("the JSON gateway would reject")
	enable := func() {
		c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.Access.GatewayClientsHavePasswords = new(true) })
		c.ready()
	}
	if old {
		enable()
	}
	p := c.patroni(1)
	if !old {
		p.openStack() // it has no password, so it shows that authentication is still off
		p.keepsItsLeader("authentication is enabled", enable)
	}
	p.keepsItsLeader("Patroni is limited to its prefix", func() {
		w.editUser("patroni", may(v1alpha1.AccessReadWrite, "/service/demo/"))
		w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	})
	if old {
		t.Logf("skipped, because Patroni %s is too old: enabling authentication while it runs, and member restarts", installed)
		return
	}
	p.outlivesChanges(releases.Etcd37)
}

func (p *patroni) outlivesChanges(upgrade string) {
	p.t.Helper()
	c := p.cluster
	p.outlivesRollouts(upgrade)
	p.keepsItsLeader("a member's volume is lost", func() {
		victim := c.follower()
		before := c.ids()
		c.loseVolumes(victim)
		c.onlyReplaced(before, victim)
		c.ready()
	})
}

func (p *patroni) outlivesRollouts(upgrade string) {
	p.t.Helper()
	c := p.cluster
	p.keepsItsLeader("the members restart", func() {
		c.edit(func(s *v1alpha1.EtcdClusterSpec) { s.RestartedAt = new("now") })
		c.condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRollingOut)
		c.ready()
	})
	p.keepsItsLeader("etcd is upgraded to "+upgrade, func() {
		c.edit(version(upgrade))
		c.ready()
	})
}

// openStack writes, reads and locks with etcd3gw, which OpenStack uses.
func (p *patroni) openStack() {
	p.t.Helper()
	const script = `
import os, sys, uuid
for wins in ('REQUESTS_CA_BUNDLE', 'CURL_CA_BUNDLE'):  # over ca_cert
    os.environ.pop(wins, None)
from etcd3gw.client import Etcd3Client
host, dir = sys.argv[1:]
c = Etcd3Client(host=host, protocol='https', ca_cert=dir+'/ca.crt', cert_cert=dir+'/tls.crt', cert_key=dir+'/tls.key',
                api_path='/v3/', timeout=10)
key, value = '/openstack/' + str(uuid.uuid4()), 'hello'
assert c.put(key, value)
assert c.get(key) == [b'hello'], c.get(key)
lock = c.lock(id=str(uuid.uuid4()), ttl=30)
assert lock.acquire() and lock.is_acquired() and lock.release()
assert c.delete(key) and c.get(key) == []
print('ok')
`
	host := fmt.Sprintf("%s-client.%s.svc", p.key.Name, p.namespace)
	out, err := p.NodeExec(p.ctx, p.node, "/usr/bin/python3", "-c", script, host, p.dir+"/secret")
	if err != nil || strings.TrimSpace(out) != "ok" {
		p.t.Errorf("OpenStack's client says %q: %v", out, err)
	}
}
