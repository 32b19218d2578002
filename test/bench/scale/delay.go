package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"time"
)

// apiDelay is added to each request of the operator, as by a managed control plane.
const apiDelay = 20 * time.Millisecond

// delayed returns an address that leads to the server with that delay, until the context ends.
func delayed(ctx context.Context, server string) (string, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("listen for the operator: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go func() {
		for c, err := listener.Accept(); err == nil; c, err = listener.Accept() {
			go relay(ctx, c, server)
		}
	}()
	return listener.Addr().String(), nil
}

// relay reports no errors, because the client sees them as a closed connection.
func relay(ctx context.Context, from net.Conn, server string) {
	to, err := new(net.Dialer).DialContext(ctx, "tcp", server)
	if err != nil {
		_ = from.Close()
		return
	}
	go func() { _, _ = io.Copy(from, to); _ = from.Close() }()
	line := make(delayLine, 4096)
	go func() { _, _ = io.Copy(line, from); close(line) }()
	for p := range line {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data)
	}
	_ = to.Close()
}

type packet struct {
	data []byte
	due  time.Time
}

type delayLine chan packet

func (l delayLine) Write(b []byte) (int, error) {
	l <- packet{bytes.Clone(b), time.Now().Add(apiDelay)}
	return len(b), nil
}
