package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/cluster/permissions"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/cluster/resources/member"
)

const (
	etcdctl = "etcdctl"
	// snapshot is etcdctl's command that takes one endpoint only.
	snapshot = "snapshot"
)

func ctlCommand(p *plugin) *cobra.Command {
	var memberName string
	var inPod bool
	cmd := &cobra.Command{
		Use:   "ctl CLUSTER [flags] -- ARGUMENTS",
		Short: "Run etcdctl with the right endpoints and certificates",
		Long: "Run your local etcdctl against the members through a port forward. If etcdctl is not installed,\n" +
			"run it in a member's Pod. The exit code is that of etcdctl.",
		Example: "  kubectl quorate ctl demo -- endpoint status -w table\n" +
			"  kubectl quorate ctl demo -- get --prefix /registry",
		Args: cobra.MinimumNArgs(2), ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			if args[1] == snapshot && memberName == "" {
				memberName = anyMember
			}
			if _, err := exec.LookPath(etcdctl); err != nil || inPod {
				return p.ctlInPod(cmd.Context(), args[0], memberName, args[1:])
			}
			return p.with(cmd.Context(), args[0], memberName, append([]string{etcdctl}, args[1:]...))
		},
	}
	cmd.Flags().StringVar(&memberName, "member", "", "connect only to this member")
	cmd.Flags().BoolVar(&inPod, "in-pod", false, "run etcdctl in a member's Pod")
	return cmd
}

func envCommand(p *plugin) *cobra.Command {
	var user string
	var relay relayOptions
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
				if before := cmd.ArgsLenAtDash(); before > 0 || before < 0 && len(args) > 0 {
					return errors.New("--user determines the cluster: omit CLUSTER, and put -- before the command")
				}
				return nil
			}
			return cobra.MinimumNArgs(1)(cmd, args)
		},
		ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			reach, command := func() (*access, error) { return p.reachAs(cmd.Context(), user, relay) }, args
			if user == "" {
				reach, command = func() (*access, error) { return p.reach(cmd.Context(), args[0], "") }, args[1:]
			}
			a, err := reach()
			if err != nil {
				return err
			}
			defer a.close()
			if len(command) > 0 {
				return p.run(cmd.Context(), a, command)
			}
			return p.printVariables(cmd.Context(), a)
		},
	}
	cmd.Flags().StringVar(&user, "user", "", "name of an EtcdUser")
	cmd.Flags().StringVar(&relay.image, "image", "", "with --user, connect through a Pod with this etcd image")
	p.pod.addFlags(cmd.Flags())
	return cmd
}

// printVariables prints the variables, and keeps them valid until the context is canceled.
func (p *plugin) printVariables(ctx context.Context, a *access) error {
	if err := a.writeCertificate(); err != nil {
		return err
	}
	for _, variable := range a.variables() {
		name, value, _ := strings.Cut(variable, "=")
		fmt.Fprintf(p.out, "export %s=%s\n", name, reasons.ShellQuote(value))
	}
	fmt.Fprintf(p.err, "# %s. Valid until you press Ctrl-C.\n%s", a.legend(), a.hint)
	<-ctx.Done()
	return nil
}

// anyMember asks for one member, whichever.
const anyMember = "*"

// with runs a command that finds the members by its environment.
func (p *plugin) with(ctx context.Context, cluster, memberName string, command []string) error {
	a, err := p.reach(ctx, cluster, strings.TrimSuffix(memberName, anyMember))
	if err != nil {
		return err
	}
	defer a.close()
	if memberName == anyMember {
		a.members = a.members[:1]
	}
	return p.run(ctx, a, command)
}

// run runs a command of this machine against the members.
func (p *plugin) run(ctx context.Context, a *access, command []string) error {
	if err := a.writeCertificate(); err != nil {
		return err
	}
	if len(command) > 1 && command[0] == etcdctl && command[1] == "endpoint" {
		fmt.Fprintln(p.err, a.legend())
	}
	// The command gets Ctrl-C itself, and may have something to finish.
	run := exec.CommandContext(context.WithoutCancel(ctx), command[0], command[1:]...) //nolint:gosec // the user's command
	run.Stdin, run.Stdout, run.Stderr = p.in, p.out, p.err
	run.Env = append(os.Environ(), a.variables()...)
	err := run.Run()
	if ended, is := errors.AsType[*exec.ExitError](err); is {
		fmt.Fprint(p.err, a.hint)
		return exit(max(1, ended.ExitCode()))
	}
	if err != nil {
		return fmt.Errorf("run %s: %w", command[0], err)
	}
	return nil
}

// ctlInPod runs the etcdctl of a member's image, which has its certificates.
func (p *plugin) ctlInPod(ctx context.Context, name, memberName string, args []string) error {
	if err := p.connect(); err != nil {
		return err
	}
	if args[0] == snapshot {
		return fmt.Errorf("etcdctl is not installed locally, and in a Pod it would save the file there: use kubectl "+
			"quorate backup %s", name)
	}
	cluster, err := p.source.Cluster(ctx, p.key(name))
	if err != nil {
		return err
	}
	pods, err := p.runningVoters(ctx, cluster, memberName)
	if err != nil {
		return err
	}
	pod := p.podForExec(ctx, pods)
	command := []string{etcdctl}
	if memberName == "" && !slices.ContainsFunc(args,
		func(arg string) bool { return strings.HasPrefix(arg, "--endpoints") }) {
		command = append(command, "--endpoints="+strings.Join(cluster.Status.Endpoints, ","))
	}
	fmt.Fprintf(p.err, "running etcdctl in Pod %s\n", pod.Name)
	status, err := p.source.Exec(ctx, pod, member.EtcdContainer, append(command, args...), nil, p.out, p.err)
	if err == nil && status != 0 {
		if permissions.HasAuthentication(cluster) {
			// Not added here: Kubernetes writes the arguments of a command into its audit log.
			fmt.Fprintf(p.err, "With authentication enabled, etcdctl in a Pod has no permissions. Install etcdctl "+
				"locally, or add --user=root:PASSWORD from Secret %s. If you created root yourself, use your own password.\n",
				jobs.RootUserName(name))
		}
		return exit(status)
	}
	return err
}
