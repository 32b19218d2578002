package etcd_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd"
)

// frozen listens and never accepts, as the socket of a stopped process does.
func frozen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	return l
}

// Only a process that accepts connections and never replies is hung.
func TestReadLiveness_Hung(t *testing.T) {
	t.Parallel()
	l := frozen(t)
	if got := etcd.ReadLiveness(t.Context(), l.Addr().String(), "/livez"); !got.Hung {
		t.Errorf("a frozen process: %+v, want hung", got)
	}
	short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if got := etcd.ReadLiveness(short, l.Addr().String(), "/livez"); got.Hung {
		t.Error("the operator's own deadline is blamed on the member")
	}
	_ = l.Close()
	if got := etcd.ReadLiveness(t.Context(), l.Addr().String(), "/livez"); got.Hung {
		t.Error("a refused connection counts as a hung process")
	}
}

func TestReadLiveness_Activity(t *testing.T) {
	t.Parallel()
	for sample, want := range map[string]etcd.Liveness{
		"etcd_disk_defrag_inflight 0":                    {},
		"etcd_server_has_leader 0":                       {Leaderless: true},
		"etcd_server_has_leader 1":                       {},
		"etcd_server_proposals_applied_total 0":          {Empty: true},
		"etcd_server_proposals_applied_total 7":          {},
		"etcd_disk_defrag_inflight 1":                    {Defragmenting: true},
		"etcd_server_snapshot_apply_in_progress_total 1": {Snapshot: true},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, "# TYPE %s gauge\n%s\n", sample[:len(sample)-2], sample)
		}))
		if got := etcd.ReadLiveness(t.Context(), server.Listener.Addr().String(), "/livez"); got != want {
			t.Errorf("%s: %+v, want %+v", sample, got, want)
		}
		server.Close()
	}
}
