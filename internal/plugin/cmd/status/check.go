package status

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
)

// verdict is the result of a preflight check.
type verdict int

const (
	good verdict = iota
	doubt
	// awaited is a warning that installing the operator resolves. check --wait waits for it.
	awaited
	bad
)

// String is the prefix of the check's output line.
func (v verdict) String() string { return [...]string{"ok   ", "warn ", "warn ", "FAIL "}[v] }

// oldest is the minimum supported Kubernetes 1.x minor version.
const oldest = 31

// checkTime is the default timeout of check --wait.
const checkTime = 5 * time.Minute

// NewCheckCommand returns the check command.
func NewCheckCommand(p *cli.Plugin) *cobra.Command {
	var wait bool
	var limit time.Duration
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Run preflight checks, before or after installation",
		Long: "Check the Kubernetes version, storage, nodes, zones and the operator. The exit code is 1 if a\n" +
			"check fails.\n\n" +
			"With --wait, repeat until no check fails and the operator is running. The exit code is 1 if that\n" +
			"takes longer than --timeout.",
		Example: "  kubectl quorate check\n  kubectl quorate check --wait --timeout 2m",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("timeout") && !wait {
				return errors.New("--timeout requires --wait")
			}
			if err := p.Connect(); err != nil {
				return err
			}
			if !wait {
				limit = 0
			}
			p.WarnOfOperator(cmd.Context())
			return check(cmd.Context(), p, limit)
		},
	}
	cmd.Flags().BoolVar(&wait, "wait", false, "wait until no check fails and the operator is running")
	cmd.Flags().DurationVar(&limit, "timeout", checkTime, "maximum time to wait with --wait")
	return cmd
}

// check runs the checks, and repeats them until they pass or the limit expires.
func check(ctx context.Context, p *cli.Plugin, limit time.Duration) error {
	waiting, stop := context.WithTimeout(ctx, limit)
	defer stop()
	said := ""
	for {
		lines, worst, open := checks(ctx, p)
		if ctx.Err() != nil {
			return cli.Exit(1) // Ctrl-C: the interrupted check has no meaningful result
		}
		over := waiting.Err() != nil
		if worst < awaited || over {
			fmt.Fprint(p.Out, lines)
			if worst == bad || (worst == awaited && limit > 0) {
				return cli.Exit(1)
			}
			return nil
		}
		if open != said {
			fmt.Fprintln(p.Err, "waiting: "+open)
			said = open
		}
		etcd.Sleep(waiting, cli.RefreshInterval)
	}
}

// checks returns a line for each condition, the worst verdict, and the first condition with that verdict.
func checks(ctx context.Context, p *cli.Plugin) (lines string, worst verdict, open string) {
	for _, check := range []func(context.Context, *cli.Plugin) (verdict, string){
		checkVersion, checkStorage, checkNodes, checkKinds, checkOperator,
	} {
		result, text := check(ctx, p)
		lines += result.String() + text + "\n"
		if result > worst {
			worst, open = result, text
		}
	}
	return lines, worst, open
}

func checkVersion(ctx context.Context, p *cli.Plugin) (verdict, string) {
	var version struct{ GitVersion, Minor string }
	text, err := p.Source.Raw(ctx, "/version")
	if err != nil || json.Unmarshal(text, &version) != nil {
		return bad, fmt.Sprintf("cannot read the Kubernetes version: %v", err)
	}
	if minor, err := strconv.Atoi(strings.TrimRight(version.Minor, "+")); err != nil || minor < oldest {
		return bad, fmt.Sprintf("Kubernetes %s: the operator needs 1.%d or later", version.GitVersion, oldest)
	}
	return good, "Kubernetes " + version.GitVersion
}

func checkStorage(ctx context.Context, p *cli.Plugin) (verdict, string) {
	var classes storagev1.StorageClassList
	if err := p.Source.Client.List(ctx, &classes); err != nil {
		return doubt, "storage: " + gather.Why(err)
	}
	for _, class := range classes.Items {
		if class.Annotations["storageclass.kubernetes.io/is-default-class"] != "true" {
			continue
		}
		if !ptr.Deref(class.AllowVolumeExpansion, false) {
			return doubt, fmt.Sprintf("default StorageClass %s cannot expand volumes: choose storage.size with room to grow",
				class.Name)
		}
		return good, fmt.Sprintf("default StorageClass %s, which can expand volumes", class.Name)
	}
	return doubt, fmt.Sprintf("no default StorageClass among %d: each cluster must set storage.storageClassName",
		len(classes.Items))
}

func checkNodes(ctx context.Context, p *cli.Plugin) (verdict, string) {
	var nodes corev1.NodeList
	if err := p.Source.Client.List(ctx, &nodes); err != nil {
		return doubt, "nodes: " + gather.Why(err)
	}
	open, zones := 0, map[string]bool{}
	for _, node := range nodes.Items {
		blocked := slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool {
			return t.Effect != corev1.TaintEffectPreferNoSchedule
		})
		if !node.Spec.Unschedulable && !blocked {
			open++
			zones[node.Labels[corev1.LabelTopologyZone]] = true
		}
	}
	text := fmt.Sprintf("%d schedulable nodes in %d zones", open, len(zones))
	switch {
	case open == 0:
		return doubt, text + ": members need an autoscaler to add nodes, or tolerations in podTemplate.spec"
	case open < 3:
		return doubt, text + ": at least three are needed to survive a node failure"
	default:
		return good, text
	}
}

func checkKinds(ctx context.Context, p *cli.Plugin) (verdict, string) {
	if _, err := p.Source.Raw(ctx, "/apis/"+v1alpha1.GroupVersion.String()); err != nil {
		return awaited, "the CRDs are not installed yet"
	}
	return good, "the CRDs are installed"
}

func checkOperator(ctx context.Context, p *cli.Plugin) (verdict, string) {
	operator, err := p.Source.Operator(ctx)
	switch {
	case err != nil:
		return doubt, "operator: " + gather.Why(err)
	case operator == nil || operator.Renewed.IsZero():
		return awaited, "the operator has not started yet"
	case operator.Silent(p.Source.Now()):
		return bad, "the operator is not responding: kubectl get pods -n " + operator.Namespace
	default:
		return good, "the operator is running in namespace " + operator.Namespace
	}
}
