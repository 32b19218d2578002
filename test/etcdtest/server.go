package etcdtest

import (
	"os/exec"
	"path/filepath"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const serverName = "m"

// Server is a cluster of one member that does not sync its writes to disk.
type Server struct {
	cluster *Cluster
	member  *Member
}

func newServer(t *testing.T, minor string) *Server {
	t.Helper()
	c := NewCluster(t, minor)
	m := c.Member(serverName)
	m.Flags = []string{InitialCluster(m), "--log-level=warn", "--unsafe-no-fsync"}
	return &Server{cluster: c, member: m}
}

// Start runs a server on a data directory, which may already exist, and waits until it serves.
func Start(t *testing.T, minor, dir string, flags ...string) *Server {
	t.Helper()
	s := newServer(t, minor)
	s.member.Dir = dir
	s.run(flags...)
	return s
}

// Restore restores a snapshot with etcdutl, which gets the args, and runs a server on the result.
func Restore(t *testing.T, minor, snapshot string, args ...string) *Server {
	t.Helper()
	s := newServer(t, minor)
	m := s.member
	out, err := exec.Command(filepath.Join(m.Programs, "etcdutl"), append([]string{
		"snapshot", "restore", snapshot, "--name=" + m.Name, InitialCluster(m),
		"--initial-advertise-peer-urls=" + m.PeerURL, "--data-dir=" + m.Dir,
	}, args...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("restore %s: %v\n%s", snapshot, err, out)
	}
	s.run()
	return s
}

func (s *Server) run(flags ...string) {
	s.cluster.t.Helper()
	s.cluster.Start(serverName, flags...)
	s.cluster.AwaitServing(serverName)
}

// Restart kills the server, starts it again with the flags, and waits until it serves.
func (s *Server) Restart(flags ...string) {
	s.cluster.t.Helper()
	s.member.Kill()
	s.run(flags...)
}

// URL is for clients.
func (s *Server) URL() string { return s.member.ClientURL }

// Client returns a new client of the server.
func (s *Server) Client() *clientv3.Client {
	s.cluster.t.Helper()
	return s.cluster.Client(serverName)
}
