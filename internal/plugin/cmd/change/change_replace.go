package change

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/reasons"
	"github.com/quorate/quorate/internal/plugin/cli"
)

// NewReplaceCommand returns the replace command.
func NewReplaceCommand(p *cli.Plugin) *cobra.Command {
	var o cli.ChangeOptions
	cmd := &cobra.Command{
		Use:   "replace CLUSTER MEMBER",
		Short: "Replace a member with a new one on a new volume",
		Long: "Replace a member with a new one that copies the data to a new volume. A healthy member is removed\n" +
			"only after its replacement becomes a voter. The old volume is deleted once all members are\n" +
			"healthy. If the command fails or is interrupted, it withdraws the request.",
		Example: "  kubectl quorate replace demo demo-1",
		Args:    cobra.ExactArgs(2), ValidArgsFunction: p.CompleteMembers,
		RunE: func(cmd *cobra.Command, args []string) error {
			return replace(cmd.Context(), p, o, args[0], args[1])
		},
	}
	o.AddFlags(cmd)
	o.AddConfirmation(cmd)
	return cmd
}

func replace(ctx context.Context, p *cli.Plugin, o cli.ChangeOptions, name, member string) error {
	c, err := p.Cluster(ctx, name)
	if err != nil {
		return err
	}
	m, err := memberOf(c, member)
	if err != nil {
		return err
	}
	p.WarnIfSuspended(c)
	if !o.Yes && !o.DryRun {
		if err := p.Confirm(ctx, replacementQuestion(c, m), member); err != nil {
			return err
		}
	}
	r := &replacement{before: c, old: m}
	return p.Request(ctx, o, cli.Request{
		Cluster: c, Annotation: v1alpha1.AnnotationReplaceMember, Value: ptr.Deref(m.ID, ""),
		Done: r.done, Advances: r.advances, Patience: replacePatience,
	})
}

func replacementQuestion(c *v1alpha1.EtcdCluster, m v1alpha1.MemberStatus) string {
	fate := "It is unhealthy, so it is removed first, unless it responds again before that."
	switch {
	case cli.IsHibernated(c):
		fate = "If it is healthy after waking, it stops only once its replacement is a voter."
	case m.Health == v1alpha1.HealthHealthy:
		fate = "It is healthy, so it stops only once its replacement is a voter."
	}
	return fmt.Sprintf("%s (ID %s, volume %s) will be replaced by a new member with a copy of the data, and its volume "+
		"will be deleted. %s", m.Name, ptr.Deref(m.ID, ""), ptr.Deref(m.Volume, "none"), fate)
}

// replacePatience outlasts the minute that the operator gives an unhealthy member before it removes it.
const replacePatience = 90 * time.Second

// replacement follows a requested replacement in the status.
type replacement struct {
	before *v1alpha1.EtcdCluster
	old    v1alpha1.MemberStatus
	// voters is their number at the last check.
	voters int
}

// done does not need Ready, which another change may keep False. If there was none, it also waits until the new member
// has the old one's name.
func (r *replacement) done(c *v1alpha1.EtcdCluster) (string, bool) {
	joined := slices.ContainsFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool {
		return !lists(r.before, m) && m.Role == v1alpha1.RoleVoter && m.Health == v1alpha1.HealthHealthy &&
			(m.Name == r.old.Name || !cli.AsSpecified(r.before))
	})
	had := voterCount(r.before)
	wanted := int(ptr.Deref(c.Spec.Replicas, int32(had)))
	whole := voterCount(c) >= min(had, wanted) && voterCount(c) <= max(had, wanted)
	return r.old.Name + " has been replaced", !lists(c, r.old) && (cli.AsSpecified(c) || (joined && whole))
}

// advances reports whether a voter has just joined or left, or a new member is copying the data with no known problem.
func (r *replacement) advances(c *v1alpha1.EtcdCluster) bool {
	changed := r.voters != voterCount(c)
	r.voters = voterCount(c)
	return changed || slices.ContainsFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool {
		holdsUp := func(w v1alpha1.Wait) bool {
			old := slices.ContainsFunc(r.before.Status.Waits, func(o v1alpha1.Wait) bool { return o.Reason == w.Reason })
			return reasons.HoldsUp(w) && (!old || slices.Contains(w.Members, m.Name))
		}
		return !lists(r.before, m) && m.Role != v1alpha1.RoleVoter && !slices.ContainsFunc(c.Status.Waits, holdsUp)
	})
}

// lists reports whether the status has a member with the same ID.
func lists(c *v1alpha1.EtcdCluster, m v1alpha1.MemberStatus) bool {
	return slices.ContainsFunc(c.Status.Members, func(o v1alpha1.MemberStatus) bool { return ptr.Equal(o.ID, m.ID) })
}

func voterCount(c *v1alpha1.EtcdCluster) (n int) {
	for _, m := range c.Status.Members {
		if m.Role == v1alpha1.RoleVoter {
			n++
		}
	}
	return n
}
