package localetcd

import (
	"fmt"
	"net"
	"os"
	"sync/atomic"
)

// notice is the message with which etcd tells systemd that it has started. Only then does etcd handle SIGTERM
// (server/etcdmain/etcd.go, startEtcdOrProxyV2). It can pass its readiness check sooner, and the signal would then kill
// it before it has saved the last writes in its database.
type notice struct {
	name    string
	socket  *net.UnixConn
	arrived atomic.Bool
}

// listenForNotice uses an abstract socket, which needs no writable directory. The port makes its name unique.
func listenForNotice(port int) (*notice, error) {
	name := fmt.Sprintf("@quorate-etcd-%d-%d", os.Getpid(), port)
	socket, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: name, Net: "unixgram"})
	if err != nil {
		return nil, fmt.Errorf("listen for the start of etcd: %w", err)
	}
	n := &notice{name: name, socket: socket}
	go func() {
		_, err := socket.Read(make([]byte, 64)) // etcd sends only one message
		n.arrived.Store(err == nil)
	}()
	return n, nil
}

// variable is the entry for etcd's environment.
func (n *notice) variable() string { return "NOTIFY_SOCKET=" + n.name }

func (n *notice) received() bool { return n.arrived.Load() }

func (n *notice) close() {
	_ = n.socket.Close()  // it is only read
	_ = os.Remove(n.name) // a file, unless the system is Linux
}
