package subcommands

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd/datadir"
)

func TestHoldLock_ReadyOnlyWithLock(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := filepath.Join(t.TempDir(), "data")
	check(os.MkdirAll(filepath.Dir(datadir.Database(dir)), 0o700))
	database, err := os.Create(datadir.Database(dir))
	check(err)
	t.Cleanup(func() { check(database.Close()) })
	lockLikeEtcd := func() error { return syscall.Flock(int(database.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) }
	probes, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	check(err)
	ready := func(timeout time.Duration) bool {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+probes.Addr().String(), nil)
		check(err)
		response, err := (&http.Client{Timeout: timeout}).Do(request)
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	}
	ctx, terminate := context.WithCancel(t.Context())
	defer terminate()
	ended := make(chan error)
	go func() { ended <- holdLock(ctx, dir, probes) }()

	if ready(200 * time.Millisecond) {
		t.Error("it is ready before the data is complete")
	}
	check(os.WriteFile(dir+".salvaged", nil, 0o600))
	if !ready(time.Minute) || !errors.Is(lockLikeEtcd(), syscall.EWOULDBLOCK) {
		t.Error("once the data is complete, it is not ready, or has no lock")
	}
	terminate()
	check(errors.Join(<-ended, lockLikeEtcd()))
}
