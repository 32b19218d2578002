// Package keys has the commands ctl, env, history and undo.
package keys

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// snapshot is etcdctl's command that takes one endpoint only.
const snapshot = "snapshot"

// keyCommands are etcdctl's commands for which a member that is cut off fails, or has old data.
var keyCommands = []string{"get", "put", "del", "txn", "watch", "lease", "lock", "elect", "compaction"}

// commandOf returns the first of etcdctl's arguments that is not a flag.
func commandOf(args []string) string {
	for _, arg := range args {
		if !strings.HasPrefix(arg, "-") {
			return arg
		}
	}
	return ""
}

func usesKeys(args []string) bool { return slices.Contains(keyCommands, commandOf(args)) }

// NewCtlCommand returns the ctl command.
func NewCtlCommand(p *cli.Plugin) *cobra.Command {
	var memberName string
	var inPod bool
	cmd := &cobra.Command{
		Use:   "ctl CLUSTER [flags] -- ARGUMENTS",
		Short: "Run etcdctl with the right endpoints and certificates",
		Long: "Run your local etcdctl against the members through a port forward. If etcdctl is not installed,\n" +
			"run it in a member's Pod. The exit code is that of etcdctl.",
		Example: "  kubectl quorate ctl demo -- endpoint status -w table\n" +
			"  kubectl quorate ctl demo -- get --prefix /registry",
		Args: cobra.MinimumNArgs(2), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			if _, err := exec.LookPath(access.Etcdctl); err != nil || inPod {
				return ctlInPod(cmd.Context(), p, args[0], memberName, args[1:])
			}
			if rest, asked := cutClusterFlag(args[1:]); asked {
				return ctlOnAllMembers(cmd.Context(), p, args[0], rest)
			}
			return ctlLocally(cmd.Context(), p, args[0], memberName, args[1:])
		},
	}
	cmd.Flags().StringVar(&memberName, "member", "", "connect only to this member")
	cmd.Flags().BoolVar(&inPod, "in-pod", false, "run etcdctl in a member's Pod")
	cmd.SetFlagErrorFunc(hintAtDashes("etcdctl's arguments: kubectl quorate ctl CLUSTER -- get --prefix /"))
	return cmd
}

// hintAtDashes adds a hint to the error for an unknown flag, which is usually meant for the program that is run.
func hintAtDashes(before string) func(*cobra.Command, error) error {
	return func(_ *cobra.Command, err error) error {
		if _, unknown := errors.AsType[*pflag.NotExistError](err); unknown {
			return fmt.Errorf("%w. Put -- before %s", err, before)
		}
		return err
	}
}

// NewEnvCommand returns the env command.
func NewEnvCommand(p *cli.Plugin) *cobra.Command {
	var user string
	var relay access.RelayOptions
	cmd := &cobra.Command{
		Use:   "env CLUSTER [-- COMMAND]",
		Short: "Run a command with ETCDCTL_* variables set, or print them",
		Long: "Run a command, such as a shell, with ETCDCTL_ENDPOINTS and the certificate variables set. Without\n" +
			"a command, print the variables; they stay valid until you press Ctrl-C. With --user, use the\n" +
			"cluster and credentials of an EtcdUser. If you have no permissions in the cluster's namespace, the\n" +
			"connection passes through a temporary Pod in the user's namespace.",
		Example: "  kubectl quorate env demo -- bash\n" +
			"  kubectl quorate env --user dns -- etcdctl get --prefix /skydns/",
		Args: func(cmd *cobra.Command, args []string) error {
			if user != "" {
				if before := cmd.ArgsLenAtDash(); before > 0 || (before < 0 && len(args) > 0) {
					return errors.New("--user determines the cluster: omit CLUSTER, and put -- before the command")
				}
				return nil
			}
			return cobra.MinimumNArgs(1)(cmd, args)
		},
		ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			reach, command := func() (*access.Connection, error) { return access.ReachAs(cmd.Context(), p, user, relay) }, args
			if user == "" {
				reach, command = func() (*access.Connection, error) { return access.Reach(cmd.Context(), p, args[0], "") }, args[1:]
			}
			a, err := reach()
			if err != nil {
				return err
			}
			defer a.Close()
			if len(command) > 0 {
				return run(cmd.Context(), p, a, command)
			}
			return printVariables(cmd.Context(), p, a)
		},
	}
	cmd.Flags().StringVar(&user, "user", "", "name of an EtcdUser")
	cmd.Flags().StringVar(&relay.Image, "image", "", "with --user, connect through a Pod with this etcd image")
	p.Pod.AddFlags(cmd.Flags())
	cmd.SetFlagErrorFunc(hintAtDashes("the command: kubectl quorate env CLUSTER -- etcdctl get --prefix /"))
	return cmd
}

// printVariables prints the variables, and keeps them valid until the context is canceled.
func printVariables(ctx context.Context, p *cli.Plugin, a *access.Connection) error {
	if err := a.WriteCertificate(ctx); err != nil {
		return err
	}
	for _, variable := range a.Variables() {
		name, value, _ := strings.Cut(variable, "=")
		fmt.Fprintf(p.Out, "export %s=%s\n", name, reasons.ShellQuote(value))
	}
	fmt.Fprintf(p.Err, "# %s. Valid until you press Ctrl-C.\n%s", a.Legend(), a.Hint)
	<-ctx.Done()
	return nil
}

// ctlLocally runs this machine's etcdctl, which finds the members by its environment.
func ctlLocally(ctx context.Context, p *cli.Plugin, cluster, memberName string, args []string) error {
	reach := access.Reach
	if commandOf(args) == snapshot {
		reach = access.ReachForSnapshot
	}
	a, err := reach(ctx, p, cluster, memberName)
	if err != nil {
		return err
	}
	defer a.Close()
	if memberName == "" && usesKeys(args) {
		a.PreferCurrent(ctx)
	}
	return run(ctx, p, a, append([]string{access.Etcdctl}, args...))
}

// After a signal, the user's command has some time to finish, because it usually got the same one from the terminal.
const terminateDelay, killDelay = 2 * time.Second, 10 * time.Second

// run runs a command of this machine against the members.
func run(ctx context.Context, p *cli.Plugin, a *access.Connection, command []string) error {
	if err := a.WriteCertificate(ctx); err != nil {
		return err
	}
	if len(command) > 1 && command[0] == access.Etcdctl && command[1] == "endpoint" {
		fmt.Fprintln(p.Err, a.Legend())
	}
	run := exec.CommandContext(ctx, command[0], command[1:]...)
	run.WaitDelay, run.Cancel = killDelay, func() error {
		time.AfterFunc(terminateDelay, func() { _ = run.Process.Signal(syscall.SIGTERM) }) // it may have exited
		// This error keeps the command's own exit code.
		return os.ErrProcessDone
	}
	run.Stdin, run.Stdout, run.Stderr = p.In, cli.File(p.Out), cli.File(p.Err)
	run.Env = append(os.Environ(), a.Variables()...)
	err := run.Run()
	if ended, is := errors.AsType[*exec.ExitError](err); is {
		fmt.Fprint(p.Err, a.Hint)
		return cli.Exit(max(1, ended.ExitCode()))
	}
	if err != nil {
		return fmt.Errorf("run %s: %w", command[0], err)
	}
	return nil
}

// ctlInPod runs the etcdctl of a member's image, which has its certificates.
func ctlInPod(ctx context.Context, p *cli.Plugin, name, memberName string, args []string) error {
	if err := p.Connect(); err != nil {
		return err
	}
	if commandOf(args) == snapshot {
		return fmt.Errorf("etcdctl is not installed locally, and in a Pod it would save the file there: use kubectl "+
			"quorate backup %s", name)
	}
	voters := access.ListVoters(ctx, p, p.Key(name))
	cluster, err := p.Source.Cluster(ctx, p.Key(name))
	if err != nil {
		return err
	}
	pods, err := voters.Running(cluster, memberName)
	if err != nil {
		return err
	}
	// A member's readiness probe is a linearizable read.
	ready := slices.DeleteFunc(slices.Clone(pods), func(pod corev1.Pod) bool { return !reasons.PodReady(&pod) })
	alone := memberName != ""
	if usesKeys(args) && len(ready) > 0 {
		pods, alone = ready, true
	}
	pod := access.PodForExec(ctx, p, pods)
	command := []string{access.Etcdctl}
	if !alone && !slices.ContainsFunc(args,
		func(arg string) bool { return strings.HasPrefix(arg, "--endpoints") }) {
		command = append(command, "--endpoints="+strings.Join(cluster.Status.Endpoints, ","))
	}
	fmt.Fprintf(p.Err, "running etcdctl in Pod %s\n", pod.Name)
	status, err := p.Source.Exec(ctx, pod, member.EtcdContainer, append(command, args...), nil, p.Out, p.Err)
	if err == nil && status != 0 {
		hasRights := member.MountsClientCertificate(pod) && permissions.ClientHasAllPermissions(cluster)
		if permissions.HasAuthentication(cluster) && !hasRights {
			// Not added here: Kubernetes writes the arguments of a command into its audit log.
			fmt.Fprintf(p.Err, "With authentication enabled, etcdctl in this Pod has no permissions. Install etcdctl "+
				"locally, or add --user=root:PASSWORD from Secret %s. If you created root yourself, use your own password.\n",
				jobs.RootUserName(name))
		}
		return cli.Exit(status)
	}
	return err
}
