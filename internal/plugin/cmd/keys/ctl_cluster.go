package keys

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// cutClusterFlag removes etcdctl's flag --cluster, and reports whether it was there. With that flag, etcdctl dials the
// members' own URLs, which resolve only inside Kubernetes. Arguments that name their own endpoints are left alone.
func cutClusterFlag(args []string) (rest []string, found bool) {
	flags := args
	if end := slices.Index(args, "--"); end >= 0 {
		flags = args[:end]
	}
	at := slices.IndexFunc(flags, func(arg string) bool { return arg == "--cluster" || arg == "--cluster=true" })
	ownEndpoints := slices.ContainsFunc(flags, func(arg string) bool { return strings.HasPrefix(arg, "--endpoints") })
	if at < 0 || ownEndpoints {
		return args, false
	}
	return slices.Concat(args[:at], args[at+1:]), true
}

// ctlOnAllMembers does what --cluster asks for, through port forwards. Like etcdctl, it fails if a member is missing.
func ctlOnAllMembers(ctx context.Context, p *cli.Plugin, cluster string, args []string) error {
	a, err := access.Reach(ctx, p, cluster, "")
	if err != nil {
		return err
	}
	defer a.Close()
	err = run(ctx, p, a, append([]string{access.Etcdctl}, args...))
	missing := missingMembers(a.Cluster, a.Members)
	if len(missing) == 0 {
		return err
	}
	fmt.Fprintf(p.Err, "Left out, because only voters that answer can be reached: %s. See %s\n",
		strings.Join(missing, ", "), cli.CommandFor("status", a.Cluster))
	if err != nil {
		return err
	}
	return cli.Exit(1)
}

// missingMembers names the cluster's members that were not reached.
func missingMembers(c *v1alpha1.EtcdCluster, reached []access.Member) []string {
	var names []string
	for _, m := range c.Status.Members {
		if !slices.ContainsFunc(reached, func(r access.Member) bool { return r.Pod.Name == m.Name }) {
			names = append(names, m.Name)
		}
	}
	return names
}
