// Package delay puts a server at a distance.
package delay

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"time"
)

// Proxy returns a loopback address that leads to the server, until the context ends. It adds a delay to each round
// trip, and does not limit the bandwidth.
func Proxy(ctx context.Context, server string, delay time.Duration) (string, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("listen in front of %s: %w", server, err)
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			go relay(ctx, c, server, delay)
		}
	}()
	return listener.Addr().String(), nil
}

// relay reports no errors, because the client sees them as a closed connection.
func relay(ctx context.Context, from net.Conn, server string, delay time.Duration) {
	time.Sleep(delay) // TCP's handshake
	to, err := new(net.Dialer).DialContext(ctx, "tcp", server)
	if err != nil {
		_ = from.Close()
		return
	}
	go func() { _, _ = io.Copy(from, to); _ = from.Close() }()
	line := make(delayLine, 4096)
	go func() { _, _ = io.Copy(line, from); close(line) }()
	for p := range line {
		time.Sleep(time.Until(p.sent.Add(delay)))
		_, _ = to.Write(p.data)
	}
	_ = to.Close()
}

type packet struct {
	data []byte
	sent time.Time
}

type delayLine chan packet

func (l delayLine) Write(b []byte) (int, error) {
	l <- packet{bytes.Clone(b), time.Now()}
	return len(b), nil
}
