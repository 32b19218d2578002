//go:build !linux

package framework

import (
	"context"
	"net"
)

func dialIn(context.Context, string, string, string) (net.Conn, error) {
	return nil, ErrLocalOnly
}
