// Command kubectl-quorate is the kubectl plugin for inspecting and managing Quorate's etcd clusters.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"google.golang.org/grpc/grpclog"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // users come with any kubeconfig
	"k8s.io/klog/v2"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
)

// version is set when a release is built.
var version string

// versionOf returns the release version, or else the version that `go install` fetched.
func versionOf() string {
	build, known := debug.ReadBuildInfo()
	if version == "" && known {
		return build.Main.Version
	}
	return version
}

// exit is an error that only sets the exit code. Any message has already been printed.
type exit int

func (e exit) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// failed is the exit status of a command that could not do its work.
const failed = 3

// completer is the executable name that kubectl calls for shell completion.
const completer = "kubectl_complete-quorate"

func main() {
	silenceLibraries()
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		ends = append(ends, syscall.SIGHUP) // the terminal was closed: also clean up what the command created
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	cmd := root(streams{in: os.Stdin, out: os.Stdout, err: os.Stderr})
	if strings.HasPrefix(filepath.Base(os.Args[0]), completer) {
		cmd.SetArgs(append([]string{cobra.ShellCompRequestCmd}, os.Args[1:]...))
	}
	err := cmd.ExecuteContext(ctx)
	stop()
	var status exit
	switch {
	case errors.As(err, &status):
		os.Exit(int(status))
	case err != nil:
		fmt.Fprintln(os.Stderr, "error:", err)
		os.Exit(failed)
	}
}

// silenceLibraries keeps their logs off the terminal. They log what is no error of this program, such as a port forward
// to a Pod that terminates, and return the errors that matter.
func silenceLibraries() {
	utilruntime.ErrorHandlers = nil //nolint:reassign // that is what the variable is for
	klog.SetLogger(logr.Discard())
	ctrllog.SetLogger(logr.Discard())
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard))
	log.SetOutput(io.Discard)
}

// streams are what a command reads and writes.
type streams struct {
	in       io.Reader
	out, err io.Writer
}

// root is the command with all others below it.
func root(s streams) *cobra.Command {
	p := &plugin{streams: s}
	cmd := &cobra.Command{
		Use:   "kubectl-quorate",
		Short: "Inspect and manage etcd clusters",
		Long: "Inspect and manage the etcd clusters that Quorate runs.\n\n" +
			"Changes to a cluster go through the operator or its PodDisruptionBudget, so they get the same safety\n" +
			"checks as any other. Each prints the equivalent kubectl command.\n\n" +
			"CLUSTER is a name or etcdcluster/NAME, and is optional if the namespace has only one. MEMBER is\n" +
			"demo-1, pod/demo-1 or 1, and needs no CLUSTER before it.",
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl quorate"},
		Version:       versionOf(),
		SilenceErrors: true, SilenceUsage: true,
	}
	cmd.SetIn(s.in)
	cmd.SetOut(s.out)
	cmd.SetErr(s.err)
	p.addFlags(cmd.PersistentFlags())
	for _, group := range commandGroups() {
		cmd.AddGroup(&cobra.Group{ID: group.title, Title: group.title + ":"})
		for _, command := range group.commands {
			sub := command(p)
			sub.GroupID = group.title
			p.resolveNames(sub)
			cmd.AddCommand(sub)
		}
	}
	cmd.InitDefaultCompletionCmd()
	for _, sub := range cmd.Commands() {
		requireSubcommand(sub)
	}
	return cmd
}

// parentCommand only groups other commands.
func parentCommand(name, short string, subcommands ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, Short: short}
	cmd.AddCommand(subcommands...)
	return cmd
}

// requireSubcommand makes a mistyped subcommand an error. Cobra would print the help and succeed.
func requireSubcommand(cmd *cobra.Command) {
	if !cmd.HasSubCommands() || cmd.Runnable() {
		return
	}
	cmd.Args = cobra.ArbitraryArgs
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cmd.Help()
		}
		var names []string
		for _, sub := range cmd.Commands() {
			names = append(names, sub.Name())
		}
		return fmt.Errorf("unknown command %q for %q: use %s", args[0], cmd.CommandPath(), strings.Join(names, " or "))
	}
}

// The help lists the commands of a group in the order below.
func init() { cobra.EnableCommandSorting = false }

// commandGroup is a task in the help, and its commands.
type commandGroup struct {
	title    string
	commands []func(*plugin) *cobra.Command
}

func commandGroups() []commandGroup {
	type list = []func(*plugin) *cobra.Command
	return []commandGroup{
		{"Inspect and troubleshoot", list{statusCommand, uiCommand, topCommand, logsCommand, explainCommand, reportCommand}},
		{"Read and write keys", list{ctlCommand, envCommand, historyCommand, undoCommand}},
		{"Maintain a cluster", list{
			restartCommand, moveLeaderCommand, replaceCommand, certificatesCommand, compactCommand,
			pauseCommand, resumeCommand, hibernateCommand, wakeCommand,
		}},
		{"Back up and restore", list{backupCommand, archiveCommand, restoreCommand, recoverCommand}},
		{"Take over another etcd", list{importCommand, adoptCommand}},
		{"Check the installation", list{checkCommand, versionCommand}},
	}
}
