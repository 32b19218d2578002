//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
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
	c := w.create("demo", spec(3, gateway, version("3.6.17"), permits(w.namespace)))
	w.createUser("patroni", c)
	c.ready()
	w.userIs("patroni", metav1.ConditionTrue, v1alpha1.ReasonAccessGiven)
	p := c.patroni(0)
	p.openStack()
	p.outlivesChanges("3.7.4")
	p.openStack()
}

// Before 4.1.1, Patroni cannot sign in to etcd 3.6. It also never signs in when etcd rejects a lease keepalive, so it
// gives up its leader whenever it lacks a valid token: after authentication is enabled, and after a member restarts
// (patroni/patroni#3525, #3580). Debian's is older: put a newer one first in PATH for the whole test.
func TestPatroni_KeepsLeaderWithPassword(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.localOnly()
	installed, _ := w.Run(w.ctx, "patroni", "--version") // c.patroni handles a missing Patroni
	_, installed, _ = strings.Cut(strings.TrimSpace(installed), " ")
	old, release := state.Older(installed, "4.1.1"), "3.6.17"
	if old {
		release = "3.5.36"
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
	p.outlivesChanges("3.7.4")
}

func (p *patroni) outlivesChanges(upgrade string) {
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
	p.keepsItsLeader("a member is replaced", func() {
		victim := c.follower()
		before := c.ids()
		c.loseVolumes(victim)
		c.onlyReplaced(before, victim)
		c.ready()
	})
}

// patroni is two PostgreSQL servers that elect their leader through etcd.
type patroni struct {
	*cluster
	node, address, dir string
	restPort, dataPort int
	// programs is the directory of PostgreSQL's binaries.
	programs string
	// last is when a row was written last, and longest the longest time between two rows.
	last    time.Time
	longest time.Duration
}

// patroni runs on the node and ports of a slot, so each test takes another one. The options are added to its settings
// for etcd.
func (c *cluster) patroni(slot int, etcdOptions ...string) *patroni {
	c.t.Helper()
	if _, err := exec.LookPath("patroni"); err != nil {
		c.t.Skip("Patroni is not installed: make e2e-full installs it")
	}
	var nodes corev1.NodeList
	c.must(c.Client.List(c.ctx, &nodes))
	dir, err := os.MkdirTemp("", "patroni-") // the user postgres cannot access t.TempDir
	c.must(err)
	c.t.Cleanup(func() { _ = os.RemoveAll(dir) })
	node := slot % len(nodes.Items)
	p := &patroni{cluster: c, node: nodes.Items[node].Name, address: nodes.Items[node].Status.Addresses[0].Address, dir: dir}
	p.restPort, p.dataPort = 18008+2*slot, 15432+2*slot
	installed, err := filepath.Glob("/usr/lib/postgresql/*/bin")
	c.must(err)
	if len(installed) == 0 {
		c.t.Skip("PostgreSQL is not installed: make e2e-full installs it")
	}
	p.programs = installed[len(installed)-1]
	s := c.secret("patroni-etcd")
	for key, value := range s.Data {
		c.must(os.WriteFile(filepath.Join(dir, key), value, 0o600))
	}
	for i := range 2 {
		c.must(os.WriteFile(filepath.Join(dir, fmt.Sprintf("%d.yaml", i)), []byte(p.config(i, etcdOptions)), 0o600))
	}
	_, err = c.Run(c.ctx, "chown", "-R", "postgres:", dir)
	c.must(err)
	for i := range 2 {
		p.start(i)
		p.awaitRole(i, map[int]string{0: "master", 1: "replica"}[i])
	}
	_, err = p.sql("CREATE TABLE written (at timestamptz)")
	c.must(err)
	return p
}

func (p *patroni) config(i int, etcdOptions []string) string {
	user := p.secret("patroni-etcd").Data
	var hosts []string
	for _, url := range p.get().Status.Endpoints {
		hosts = append(hosts, strings.TrimPrefix(url, "https://"))
	}
	rest, data := fmt.Sprintf("%s:%d", p.address, p.restPort+i), fmt.Sprintf("%s:%d", p.address, p.dataPort+i)
	return fmt.Sprintf(`
scope: demo
name: postgres-%[1]d
restapi: {listen: "%[2]s", connect_address: "%[2]s"}
etcd3: {hosts: [%[3]s], protocol: https, cacert: %[4]s/ca.crt, cert: %[4]s/tls.crt, key: %[4]s/tls.key,
  username: "%[7]s", password: "%[8]s", %[9]s}
bootstrap:
  dcs: {ttl: 30, loop_wait: 5, retry_timeout: 10}
  initdb: [{encoding: UTF8}]
  pg_hba: [host all all all trust, host replication all all trust]
postgresql:
  listen: "%[5]s"
  connect_address: "%[5]s"
  data_dir: %[4]s/data-%[1]d
  pgpass: %[4]s/pgpass-%[1]d
  bin_dir: %[6]s
  authentication: {superuser: {username: postgres, password: a}, replication: {username: replicator, password: b}}
  parameters: {unix_socket_directories: %[4]s, shared_buffers: 16MB, fsync: "off"}
`, i, rest, strings.Join(hosts, ", "), p.dir, data, p.programs, user["username"], user["password"],
		strings.Join(etcdOptions, ", "))
}

// start starts Patroni in the network of a node, with the cluster's DNS. Patroni starts and stops PostgreSQL.
func (p *patroni) start(i int) {
	p.t.Helper()
	log, err := os.Create(filepath.Join(p.dir, fmt.Sprintf("%d.log", i)))
	p.must(err)
	argv := p.Tool("exec", p.node, "--", "setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups",
		"patroni", filepath.Join(p.dir, fmt.Sprintf("%d.yaml", i)))
	cmd := exec.Command(filepath.Join(p.Root, argv[0]), argv[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.Root, log, log
	p.must(cmd.Start())
	p.t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
		if content, err := os.ReadFile(log.Name()); err == nil && p.t.Failed() {
			verdict.Diagnose(p.t, "Patroni %d:\n%s", i, content[max(0, len(content)-6000):])
		}
	})
}

// serverState is the state of a PostgreSQL server according to Patroni.
type serverState struct {
	State    string `json:"state"`
	Role     string `json:"role"`
	Timeline int    `json:"timeline"`
}

func (p *patroni) state(ctx context.Context, i int) (s serverState, err error) {
	_, body, err := framework.PlainHTTP(ctx, "GET", fmt.Sprintf("http://%s:%d/patroni", p.address, p.restPort+i), nil)
	if err != nil {
		return s, err
	}
	return s, json.Unmarshal([]byte(strings.ReplaceAll(body, `"primary"`, `"master"`)), &s) // its name since Patroni 4
}

func (p *patroni) awaitRole(i int, role string) {
	p.t.Helper()
	p.eventually(fmt.Sprintf("waiting until PostgreSQL %d is %s", i, role), settle, func(ctx context.Context) string {
		s, err := p.state(ctx, i)
		if err != nil {
			return err.Error()
		}
		if s.State != "running" || s.Role != role {
			return fmt.Sprintf("it is %+v", s)
		}
		return ""
	})
}

func (p *patroni) sql(command string) (string, error) { return p.sqlOn(0, command) }

func (p *patroni) sqlOn(i int, command string) (string, error) {
	return p.Run(p.ctx, "PGCONNECT_TIMEOUT=5", "psql", "-h", p.address, "-p", fmt.Sprint(p.dataPort+i), "-U", "postgres", "-v",
		"ON_ERROR_STOP=1", "-qAtc", command)
}

// keepsItsLeader does something to etcd while rows are written to PostgreSQL.
func (p *patroni) keepsItsLeader(what string, do func()) {
	p.t.Helper()
	ctx, stop := context.WithCancel(p.ctx)
	done := make(chan error)
	p.last, p.longest = time.Now(), 0
	written := 0
	go func() {
		var failure error
		for ctx.Err() == nil {
			if _, err := p.sql("INSERT INTO written VALUES (now())"); err != nil && ctx.Err() == nil {
				failure = err
			} else {
				p.longest, p.last = max(p.longest, time.Since(p.last)), time.Now()
				written++
			}
			select {
			case <-ctx.Done():
			case <-time.After(200 * time.Millisecond):
			}
		}
		done <- failure
	}()
	start := time.Now()
	do()
	took := time.Since(start)
	time.Sleep(15 * time.Second) // three iterations of Patroni's loop
	stop()
	if err := <-done; err != nil {
		p.t.Errorf("%s: a row could not be written: %v", what, err)
	}
	for i, role := range []string{"master", "replica"} {
		s, err := p.state(p.ctx, i)
		if err != nil || s.Role != role || s.Timeline != 1 {
			p.t.Errorf("%s: PostgreSQL %d is %+v (%v), want %s on timeline 1", what, i, s, err, role)
		}
	}
	p.t.Logf("%s (%s): the leader stayed; %d rows, the longest time between two was %s", what, took.Round(time.Second), written,
		p.longest.Round(time.Millisecond))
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
	out, err := p.NodeExec(p.ctx, p.node, "/usr/bin/python3", "-c", script, host, p.dir)
	if err != nil || strings.TrimSpace(out) != "ok" {
		p.t.Errorf("OpenStack's client says %q: %v", out, err)
	}
}
