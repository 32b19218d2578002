// Package report has the report command.
package report

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/gather"
	"github.com/quorate/quorate/internal/plugin/view"
)

// NewReportCommand returns the report command.
func NewReportCommand(p *cli.Plugin) *cobra.Command {
	var to string
	cmd := &cobra.Command{
		Use:   "report CLUSTER",
		Short: "Collect a support bundle",
		Long: "Collect status, objects, events, logs and metrics in one file. It contains no private keys or\n" +
			"passwords: for Secrets, only names and certificate details are included. Logs may contain the\n" +
			"names of your etcd keys, so review the file before you share it. Anything that could not be read\n" +
			"is listed in errors.txt.",
		Example: "  kubectl quorate report demo",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			if to == "" {
				to = fmt.Sprintf("%s-report-%s.tar.gz", args[0], time.Now().UTC().Format("20060102-150405Z"))
			}
			return writeReport(cmd.Context(), p, args[0], to)
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "output file; defaults to CLUSTER-report-TIME.tar.gz")
	return cmd
}

// writeReport writes the support bundle.
func writeReport(ctx context.Context, p *cli.Plugin, name, to string) error {
	if err := p.Connect(); err != nil {
		return err
	}
	defer p.Source.Close()
	known, err := p.Source.Known(ctx, gather.Scope{Namespace: p.Namespace, Name: name, Members: true})
	if err != nil {
		return err
	}
	b, err := newBundle(to, name)
	if err != nil {
		return err
	}
	reporter{Plugin: p, bundle: b, cluster: name, namespace: p.Namespace}.addAll(ctx, known)
	if err := cmp.Or(context.Cause(ctx), b.close()); err != nil {
		_ = os.Remove(to) // the first error says more
		return err
	}
	info, err := os.Stat(to)
	if err != nil {
		return fmt.Errorf("read the size of the report: %w", err)
	}
	fmt.Fprintf(p.Out, "%s  %s, %d files, contains no private keys\n", to, view.Bytes(info.Size()), b.files)
	for _, problem := range b.errors {
		fmt.Fprintln(p.Err, "missing: "+problem)
	}
	return nil
}

// reporter adds what belongs to one cluster.
type reporter struct {
	*cli.Plugin
	bundle             *bundle
	cluster, namespace string
}

// addAll adds the objects first, because they show which values to redact in the rest.
func (r reporter) addAll(ctx context.Context, known view.Known) {
	r.bundle.addObjectEnv(&known.Clusters[0])
	r.objects(ctx)
	r.backups(ctx)
	r.secrets(ctx)
	seen := view.Build(known).Clusters[0]
	r.bundle.add("status.txt", []byte(seen.Text(known.Time, 0)))
	asJSON, err := json.MarshalIndent(seen, "", "  ")
	r.bundle.addOr("status.json", asJSON, err)
	r.bundle.add("plugin.txt", []byte("kubectl-quorate "+r.Release+"\n"))
	for i := range known.Pods {
		r.logs(ctx, &known.Pods[i], keepAll)
		r.metrics(ctx, &known.Pods[i])
	}
	r.bundle.flush()
	operator := cli.OperatorNamespace
	if known.Operator != nil {
		operator = cmp.Or(known.Operator.Namespace, operator)
	}
	r.operator(ctx, operator, r.findSubjects(ctx, known))
}

// logFilter returns the part of a log that belongs in the report.
type logFilter func(log []byte) []byte

func keepAll(log []byte) []byte { return log }

// maxLines of a log are taken, the last ones.
const maxLines = 50_000

// logs adds the logs of all containers, including their previous instances.
func (r reporter) logs(ctx context.Context, pod *corev1.Pod, filter logFilter) {
	for _, list := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for _, c := range list {
			r.log(ctx, pod, c.Name, false, filter)
			if c.RestartCount > 0 {
				r.log(ctx, pod, c.Name, true, filter)
			}
		}
	}
}

func (r reporter) log(ctx context.Context, pod *corev1.Pod, container string, previous bool, filter logFilter) {
	name := fmt.Sprintf("logs/%s/%s.log", pod.Name, container)
	if previous {
		name = fmt.Sprintf("logs/%s/%s.previous.log", pod.Name, container)
	}
	r.bundle.addLater(name, func() ([]byte, error) {
		text, err := r.Source.Log(ctx, pod, &corev1.PodLogOptions{
			Container: container, Previous: previous, Timestamps: true, TailLines: new(int64(maxLines)),
		})
		return filter(text), err
	})
}

func (r reporter) metrics(ctx context.Context, pod *corev1.Pod) {
	if pod.Labels[metadata.ComponentLabel] != metadata.ComponentMember || pod.Status.Phase != corev1.PodRunning {
		return
	}
	r.bundle.addLater("metrics/"+pod.Name+".txt", func() ([]byte, error) { return r.Source.RawMetrics(ctx, pod) })
}
