//go:build integration

package takeover_test

import (
	"io"
	"net"
	"testing"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/etcd/source"
	"github.com/quorate/quorate/test/etcdtest"
)

// A member whose names do not resolve got the URL of the Service as its own, if that happened to choose it once. The
// operator would then have watched another member to find out whether this one has stopped.
func TestOwnURLs_NotAServiceOfSeveralMembers(t *testing.T) {
	t.Parallel()
	s := newSource(t, "3.6", 3, nil)
	answer := s.ask()
	for _, m := range answer.Members {
		if m.Name == "old-0" {
			answer.Members = []etcd.Member{{ID: m.ID, Name: m.Name}}
		}
	}
	shared, single := service(t, s.members), service(t, s.members[:1])
	for endpoint, want := range map[string]string{shared: "", single: single} {
		got := source.OwnURLs(patiently(t), source.Access{URLs: []string{endpoint}}, answer)
		if len(got) != 1 || got[0] != want {
			t.Errorf("with the endpoint %s, the member's own URL is %q, want %q", endpoint, got, want)
		}
	}
}

// service returns a URL that leads each connection to the next member.
func service(t *testing.T, members []*etcdtest.Member) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for i := 0; ; i++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := new(net.Dialer).DialContext(t.Context(), "tcp", members[i%len(members)].Address())
			if err != nil {
				_ = client.Close()
				continue
			}
			go forward(client, server)
			go forward(server, client)
		}
	}()
	return "http://" + listener.Addr().String()
}

func forward(from, to net.Conn) {
	_, _ = io.Copy(to, from)
	_ = to.Close()
}
