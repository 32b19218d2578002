package etcdtest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"testing"
)

// The ports are below the ephemeral range, so that no outgoing connection takes one before its server does.
const (
	firstPort = 11_000
	blockSize = 100
	blocks    = 120
)

// A port stays unused while its member is down, and the tests of several packages run at once. So a process takes
// its ports from blocks that it locks until it exits, by listening on each block's first port.
var ports struct {
	sync.Mutex
	locks     []net.Listener
	next, end int
}

// Ports returns the first of n consecutive ports, which it has opened and closed again. No other test gets them.
func Ports(t *testing.T, n int) int {
	t.Helper()
	ports.Lock()
	defer ports.Unlock()
	for found := 0; ; {
		if ports.next == ports.end {
			lockBlock(t)
			found = 0
		}
		l, err := net.Listen("tcp", loopback(ports.next))
		ports.next++
		if err != nil {
			found = 0
			continue
		}
		_ = l.Close() // nothing was accepted
		if found++; found == n {
			return ports.next - n
		}
	}
}

func lockBlock(t *testing.T) {
	t.Helper()
	for _, block := range rand.Perm(blocks) {
		first := firstPort + block*blockSize
		if l, err := net.Listen("tcp", loopback(first)); err == nil {
			ports.locks, ports.next, ports.end = append(ports.locks, l), first+1, first+blockSize
			return
		}
	}
	t.Fatal("no port is free")
}

// Port returns one port; see Ports.
func Port(t *testing.T) int {
	t.Helper()
	return Ports(t, 1)
}

// UnusedAddress returns a loopback address that refuses connections, unless the test starts a server there.
func UnusedAddress(t *testing.T) string {
	t.Helper()
	return loopback(Port(t))
}

func loopback(port int) string { return fmt.Sprintf("127.0.0.1:%d", port) }
