package cli

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// All commands get their names through this file. It takes the meaning of the arguments from a command's Use, so a
// command always receives plain names, and always a cluster unless its Use says [CLUSTER].

// Placeholders in a command's Use. The name of a flag counts as one too.
const (
	argCluster = "CLUSTER"
	argMember  = "MEMBER"
	argPrefix  = "PREFIX"
	argUser    = "USER"
)

// typeNames are what kubectl accepts as TYPE in TYPE/NAME, in the singular.
var typeNames = map[string][]string{
	argCluster: {"etcdcluster", "etcd"}, "NEW-CLUSTER": {"etcdcluster", "etcd"}, argMember: {"pod", "po"},
	"ARCHIVE": {"etcdarchive"}, "BACKUP": {"etcdbackup"}, argUser: {"etcduser"}, "STATEFULSET": {"statefulset", "sts"},
}

var (
	// placeholderPattern matches the arguments in a command's Use.
	placeholderPattern = regexp.MustCompile(`[A-Z][-A-Z]+`)
	// memberPattern matches a member, with or without its cluster's name: demo-1 or 1.
	memberPattern = regexp.MustCompile(`^(?:(.+)-)?([0-9]+)$`)
)

// plainName removes the TYPE/ that kubectl prints, if it fits the placeholder.
func plainName(placeholder, name string) string {
	kind, rest, found := strings.Cut(name, "/")
	kind, _, _ = strings.Cut(strings.ToLower(kind), ".")
	fits := func(known string) bool { return kind == known || kind == known+"s" }
	if found && slices.ContainsFunc(typeNames[placeholder], fits) {
		return rest
	}
	return name
}

// resolver completes the arguments of one command.
type resolver struct {
	*Plugin
	cmd          *cobra.Command
	placeholders []string
	// flags are the command's own flags that hold a name, by placeholder.
	flags map[string]*pflag.Flag
	// takesCluster means that the first argument is a cluster, and needsCluster that the command cannot do without.
	takesCluster, needsCluster bool
	validate                   cobra.PositionalArgs
}

// ResolveNames makes a command and its subcommands accept TYPE/NAME, a member in place of its cluster, and no cluster
// if the namespace has only one. It must be called before the command inherits kubectl's flags, such as --user.
func (p *Plugin) ResolveNames(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		p.ResolveNames(sub)
	}
	run := cmd.RunE
	if run == nil {
		return
	}
	positional, _, _ := strings.Cut(cmd.Use, "--")
	r := resolver{
		Plugin: p, cmd: cmd, placeholders: placeholderPattern.FindAllString(positional, -1), flags: map[string]*pflag.Flag{},
		needsCluster: strings.Contains(positional, " "+argCluster), validate: cmd.Args,
	}
	r.takesCluster = slices.Index(r.placeholders, argCluster) == 0
	for name := range typeNames {
		if flag := cmd.Flags().Lookup(strings.ToLower(name)); flag != nil && flag.Value.Type() == "string" {
			r.flags[name] = flag
		}
	}
	cmd.Use = strings.Replace(cmd.Use, " "+argCluster, " ["+argCluster+"]", 1)
	cmd.Args = func(_ *cobra.Command, args []string) error {
		if r.lacksCluster(args) || (r.takes(argMember) && len(args) == 1 && isMember(args[0])) {
			args = append([]string{argCluster}, args...)
		}
		return r.check(args)
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		args, err := r.resolve(cmd.Context(), args)
		if err != nil {
			return err
		}
		return p.ExplainNotFound(cmd.Context(), run(cmd, args))
	}
}

func (r resolver) takes(placeholder string) bool { return slices.Contains(r.placeholders, placeholder) }

// asUser reports whether an EtcdUser determines the cluster.
func (r resolver) asUser() bool {
	return r.flags[argUser] != nil && r.flags[argUser].Value.String() != ""
}

// lacksCluster reports whether the arguments leave out a cluster that the command needs.
func (r resolver) lacksCluster(args []string) bool {
	switch {
	case !r.needsCluster || r.asUser():
		return false
	case r.takes(argPrefix):
		return len(args) == 1
	default:
		return len(args) == 0 || r.cmd.ArgsLenAtDash() == 0
	}
}

func isMember(name string) bool { return memberPattern.MatchString(plainName(argMember, name)) }

// check runs the command's own validation. Cobra's count of arguments would include one that was not typed.
func (r resolver) check(args []string) error {
	if r.validate == nil {
		return nil
	}
	err := r.validate(r.cmd, args)
	if err != nil && strings.Contains(err.Error(), "arg(s)") {
		return fmt.Errorf("wrong number of arguments. Usage: %s", r.cmd.UseLine())
	}
	return err
}

// resolve returns the arguments as plain names, and does the same to the flags.
func (r resolver) resolve(ctx context.Context, args []string) ([]string, error) {
	args = slices.Clone(args)
	var err error
	switch {
	case r.lacksCluster(args):
		args, err = r.addOnlyCluster(ctx, args)
	case r.takesCluster && len(args) > 0 && (!r.asUser() || (r.takes(argPrefix) && len(args) > 1)):
		args, err = r.resolveCluster(ctx, args)
	case !r.takesCluster && len(args) > 0 && len(r.placeholders) > 0:
		args[0] = plainName(r.placeholders[0], args[0])
	}
	if err != nil {
		return nil, err
	}
	if r.takes(argMember) && len(args) > 1 {
		args[1] = fullName(argMember, args[1], args)
	}
	for placeholder, flag := range r.flags {
		err = errors.Join(err, flag.Value.Set(fullName(placeholder, flag.Value.String(), args)))
	}
	return args, errors.Join(err, r.check(args))
}

// fullName is a name without its type. A member that is only a number gets the name of the cluster, args[0].
func fullName(placeholder, name string, args []string) string {
	name = plainName(placeholder, name)
	match := memberPattern.FindStringSubmatch(name)
	if placeholder == argMember && match != nil && match[1] == "" && len(args) > 0 {
		return args[0] + "-" + name
	}
	return name
}

func (r resolver) addOnlyCluster(ctx context.Context, args []string) ([]string, error) {
	name, err := r.onlyCluster(ctx)
	if err == nil && r.takes(argPrefix) && plainName(argCluster, args[0]) == name {
		err = fmt.Errorf("specify a key or prefix after the cluster. Usage: %s", r.cmd.UseLine())
	}
	return append([]string{name}, args...), err
}

// resolveCluster reads the first argument, which names a cluster or one of its members.
func (r resolver) resolveCluster(ctx context.Context, args []string) ([]string, error) {
	name := plainName(argMember, plainName(argCluster, args[0]))
	if strings.Contains(name, "/") {
		return nil, fmt.Errorf("%s is not a cluster: write NAME or etcdcluster/NAME, and select a namespace with -n", name)
	}
	cluster, member, err := r.splitMember(ctx, name, args[0])
	args[0] = cluster
	switch flag := r.flags[argMember]; {
	case err != nil || member == "":
		return args, err
	case r.takes(argMember) && len(args) == 1:
		return append(args, member), nil
	case flag != nil && !flag.Changed:
		return args, flag.Value.Set(member)
	default: // never widen a command from a member to its cluster
		return nil, fmt.Errorf("%s is a member, but a cluster is expected here: specify %s", member, cluster)
	}
}

// splitMember returns the cluster that a name refers to, and the member if it names one. A cluster called demo-1 wins
// over that member of demo, unless it was typed as pod/demo-1.
func (r resolver) splitMember(ctx context.Context, name, typed string) (cluster, member string, err error) {
	match := memberPattern.FindStringSubmatch(name)
	isPod := plainName(argMember, typed) != typed
	switch {
	case match == nil && isPod:
		return "", "", fmt.Errorf("%s is not a member: members are named like demo-0", typed)
	case match == nil || plainName(argCluster, typed) != typed:
		return name, "", nil
	case match[1] == "":
		cluster, err = r.onlyCluster(ctx)
		return cluster, cluster + "-" + name, err
	case isPod:
		return match[1], name, nil
	}
	if _, err := r.Cluster(ctx, name); apierrors.IsNotFound(err) {
		if _, err := r.Cluster(ctx, match[1]); err == nil {
			return match[1], name, nil
		}
	}
	return name, "", nil // the command reports why it cannot read it
}

// clusterNames lists the clusters in the namespace.
func (p *Plugin) clusterNames(ctx context.Context) ([]string, error) {
	if err := p.Connect(); err != nil {
		return nil, err
	}
	var list v1alpha1.EtcdClusterList
	if err := p.Source.Client.List(ctx, &list, client.InNamespace(p.Namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	var names []string
	for _, c := range list.Items {
		names = append(names, c.Name)
	}
	return names, nil
}

// onlyCluster is the name of the only one in the namespace.
func (p *Plugin) onlyCluster(ctx context.Context) (string, error) {
	names, err := p.clusterNames(ctx)
	switch {
	case err != nil:
		return "", fmt.Errorf("specify a cluster: %w", err)
	case len(names) != 1:
		return "", fmt.Errorf("specify a cluster: %s", p.choices(names))
	}
	return names[0], nil
}

func (p *Plugin) choices(clusters []string) string {
	if len(clusters) == 0 {
		return fmt.Sprintf("namespace %s has none. To list all: kubectl quorate status -A", p.Namespace)
	}
	return fmt.Sprintf("namespace %s has %s", p.Namespace, strings.Join(clusters, ", "))
}

// ExplainNotFound adds the clusters that exist to the error about one that does not.
func (p *Plugin) ExplainNotFound(ctx context.Context, err error) error {
	status, is := errors.AsType[*apierrors.StatusError](err)
	if !is || !apierrors.IsNotFound(status) || status.ErrStatus.Details == nil ||
		status.ErrStatus.Details.Kind != "etcdclusters" {
		return err
	}
	if names, unlisted := p.clusterNames(ctx); unlisted == nil {
		return fmt.Errorf("%w: %s", err, p.choices(names))
	}
	return err
}
