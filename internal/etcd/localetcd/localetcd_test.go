package localetcd_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/etcd/localetcd"
	"github.com/quorate/quorate/test/etcdtest"
)

func TestMain(m *testing.M) {
	flags := map[string]string{}
	for _, arg := range os.Args {
		name, value, _ := strings.Cut(arg, "=")
		flags[name] = value
	}
	if dir := flags["--data-dir"]; dir != "" {
		if err := slowEtcd(dir, strings.TrimPrefix(flags["--listen-metrics-urls"], "http://")); err != nil {
			panic(err)
		}
		return
	}
	m.Run()
}

// slowEtcd starts like an etcd that gets no CPU for a while just after it has become ready.
func slowEtcd(dir, metrics string) error {
	ready := &http.Server{
		Addr: metrics, ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}),
	}
	go func() { panic(ready.ListenAndServe()) }()
	time.Sleep(time.Second)
	stopped, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	systemd, err := new(net.Dialer).DialContext(stopped, "unixgram", os.Getenv("NOTIFY_SOCKET"))
	if err != nil {
		return err
	}
	_, err = io.WriteString(systemd, "READY=1")
	<-stopped.Done()
	return errors.Join(err, systemd.Close(), os.WriteFile(filepath.Join(dir, "closed"), nil, 0o600))
}

func TestServe_StopsEtcdOnlyOnceItHandlesTheSignal(t *testing.T) {
	s := localetcd.Server{Program: os.Args[0], Dir: t.TempDir(), FirstPort: etcdtest.Ports(t, 3)}
	if err := s.Serve(t.Context(), func(context.Context) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(s.Dir, "closed")); err != nil {
		t.Errorf("etcd did not close its database: %v", err)
	}
}
