// Package keyspace opens the keys of a cluster and their history, in etcd and in its archive.
package keyspace

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/cluster/resources/certs"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/undo"
)

// Options are what history and undo share: which keys, and how to reach them.
type Options struct {
	Cluster, User, Archive, Lineage string
	Keys                            query.Range
	Relay                           access.RelayOptions
	NoArchive, Yes                  bool
}

// AddFlags adds the flags, and makes the command take a cluster and a prefix.
func (o *Options) AddFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&o.Keys.Exact, "exact", false, "select only this key, instead of all keys that begin with it")
	flags.StringVar(&o.User, "user", "", "act as this EtcdUser, without the archive; CLUSTER is then optional")
	flags.StringVar(&o.Archive, "archive", "", "EtcdArchive to read, if the cluster has several")
	flags.BoolVar(&o.NoArchive, "no-archive", false, "use only etcd's own history, as when the backup storage is down")
	flags.StringVar(&o.Lineage, "lineage", "", "history of the archive to read, if not the cluster's own")
	flags.StringVar(&o.Relay.Image, "image", "", "image of a temporary Pod: etcd's with --user, otherwise the operator's")
	flags.BoolVarP(&o.Yes, "yes", "y", false, "skip the confirmation prompt")
	cmd.MarkFlagsMutuallyExclusive("user", "archive")
	cmd.MarkFlagsMutuallyExclusive("no-archive", "archive")
	cmd.MarkFlagsMutuallyExclusive("user", "lineage")
	cmd.Args = o.takeArguments
}

func (o *Options) takeArguments(_ *cobra.Command, args []string) error {
	switch {
	case len(args) == 2:
		o.Cluster = args[0]
	case len(args) != 1 || o.User == "":
		return errors.New("specify a cluster and a key or prefix, or --user and a key or prefix")
	}
	o.Keys.Prefix = []byte(args[len(args)-1])
	return nil
}

// Session is a connection to the keys of a cluster, and to its archive.
type Session struct {
	*undo.Cluster
	access *access.Connection
	Bar    *cli.ProgressBar
	// reader is nil without an archive.
	reader *archiveReader
}

// ClusterKey names the cluster, which is not always in the namespace of an EtcdUser.
func (s *Session) ClusterKey() types.NamespacedName {
	if s.access.User != nil {
		return certs.ClusterOfUser(s.access.User)
	}
	return types.NamespacedName{Namespace: s.access.Cluster.Namespace, Name: s.access.Cluster.Name}
}

// With connects, runs a command, and deletes all temporary Pods.
func With(ctx context.Context, p *cli.Plugin, o Options, run func(*Session) error) error {
	debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), undo.MemoryLimit))
	signal.Ignore(syscall.SIGPIPE) // after "| head", the process must live to clean up
	a, err := reachKeys(ctx, p, o)
	if err != nil {
		return err
	}
	defer a.Close()
	if len(a.Members) > 2 { // reading old revisions can keep a member busy, so the leader is spared
		a.Members = a.Members[:len(a.Members)-1]
	}
	client, err := a.Client()
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // every request has ended
	s := &Session{Cluster: undo.New(client), access: a, Bar: cli.NewProgressBar(p.Err)}
	s.Progress = func(stage undo.Stage, done, total int64) {
		s.Bar.Report(cli.Stage{Name: string(stage), CountsBytes: stage == undo.Reading}, done, total)
	}
	s.Metrics = func(ctx context.Context) ([]byte, error) { return access.MetricsPage(ctx, p, a) }
	s.Confirm = func(warning string) error {
		s.Bar.Clear()
		if in, isFile := p.In.(*os.File); !o.Yes && isFile && term.IsTerminal(int(in.Fd())) {
			return p.Confirm(ctx, warning, "yes")
		}
		fmt.Fprintln(p.Err, warning) // a script cannot answer
		return nil
	}
	defer s.ReleaseHelpers(ctx)
	if err := attachArchive(ctx, p, s, o); err != nil {
		return err
	}
	return s.explain(ctx, run(s))
}

func reachKeys(ctx context.Context, p *cli.Plugin, o Options) (*access.Connection, error) {
	if o.User == "" {
		return access.Reach(ctx, p, o.Cluster, "")
	}
	a, err := access.ReachAs(ctx, p, o.User, o.Relay)
	if err == nil && o.Cluster != "" && o.Cluster != a.User.Spec.ClusterName {
		a.Close()
		return nil, fmt.Errorf("EtcdUser %s belongs to the cluster %s, not to %s", o.User, a.User.Spec.ClusterName,
			undo.Quote([]byte(o.Cluster)))
	}
	return a, err
}

// ReleaseHelpers removes the progress bar, and the Pod that reads the archive.
func (s *Session) ReleaseHelpers(ctx context.Context) {
	s.Bar.Clear()
	if s.reader != nil {
		s.reader.close(ctx)
	}
}

// explain adds what to do to an error.
func (s *Session) explain(ctx context.Context, err error) error {
	_, ofFile := errors.AsType[*fs.PathError](err)
	switch user := s.access.User; {
	case err != nil && ctx.Err() != nil:
		return cli.ErrInterrupted
	case errors.Is(err, syscall.EPIPE) && ofFile:
		return cli.Exit(cli.Failed) // no one reads the output any more
	case user != nil && etcd.Forbidden(err):
		var granted []string
		for _, permission := range user.Status.Permissions {
			granted = append(granted, fmt.Sprint(permission.Access, " ", undo.Quote([]byte(permission.Prefix))))
		}
		return fmt.Errorf("%w. The permissions of EtcdUser %s are: [%s]", err, user.Name, strings.Join(granted, ", "))
	default:
		return access.ExplainAuth(err)
	}
}
