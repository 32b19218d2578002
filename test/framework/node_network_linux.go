package framework

import (
	"context"
	"fmt"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// dialIn connects to an IP address from a network namespace. A socket stays in the namespace of the thread that
// created it, and a Dialer with a single address creates it on the calling goroutine.
func dialIn(ctx context.Context, namespace, protocol, address string) (conn net.Conn, err error) {
	there, err := os.Open(namespace)
	if err != nil {
		return nil, err
	}
	defer func() { _ = there.Close() }()
	runtime.LockOSThread()
	here, err := os.Open("/proc/thread-self/ns/net")
	if err == nil {
		defer func() { _ = here.Close() }()
		err = unix.Setns(int(there.Fd()), unix.CLONE_NEWNET)
	}
	if err != nil {
		runtime.UnlockOSThread()
		return nil, fmt.Errorf("enter the network namespace %s: %w", namespace, err)
	}
	conn, err = new(net.Dialer).DialContext(ctx, protocol, address)
	// A thread that cannot return stays locked, so that it exits with its goroutine and runs no other.
	if unix.Setns(int(here.Fd()), unix.CLONE_NEWNET) == nil {
		runtime.UnlockOSThread()
	}
	return conn, err
}
