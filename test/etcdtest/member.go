package etcdtest

import (
	"path/filepath"
	"slices"
	"strings"
)

// Member is an etcd server that can be killed and started again. Changes to its fields apply at the next start.
// It needs no testing.T, so benchmark programs can use it too.
type Member struct {
	// Process is from the latest start, and nil before the first.
	*Process
	// Programs is the directory with the etcd binary.
	Programs           string
	Name, Dir          string
	ClientURL, PeerURL string
	// Flags are passed at every start.
	Flags []string
}

// Start kills the member if it is running, and starts it with these additional flags. It does not wait until the
// member serves. Of two values for one flag, etcd takes the later.
func (m *Member) Start(flags ...string) (err error) {
	m.Kill()
	m.Process, err = StartProcess(filepath.Join(m.Programs, "etcd"), nil, slices.Concat([]string{
		"--name=" + m.Name, "--data-dir=" + m.Dir,
		"--listen-client-urls=" + m.ClientURL, "--advertise-client-urls=" + m.ClientURL,
		"--listen-peer-urls=" + m.PeerURL, "--initial-advertise-peer-urls=" + m.PeerURL,
	}, m.Flags, flags)...)
	return err
}

// Address returns the host and port for clients.
func (m *Member) Address() string { return withoutScheme(m.ClientURL) }

// PeerAddress returns the host and port for peers.
func (m *Member) PeerAddress() string { return withoutScheme(m.PeerURL) }

func withoutScheme(url string) string {
	_, address, _ := strings.Cut(url, "://")
	return address
}

// InitialCluster returns the --initial-cluster flag that lists these members.
func InitialCluster(members ...*Member) string {
	var list []string
	for _, m := range members {
		list = append(list, m.Name+"="+m.PeerURL)
	}
	return "--initial-cluster=" + strings.Join(list, ",")
}
