package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/archiver"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const endTime = 5 * time.Second

// run archives until the context is canceled, and reports its progress over HTTP.
func run(ctx context.Context, fs *commandLine) error {
	o := archiver.Options{MetricsOf: metricsOf, Log: slog.New(slog.NewTextHandler(os.Stderr, nil))}
	var to members
	to.flags(fs.FlagSet)
	metrics := fs.String("metrics", "", "URLs of the members' metrics, comma-separated")
	member := fs.String("member-endpoint", "", "client URL of any member, with "+metadata.AnyMember+" for its name. The "+
		"archiver then follows the member list, and --metrics has the same form")
	listen := fs.String("listen", ":8080", "listen address for /report")
	fs.StringVar(&o.Work, "work", os.TempDir(), "directory for data that is not uploaded yet")
	fs.Int64Var(&o.Buffer, "buffer", 1<<30, "maximum bytes to buffer while the store is unreachable")
	fs.DurationVar(&o.Interval, "interval", 10*time.Second, "how often new writes are uploaded")
	supersedesFlag(fs.FlagSet, &o.Supersedes)
	at, err := fs.parse()
	if err != nil {
		return err
	}
	storage, err := at.Open()
	if err != nil {
		return err
	}
	if *member != "" {
		to.serverName = firstMemberHost(to.endpoints)
	}
	if o.Client, err = to.connect(); err != nil {
		return err
	}
	defer func() { _ = o.Client.Close() }() // the process is exiting
	o.Metrics = strings.Split(*metrics, ",")
	if *member != "" {
		o.Metrics, o.Members = nil, &archiver.Members{Seeds: o.Client.Endpoints(), Endpoint: *member, Metrics: *metrics}
	}
	a, r, err := newArchiver(o, storage)
	if err != nil {
		return err
	}
	volume(at.Directory()).addSpaceTo(r, storage)
	served := make(chan error, 1)
	go func() { served <- serve(ctx, *listen, r) }()
	go r.refreshAlways(ctx)
	return errors.Join(a.Run(ctx), <-served)
}

func newArchiver(o archiver.Options, storage store.Store) (*archiver.Archiver, *reporter, error) {
	o.Store, o.KeyVersion = archive.CacheDescriptions(storage), driver.KeyVersion(storage)
	a, err := archiver.New(o)
	if err != nil {
		return nil, nil, err
	}
	return a, &reporter{state: a.State, survey: a.Survey, changes: a.Changes}, nil
}

func supersedesFlag(fs *flag.FlagSet, lineages *[]string) {
	fs.Func("supersedes", "lineages that this cluster supersedes, comma-separated", func(s string) error {
		*lineages = strings.Split(s, ",")
		return nil
	})
}

func serve(ctx context.Context, address string, r *reporter) error {
	mux := http.NewServeMux()
	mux.Handle("GET /report", r)
	server := http.Server{Addr: address, Handler: mux, ReadHeaderTimeout: endTime}
	go func() {
		<-ctx.Done()
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), endTime)
		defer cancel()
		_ = server.Shutdown(last) // the process is exiting
	}()
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve /report: %w", err)
	}
	return nil
}
