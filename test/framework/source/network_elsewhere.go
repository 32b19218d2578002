//go:build !linux

package source

import (
	"context"
	"net"

	"github.com/quorate/quorate/test/framework"
)

func dialIn(context.Context, string, string, string) (net.Conn, error) {
	return nil, framework.ErrLocalOnly
}
