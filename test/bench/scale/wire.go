package main

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
)

// wire has the sockets of one Pod. While it is cut, they neither answer nor refuse.
type wire struct {
	mu      sync.Mutex
	cut     bool
	sockets []syscall.RawConn
}

func (w *wire) set(cut bool) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.cut = cut
	return w.apply()
}

func (w *wire) add(socket syscall.Conn) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sockets = append(w.sockets, raw)
	return w.apply()
}

// apply also forgets the sockets that are closed.
func (w *wire) apply() (err error) {
	w.sockets = slices.DeleteFunc(w.sockets, func(s syscall.RawConn) bool {
		return s.Control(func(fd uintptr) { err = errors.Join(err, dropPackets(int(fd), w.cut)) }) != nil
	})
	return err
}

func (w *wire) listen(address string) (net.Listener, error) {
	config := net.ListenConfig{KeepAlive: -1} // a silent Pod sends no probes
	config.SetMultipathTCP(false)             // it has no socket filters
	l, err := config.Listen(context.Background(), "tcp", address)
	if err != nil {
		return nil, err
	}
	return wiredListener{l, w}, w.add(l.(syscall.Conn))
}

type wiredListener struct {
	net.Listener
	wire *wire
}

func (l wiredListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return c, l.wire.add(c.(syscall.Conn))
}
