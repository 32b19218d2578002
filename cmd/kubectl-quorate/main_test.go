package main

import (
	"io"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/plugin/cli"
)

func TestRoot_MistypedSubcommandFails(t *testing.T) {
	parents := 0
	for _, parent := range root(cli.Streams{}).Commands() {
		if !parent.HasSubCommands() {
			continue
		}
		parents++
		cmd := root(cli.Streams{Out: io.Discard, Err: io.Discard})
		cmd.SetArgs([]string{parent.Name(), "mistyped", "demo"})
		if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), parent.Commands()[0].Name()) {
			t.Errorf("%s mistyped: got %v, want an error that lists its commands", parent.Name(), err)
		}
	}
	if parents == 0 {
		t.Error("no command has subcommands")
	}
}

func TestEnv_ClusterOrUserArguments(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"env demo -- bash": "", "env --user dns -- bash": "", "env --user dns": "",
		"env":                           "",
		"env demo --user dns -- bash":   "omit CLUSTER",
		"env --user dns etcdctl get /a": "put -- before the command",
	} {
		cmd, args, err := root(cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard}).Find(strings.Fields(line))
		if err == nil {
			err = cmd.ParseFlags(args)
		}
		if err == nil {
			err = cmd.ValidateArgs(cmd.Flags().Args())
		}
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}

func TestUndo_RefusesBeforeItConnects(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"specify a cluster":           {"--user=dns", "--revision=5"},
		"either --time or --revision": {"demo", "/app/"},
		"--all-keys":                  {"demo", "", "--revision=5"},
		"overlaps /app":               {"demo", "/app", "--revision=5", "--into=/app-old"},
		`--into "" overlaps`:          {"demo", "/app/", "--revision=5", "--into="},
		"--revert excludes":           {"demo", "/app/", "--revert=5", "--revision=4"},
		"skip, restore or take":       {"demo", "/app/", "--revert=5", "--leased-keys=yes"},
		"together with --dry-run":     {"demo", "/app/", "--revert=5", "-o=json"},
		"TYPE/NAME":                   {"demo", "/registry/", "--object=shop"},
		"final slash":                 {"demo", "/registry", "--object=ns/shop"},
		"[user lineage]":              {"--user=app", "/app/", "--revision=5", "--lineage=l"},
	} {
		cmd := root(cli.Streams{In: strings.NewReader(""), Out: io.Discard, Err: io.Discard})
		cmd.SetArgs(append([]string{"undo", "--kubeconfig=" + t.TempDir() + "/none"}, args...))
		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}
