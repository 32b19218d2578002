package main

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

// received runs a command line, and returns the arguments and name flags that reach the command, or the error.
func received(t *testing.T, p *cli.Plugin, line string) string {
	t.Helper()
	top, got := &cobra.Command{SilenceErrors: true, SilenceUsage: true}, ""
	var record func(cmd *cobra.Command)
	record = func(cmd *cobra.Command) {
		for _, sub := range cmd.Commands() {
			record(sub)
		}
		cmd.RunE = func(cmd *cobra.Command, args []string) error {
			for _, name := range []string{"member", "archive", "backup", "user"} {
				if value, _ := cmd.Flags().GetString(name); value != "" {
					args = append(args, name+"="+value)
				}
			}
			got = strings.Join(args, " ")
			return nil
		}
	}
	for _, group := range commandGroups() {
		for _, command := range group.commands {
			cmd := command(p)
			record(cmd)
			p.ResolveNames(cmd)
			top.AddCommand(cmd)
		}
	}
	top.SetArgs(strings.Fields(line))
	if err := top.ExecuteContext(t.Context()); err != nil {
		return "error: " + err.Error()
	}
	return got
}

func TestNames_OneCluster(t *testing.T) {
	p, _ := clitest.New(t, clitest.Demo(), "")
	for line, want := range map[string]string{
		"status": "", "status etcdcluster.quorate.dev/demo": "demo", "status etcd/demo": "demo",
		"top": "demo", "backup": "demo", "pause": "demo", "certificates renew": "demo", "report EtcdClusters/demo": "demo",
		"logs": "demo", "logs demo-1": "demo demo-1", "logs 1": "demo demo-1", "logs demo pod/demo-1": "demo demo-1",
		"restart demo-1": "demo demo-1", "replace pod/demo-1": "demo demo-1", "move-leader demo 2": "demo demo-2",
		"ctl -- get pod/a": "demo get pod/a", "ctl demo-1 -- get a": "demo get a member=demo-1",
		"backup --member 1": "demo member=demo-1", "env": "demo", "env -- bash": "demo bash",
		"env --user etcduser.quorate.dev/dns -- bin/a-1": "bin/a-1 user=dns",
		"history etcd/a": "demo etcd/a", "history etcd/demo a-1": "demo a-1", "history --user dns /a/": "/a/ user=dns",
		"archive list etcdarchive.quorate.dev/a": "a", "restore etcd/b --archive etcdarchive/a": "b archive=a",

		"hibernate demo-1": "error: demo-1 is a member, but a cluster is expected here: specify demo",
		"replace demo":     "error: wrong number of arguments. Usage:  replace [CLUSTER] MEMBER [flags]",
		"history demo":     "error: specify a key or prefix after the cluster. Usage:  history [CLUSTER] PREFIX [flags]",
		"restart pod/demo": "error: pod/demo is not a member: members are named like demo-0",
		"status shop/demo": "error: shop/demo is not a cluster: write NAME or etcdcluster/NAME, and select a namespace with -n",
	} {
		if got := received(t, p, line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestNames_SeveralClusters(t *testing.T) {
	p, _ := clitest.New(t, clitest.Demo(), "")
	second := clitest.Demo()
	second.Name = "demo-1"
	if err := p.Source.Client.Create(t.Context(), second); err != nil {
		t.Fatal(err)
	}
	const choose = "error: specify a cluster: namespace shop has demo, demo-1"
	for line, want := range map[string]string{
		"status": "", "restart": choose, "logs 1": choose, "logs demo-2": "demo demo-2", "logs demo-1-0": "demo-1 demo-1-0",
		"restart demo-1": "demo-1", "restart pod/demo-1": "demo demo-1", "logs other-1": "other-1",
	} {
		if got := received(t, p, line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
	_, err := p.Cluster(t.Context(), "dmeo")
	if err := p.ExplainNotFound(t.Context(), err); err == nil || !strings.HasSuffix(err.Error(), "has demo, demo-1") {
		t.Errorf("a mistyped name gives %v, want the clusters that exist", err)
	}
}

func TestHelp_GroupsEveryCommand(t *testing.T) {
	var help strings.Builder
	cmd := root(cli.Streams{In: strings.NewReader(""), Out: &help, Err: io.Discard})
	if ungrouped := slices.IndexFunc(cmd.Commands(), func(c *cobra.Command) bool { return c.GroupID == "" && c.Name() != "completion" }); ungrouped >= 0 {
		t.Errorf("%s is in no group", cmd.Commands()[ungrouped].Name())
	}
	cmd.SetArgs([]string{"--help"})
	if err := cmd.Execute(); err != nil || !strings.Contains(help.String(), "Back up and restore:\n  backup ") {
		t.Errorf("the help is not grouped by task (%v):\n%s", err, help.String())
	}
}
