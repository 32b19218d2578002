package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
)

func recoverCommand(p *plugin) *cobra.Command {
	var o changeOptions
	cmd := &cobra.Command{
		Use:   "recover CLUSTER",
		Short: "Agree to a recovery after a majority has lost its data",
		Long: "Show what is left after a majority of the members has lost its data for good, and what would be done.\n" +
			"Nothing happens before you have agreed. For each missing member that may still run somewhere you have to\n" +
			"vouch.",
		Example: "  kubectl quorate recover demo",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return p.recover(cmd.Context(), o, args[0]) },
	}
	o.addFlags(cmd)
	return cmd
}

func (p *plugin) recover(ctx context.Context, o changeOptions, name string) error {
	c, err := p.cluster(ctx, name)
	if err != nil {
		return err
	}
	loss := c.Status.QuorumLoss
	if loss == nil {
		return fmt.Errorf("%s has not lost a majority of its data, as far as the operator knows, so there is nothing to "+
			"agree to: kubectl quorate status %s", name, name)
	}
	fmt.Fprint(p.out, lossText(*loss))
	if ptr.Deref(loss.Recovering, false) {
		fmt.Fprintln(p.err, "The plan is being carried out.")
		return p.follow(ctx, c, p.source.Now(), recovered)
	}
	if o.dryRun {
		return p.carryOut(ctx, o, change{cluster: c, spec: consent(*loss)})
	}
	for _, m := range loss.Missing {
		if ptr.Deref(m.Fenced, false) {
			continue
		}
		question := fmt.Sprintf("%s may still run%s. Were it to come back, two clusters would take writes. Make sure that "+
			"it never runs again.", m.Name, onNode(m))
		if err := p.confirm(question, m.Name); err != nil {
			return err
		}
	}
	if err := p.confirm("By its id you agree to the plan above.", loss.ID); err != nil {
		return err
	}
	return p.carryOut(ctx, o, change{cluster: c, spec: consent(*loss), done: recovered})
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
	return "recovered: the cluster serves with the data that was left", c.Status.QuorumLoss == nil && asSpecified(c) &&
		meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionAvailable)
}

// lossText is what is left, what is missing, and what would be done.
func lossText(loss v1alpha1.QuorumLossStatus) string {
	var b strings.Builder
	fmt.Fprintf(&b, "A majority of the members has lost its data. Loss %s\n\nWhat is left:\n", loss.ID)
	for _, s := range loss.Survivors {
		mark := ""
		if s.Name == ptr.Deref(loss.Chosen, "") {
			mark = "  <- the newest, which is taken"
		}
		fmt.Fprintf(&b, "  %s  its log ends with entry %d of term %d, %d are known to be acknowledged%s\n", s.Name,
			ptr.Deref(s.Index, 0), ptr.Deref(s.Term, 0), ptr.Deref(s.Committed, 0), mark)
	}
	if len(loss.Survivors) == 0 {
		b.WriteString("  nothing\n")
	}
	b.WriteString("What is missing:\n")
	for _, m := range loss.Missing {
		fence := "may still run: you have to vouch for it"
		if ptr.Deref(m.Fenced, false) {
			fence = "cannot run again"
		}
		fmt.Fprintf(&b, "  %s%s  %s. It %s\n", m.Name, onNode(m), view.Clean(m.Reason), fence)
	}
	b.WriteString("What would be done:\n")
	for i, step := range loss.Plan {
		fmt.Fprintf(&b, "  %d. %s\n", i+1, view.Clean(step))
	}
	fmt.Fprintf(&b, "What may be lost:\n  %s\n\n"+
		"Bring a missing member back if you can: its volume is worth more than any recovery.\n", view.Clean(loss.MayBeLost))
	return b.String()
}
