package change

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/view"
)

// NewRecoverCommand returns the recover command.
func NewRecoverCommand(p *cli.Plugin) *cobra.Command {
	var o cli.ChangeOptions
	cmd := &cobra.Command{
		Use:   "recover CLUSTER",
		Short: "Approve disaster recovery after a majority has lost its data",
		Long: "Show the surviving data and the recovery plan after a majority of members have permanently lost\n" +
			"their data. Nothing happens until you approve the plan. You must confirm that each missing member\n" +
			"that is not fenced can never run again.",
		Example: "  kubectl quorate recover demo",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return recoverCluster(cmd.Context(), p, o, args[0]) },
	}
	o.AddFlags(cmd)
	return cmd
}

func recoverCluster(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, name string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	loss := c.Status.QuorumLoss
	if loss == nil && slices.ContainsFunc(c.Status.Waits, func(w v1alpha1.Wait) bool {
		return w.Reason == v1alpha1.ReasonUnmanagedMember && w.Subject != nil
	}) {
		return fmt.Errorf("there is no plan to approve yet, because the operator reads the members' volumes first. Try "+
			"again in a minute, or see kubectl quorate status %s", name)
	}
	if loss == nil {
		return fmt.Errorf("the operator has not detected that %s lost a majority of its data, so there is nothing to "+
			"approve: kubectl quorate status %s", name, name)
	}
	fmt.Fprint(p.Out, lossText(*loss))
	if ptr.Deref(loss.Recovering, false) {
		fmt.Fprintln(p.Err, "The recovery is already running.")
		return p.Follow(ctx, c, p.Source.Now(), recovered)
	}
	if o.DryRun {
		return p.CarryOut(ctx, o, cli.Change{Cluster: c, Spec: consent(*loss)})
	}
	for _, m := range loss.Missing {
		if ptr.Deref(m.Fenced, false) {
			continue
		}
		question := fmt.Sprintf("%s may still be running%s. If it came back, two clusters would accept writes (split "+
			"brain). Make sure that it never runs again.\n%s", m.Name, onNode(m), howToCheck(c, m))
		if err := p.Confirm(ctx, question, m.Name); err != nil {
			return err
		}
	}
	if err := p.Confirm(ctx, "Enter the quorum loss ID to approve the plan above.", loss.ID); err != nil {
		return err
	}
	return p.CarryOut(ctx, o, cli.Change{Cluster: c, Spec: consent(*loss), Done: recovered})
}

// howToCheck explains how to make sure that a member is gone. Kubernetes cannot prove it: a node that is cut off keeps
// running its containers, even after their Pods are deleted.
func howToCheck(c *v1alpha1.EtcdCluster, m v1alpha1.MissingStatus) string {
	pod := fmt.Sprintf("  Check that it has no Pod: kubectl get pod %s -n %s -o wide\n", reasons.ShellQuote(m.Name),
		c.Namespace)
	if m.Node == nil {
		return pod + "  Its node is not known, so check every node that is not Ready: kubectl get nodes\n" +
			"  Such a node may still run etcd. Power it off or delete the machine.\n"
	}
	return pod + fmt.Sprintf("  Check its node: kubectl get node %s\n"+
		"  A node that is NotReady or deleted may still run etcd. Confirm with your provider that the machine is powered\n"+
		"  off or deleted, or log in to it and check that this prints no container: crictl ps --name etcd\n",
		reasons.ShellQuote(*m.Node))
}

func onNode(m v1alpha1.MissingStatus) string {
	if m.Node == nil {
		return ""
	}
	return " on node " + *m.Node
}

// consent names the loss, and every missing member that is not fenced.
func consent(loss v1alpha1.QuorumLossStatus) map[string]any {
	recovery := map[string]any{"quorumLossID": loss.ID, "confirmMissing": nil}
	var missing []string
	for _, m := range loss.Missing {
		if !ptr.Deref(m.Fenced, false) {
			missing = append(missing, m.Name)
		}
	}
	if len(missing) > 0 {
		recovery["confirmMissing"] = missing
	}
	return map[string]any{"recovery": recovery}
}

func recovered(c *v1alpha1.EtcdCluster) (string, bool) {
	return "recovered: the cluster is serving the surviving data", c.Status.QuorumLoss == nil && cli.AsSpecified(c) &&
		meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionAvailable)
}

// lossText is what is left, what is missing, and what would be done.
func lossText(loss v1alpha1.QuorumLossStatus) string {
	var b strings.Builder
	what, none := "A majority of the members have lost their data", "none"
	own := func(m v1alpha1.MissingStatus) bool { return m.Reason != reasons.AddedByHand }
	if len(loss.Missing) > 0 && !slices.ContainsFunc(loss.Missing, own) {
		what = "The members are not a majority, because voters were added by hand"
	}
	if ptr.Deref(loss.Rebound, false) {
		what, none = "The data came back on other PersistentVolumes", "the members still run, so their logs are read later"
	}
	fmt.Fprintf(&b, "%s. Quorum loss ID: %s\n\nSurvivors:\n", what, loss.ID)
	for _, s := range loss.Survivors {
		mark := ""
		if s.Name == ptr.Deref(loss.Chosen, "") {
			mark = "  <- newest, will be used"
		}
		fmt.Fprintf(&b, "  %s  last log entry %d, term %d, committed %d%s\n", s.Name,
			ptr.Deref(s.Index, 0), ptr.Deref(s.Term, 0), ptr.Deref(s.Committed, 0), mark)
	}
	if len(loss.Survivors) == 0 {
		b.WriteString("  " + none + "\n")
	}
	if len(loss.Missing) > 0 {
		b.WriteString("Missing:\n")
	}
	for _, m := range loss.Missing {
		fence := "may still be running: you must confirm that it is not"
		if ptr.Deref(m.Fenced, false) {
			fence = "cannot run again"
		}
		fmt.Fprintf(&b, "  %s%s  %s. It %s\n", m.Name, onNode(m), view.Clean(m.Reason), fence)
	}
	b.WriteString("Plan:\n")
	for i, step := range loss.Plan {
		fmt.Fprintf(&b, "  %d. %s\n", i+1, view.Clean(step))
	}
	fmt.Fprintf(&b, "Possible data loss:\n  %s\n\n", view.Clean(loss.MayBeLost))
	if len(loss.Missing) > 0 {
		b.WriteString("Bring a missing member back if you can: that is safer than any recovery.\n")
	}
	return b.String()
}
