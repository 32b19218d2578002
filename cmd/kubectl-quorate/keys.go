package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/undo"
)

// keyOptions are what history and undo share: which keys, and how to reach them.
type keyOptions struct {
	cluster, user, archive, lineage string
	keys                            query.Range
	relay                           relayOptions
	noArchive, yes                  bool
}

func (o *keyOptions) addFlags(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&o.keys.Exact, "exact", false, "select only this key, instead of all keys that begin with it")
	flags.StringVar(&o.user, "user", "", "act as this EtcdUser, without the archive; CLUSTER is then optional")
	flags.StringVar(&o.archive, "archive", "", "EtcdArchive to read, if the cluster has several")
	flags.BoolVar(&o.noArchive, "no-archive", false, "use only etcd's own history, as when the backup storage is down")
	flags.StringVar(&o.lineage, "lineage", "", "history of the archive to read, if not the cluster's own")
	flags.StringVar(&o.relay.image, "image", "", "image of a temporary Pod: etcd's with --user, otherwise the operator's")
	flags.BoolVarP(&o.yes, "yes", "y", false, "skip the confirmation prompt")
	cmd.MarkFlagsMutuallyExclusive("user", "archive")
	cmd.MarkFlagsMutuallyExclusive("no-archive", "archive")
	cmd.MarkFlagsMutuallyExclusive("user", "lineage")
	cmd.Args = o.takeArguments
}

func (o *keyOptions) takeArguments(_ *cobra.Command, args []string) error {
	switch {
	case len(args) == 2:
		o.cluster = args[0]
	case len(args) != 1 || o.user == "":
		return errors.New("specify a cluster and a key or prefix, or --user and a key or prefix")
	}
	o.keys.Prefix = []byte(args[len(args)-1])
	return nil
}

// keySession is a connection to the keys of a cluster, and to its archive.
type keySession struct {
	*undo.Cluster
	access   *access
	progress *progressBar
	// reader is nil without an archive.
	reader *archiveReader
}

// withKeys connects, runs a command, and deletes all temporary Pods.
func (p *plugin) withKeys(ctx context.Context, o keyOptions, run func(*keySession) error) error {
	debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), undo.MemoryLimit))
	signal.Ignore(syscall.SIGPIPE) // after "| head", the process must live to clean up
	a, err := p.reachKeys(ctx, o)
	if err != nil {
		return err
	}
	defer a.close()
	if len(a.members) > 2 { // reading old revisions can keep a member busy, so the leader is spared
		a.members = a.members[:len(a.members)-1]
	}
	client, err := a.client()
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }() // every request has ended
	s := &keySession{Cluster: undo.New(client), access: a, progress: newProgressBar(p.err)}
	s.Progress = s.progress.report
	s.Metrics = func(ctx context.Context) ([]byte, error) { return p.metricsPage(ctx, a) }
	s.Confirm = func(warning string) error {
		s.progress.clear()
		if in, isFile := p.in.(*os.File); !o.yes && isFile && term.IsTerminal(int(in.Fd())) {
			return p.confirmUnlessInterrupted(ctx, warning, "yes")
		}
		fmt.Fprintln(p.err, warning) // a script cannot answer
		return nil
	}
	defer s.rest(ctx)
	if err := p.attachArchive(ctx, s, o); err != nil {
		return err
	}
	return s.explain(ctx, run(s))
}

func (p *plugin) reachKeys(ctx context.Context, o keyOptions) (*access, error) {
	if o.user == "" {
		return p.reach(ctx, o.cluster, "")
	}
	a, err := p.reachAs(ctx, o.user, o.relay)
	if err == nil && o.cluster != "" && o.cluster != a.user.Spec.ClusterName {
		a.close()
		return nil, fmt.Errorf("EtcdUser %s belongs to the cluster %s, not to %s", o.user, a.user.Spec.ClusterName,
			undo.Quote([]byte(o.cluster)))
	}
	return a, err
}

// rest removes the progress bar, and the Pod that reads the archive.
func (s *keySession) rest(ctx context.Context) {
	s.progress.clear()
	if s.reader != nil {
		s.reader.close(ctx)
	}
}

// explain adds what to do to an error.
func (s *keySession) explain(ctx context.Context, err error) error {
	switch user := s.access.user; {
	case err != nil && ctx.Err() != nil:
		return errors.New("interrupted")
	case errors.Is(err, syscall.EPIPE) && errors.As(err, new(*fs.PathError)):
		return exit(failed) // no one reads the output any more
	case user != nil && etcd.Forbidden(err):
		var granted []string
		for _, permission := range user.Status.Permissions {
			granted = append(granted, fmt.Sprint(permission.Access, " ", undo.Quote([]byte(permission.Prefix))))
		}
		return fmt.Errorf("%w. The permissions of EtcdUser %s are: [%s]", err, user.Name, strings.Join(granted, ", "))
	default:
		return explained(err)
	}
}

// undoLine returns an undo command to paste, which reaches the cluster like the running command.
func (p *plugin) undoLine(o keyOptions, keys query.Range, flags ...string) string {
	words := []string{"kubectl", "quorate", "undo"}
	if o.cluster != "" {
		words = append(words, o.cluster)
	}
	if keys.Exact {
		flags = append(flags, "--exact")
	}
	if len(keys.Prefix) == 0 {
		flags = append(flags, "--all-keys")
	}
	flags = append(flags, p.connectionFlags(o)...)
	if prefix := string(keys.Prefix); strings.HasPrefix(prefix, "-") {
		words = slices.Concat(words, flags, []string{"--", prefix})
	} else {
		words = slices.Concat(words, []string{prefix}, flags)
	}
	for i, word := range words {
		words[i] = reasons.ShellQuote(word)
	}
	return strings.Join(words, " ")
}

// connectionFlags repeats the flags that select the cluster. It never repeats credentials.
func (p *plugin) connectionFlags(o keyOptions) []string {
	var flags []string
	for _, flag := range [][2]string{
		{"--user", o.user}, {"--archive", o.archive}, {"--image", o.relay.image}, {"-n", p.namespace},
		{"--context", p.overrides.CurrentContext}, {"--kubeconfig", p.rules.ExplicitPath},
		{"--cluster", p.overrides.Context.Cluster}, {"--server", p.overrides.ClusterInfo.Server},
		{"--as", p.overrides.AuthInfo.Impersonate},
	} {
		if flag[1] != "" {
			flags = append(flags, flag[:]...)
		}
	}
	return append(flags, p.pod.arguments()...)
}
