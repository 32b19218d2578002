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
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/framework"
	"github.com/quorate/quorate/test/verdict"
)

// patroni is two PostgreSQL servers that elect their leader through etcd.
type patroni struct {
	*cluster
	node, address, dir string
	restPort, dataPort int
	// programs is the directory of PostgreSQL's binaries.
	programs string
	// etcdOptions are added to its settings for etcd.
	etcdOptions []string
	processes   [2]*os.Process
	// last is when a row was written last, and longest the longest time between two rows.
	last    time.Time
	longest time.Duration
}

// patroni runs with its default timing on the node and ports of a slot, so each test takes another one. The options are
// added to its settings for etcd.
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
	p.etcdOptions = etcdOptions
	installed, err := filepath.Glob("/usr/lib/postgresql/*/bin")
	c.must(err)
	if len(installed) == 0 {
		c.t.Skip("PostgreSQL is not installed: make e2e-full installs it")
	}
	p.programs = installed[len(installed)-1]
	p.mountSecret()
	p.configure()
	for i := range 2 {
		p.start(i)
		p.awaitRole(i, map[int]string{0: "master", 1: "replica"}[i])
	}
	_, err = p.sql("CREATE TABLE written (at timestamptz)")
	c.must(err)
	return p
}

// mountSecret replaces the files of the Secret, as the kubelet does.
func (p *patroni) mountSecret() {
	p.t.Helper()
	files, err := os.MkdirTemp(p.dir, "secret-")
	p.must(err)
	for key, value := range p.secret("patroni-etcd").Data {
		p.must(os.WriteFile(filepath.Join(files, key), value, 0o600))
	}
	_, err = p.Run(p.ctx, "chown", "-R", "postgres:", files)
	p.must(err)
	p.must(os.Symlink(files, files+".link"))
	p.must(os.Rename(files+".link", filepath.Join(p.dir, "secret")))
}

// configure writes the settings from the Secret, and tells a running Patroni to reload them.
func (p *patroni) configure() {
	p.t.Helper()
	for i, process := range p.processes {
		path := filepath.Join(p.dir, fmt.Sprintf("%d.yaml", i))
		p.must(os.WriteFile(path, []byte(p.config(i)), 0o600))
		_, err := p.Run(p.ctx, "chown", "postgres:", p.dir, path)
		if p.must(err); process != nil {
			p.must(process.Signal(syscall.SIGHUP))
		}
	}
}

func (p *patroni) config(i int) string {
	user := p.secret("patroni-etcd").Data
	var hosts []string
	for _, url := range metadata.HTTPEndpoints(p.get()) {
		hosts = append(hosts, strings.TrimPrefix(url, "https://"))
	}
	rest, data := fmt.Sprintf("%s:%d", p.address, p.restPort+i), fmt.Sprintf("%s:%d", p.address, p.dataPort+i)
	return fmt.Sprintf(`
scope: demo
name: postgres-%[1]d
restapi: {listen: "%[2]s", connect_address: "%[2]s"}
etcd3: {hosts: [%[3]s], protocol: https, cacert: %[4]s/secret/ca.crt, cert: %[4]s/secret/tls.crt, key: %[4]s/secret/tls.key,
  username: "%[7]s", password: "%[8]s", %[9]s}
bootstrap:
  dcs: {}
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
		strings.Join(p.etcdOptions, ", "))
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
	p.processes[i] = cmd.Process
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
	// LastSeen is when etcd last answered, in Unix time.
	LastSeen int64 `json:"dcs_last_seen"`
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
	return p.Run(p.ctx, "PGCONNECT_TIMEOUT=5", p.programs+"/psql", "-h", p.address, "-p", fmt.Sprint(p.dataPort+i), "-U", "postgres", "-v",
		"ON_ERROR_STOP=1", "-qAtc", command)
}

// awaitIteration waits until both have reached etcd in a new iteration of their loop, so that no retry is pending.
func (p *patroni) awaitIteration() {
	p.t.Helper()
	since := time.Now().Unix()
	for i := range 2 {
		p.eventually(fmt.Sprintf("waiting until Patroni %d reaches etcd", i), settle, func(ctx context.Context) string {
			if s, err := p.state(ctx, i); s.LastSeen <= since {
				return fmt.Sprintf("it is %+v (%v)", s, err)
			}
			return ""
		})
	}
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
	p.awaitIteration()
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
