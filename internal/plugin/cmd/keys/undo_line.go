package keys

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/keyspace"
)

// undoLine returns an undo command to paste, which reaches the cluster like the running command.
func undoLine(p *cli.Plugin, o keyspace.Options, keys query.Range, flags ...string) string {
	words := []string{"kubectl", "quorate", "undo"}
	if o.Cluster != "" {
		words = append(words, o.Cluster)
	}
	if keys.Exact {
		flags = append(flags, "--exact")
	}
	if len(keys.Prefix) == 0 {
		flags = append(flags, "--all-keys")
	}
	flags = append(flags, connectionFlags(p, o)...)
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
func connectionFlags(p *cli.Plugin, o keyspace.Options) []string {
	var flags []string
	for _, flag := range [][2]string{
		{"--user", o.User}, {"--archive", o.Archive}, {"--image", o.Relay.Image}, {"-n", p.Namespace},
		{"--context", p.Overrides.CurrentContext}, {"--kubeconfig", p.Rules.ExplicitPath},
		{"--cluster", p.Overrides.Context.Cluster}, {"--server", p.Overrides.ClusterInfo.Server},
		{"--as", p.Overrides.AuthInfo.Impersonate},
	} {
		if flag[1] != "" {
			flags = append(flags, flag[:]...)
		}
	}
	return append(flags, p.Pod.Arguments()...)
}
