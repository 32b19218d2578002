package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
)

// Change is a requested edit of an EtcdCluster and its completion check.
type Change struct {
	Cluster *v1alpha1.EtcdCluster
	// Annotations and Spec are merged into the EtcdCluster; nil removes a field.
	Annotations map[string]any
	Spec        map[string]any
	// Manager is the field manager, if not the default, and Then is called with the patched object, if set.
	Manager string
	Then    func(client.Object)
	// Done reports whether the change is complete, and the message to print then.
	Done func(c *v1alpha1.EtcdCluster) (string, bool)
	// Overtakes is the stall that the change goes ahead of, and that is no reason to stop following it.
	Overtakes Stall
}

// ChangeOptions are flags of all commands that change something.
type ChangeOptions struct{ DryRun, Yes, NoWait bool }

// AddFlags adds --dry-run and --no-wait.
func (o *ChangeOptions) AddFlags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&o.DryRun, "dry-run", false, "only print the equivalent kubectl command")
	cmd.Flags().BoolVar(&o.NoWait, "no-wait", false, "return without waiting for completion")
}

// AddConfirmation is for commands that ask before they act.
func (o *ChangeOptions) AddConfirmation(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&o.Yes, "yes", "y", false, "skip the confirmation prompt")
}

// CarryOut prints the equivalent kubectl command, applies the change and waits for it to complete.
func (p *Plugin) CarryOut(ctx context.Context, o ChangeOptions, ch Change) error {
	fmt.Fprintln(p.Err, "$ "+ch.Command())
	if o.DryRun {
		return nil
	}
	if warning := gitWarning(ch); warning != "" {
		fmt.Fprintln(p.Err, warning)
	}
	since := p.Source.Now()
	patched := ch.Cluster.DeepCopy()
	patch := client.RawPatch(types.MergePatchType, ch.Patch())
	if err := p.Source.Client.Patch(ctx, patched, patch, client.FieldOwner(ch.Manager)); err != nil {
		return fmt.Errorf("change EtcdCluster %s: %w", ch.Cluster.Name, err)
	}
	if ch.Then != nil {
		ch.Then(patched)
	}
	if o.NoWait || ch.Done == nil {
		return nil
	}
	return p.Follow(ctx, patched, since, ch.Done, ch.Overtakes...)
}

// Patch returns the change as a JSON merge patch.
func (ch Change) Patch() []byte {
	body := map[string]any{}
	if ch.Annotations != nil {
		body["metadata"] = map[string]any{"annotations": ch.Annotations}
	}
	if ch.Spec != nil {
		body["spec"] = ch.Spec
	}
	patch, err := json.Marshal(body)
	if err != nil {
		panic(err) // it holds texts, numbers and truth values
	}
	return patch
}

// Command does the same with kubectl alone.
func (ch Change) Command() string {
	where := fmt.Sprintf("etcdclusters.quorate.dev %s -n %s", ch.Cluster.Name, ch.Cluster.Namespace)
	if ch.Spec != nil {
		return fmt.Sprintf("kubectl patch %s --type=merge -p %s", where, reasons.ShellQuote(string(ch.Patch())))
	}
	var list []string
	for name, value := range ch.Annotations {
		if value == nil {
			list = append(list, name+"-")
		} else {
			list = append(list, name+"="+reasons.ShellQuote(fmt.Sprint(value)))
		}
	}
	return fmt.Sprintf("kubectl annotate --overwrite %s %s", where, strings.Join(list, " "))
}

// AsSpecified reports whether the cluster is as its spec asks, and nothing is left to do.
func AsSpecified(c *v1alpha1.EtcdCluster) bool {
	return meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
}

// Fields of the spec that are changed.
const (
	FieldPaused      = "paused"
	FieldHibernated  = "hibernated"
	FieldRestartedAt = "restartedAt"
)
