package change

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/plugin/access"
	"github.com/quorate/quorate/internal/plugin/cli"
)

type compactOptions struct {
	cli.ChangeOptions

	keep int64
}

// NewCompactCommand returns the compact command.
func NewCompactCommand(p *cli.Plugin) *cobra.Command {
	var o compactOptions
	cmd := &cobra.Command{
		Use:   "compact CLUSTER",
		Short: "Drop old revisions, which frees the space of deleted and overwritten values",
		Long: "Drop old revisions permanently. Current values stay, but watches and reads at older revisions fail.\n" +
			"Deleted and overwritten values count toward the quota until they are compacted. During a NOSPACE\n" +
			"alarm, the operator then defragments the members and disarms the alarm.",
		Example: "  kubectl quorate compact demo\n  kubectl quorate compact demo --keep 1000",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.CompleteClusters,
		RunE: func(cmd *cobra.Command, args []string) error { return compact(cmd.Context(), p, o, args[0]) },
	}
	cmd.Flags().Int64Var(&o.keep, "keep", 1, "number of latest revisions to keep")
	o.AddConfirmation(cmd)
	return cmd
}

func compact(ctx context.Context, p *cli.Plugin, o compactOptions, name string) error {
	if o.keep < 1 {
		return errors.New("--keep must be at least 1, because the latest revision holds the current values")
	}
	return access.WithClient(ctx, p, name, "", func(etcd *clientv3.Client, _ []access.Member) error {
		return compactWith(ctx, p, o, name, etcd)
	})
}

func compactWith(ctx context.Context, p *cli.Plugin, o compactOptions, name string, etcd clientv3.KV) error {
	revision, err := compactionRevision(ctx, etcd, o.keep)
	if err != nil {
		return err
	}
	if !o.Yes {
		question := fmt.Sprintf("This permanently drops all revisions of %s before %d. No member stops, and current "+
			"values stay.\nWatchers that are further behind must start again, and only a backup can undo earlier changes.",
			name, revision)
		if err := p.Confirm(ctx, question, name); err != nil {
			return err
		}
	}
	// Even if the revision is compacted already, a physical compaction makes the member report the space that is free.
	if _, err := etcd.Compact(ctx, revision, clientv3.WithCompactPhysical()); err != nil &&
		!errors.Is(err, rpctypes.ErrCompacted) {
		return fmt.Errorf("compact to revision %d: %w", revision, access.ExplainAuth(err))
	}
	fmt.Fprintf(p.Out, "%s is compacted to revision %d. To see what the operator does next: kubectl quorate status %s "+
		"-n %s\n", name, revision, name, p.Namespace)
	return nil
}

// compactionRevision returns the revision up to which a compaction keeps that many.
func compactionRevision(ctx context.Context, etcd clientv3.KV, keep int64) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, access.RequestTimeout)
	defer cancel()
	latest, err := etcd.Get(ctx, "health", clientv3.WithCountOnly())
	if err != nil {
		return 0, fmt.Errorf("read the latest revision: %w", access.ExplainAuth(err))
	}
	revision := state.CompactionRevision(latest.Header.Revision, keep)
	if revision < 1 {
		return 0, fmt.Errorf("the latest revision is %d, so --keep %d leaves nothing to drop", latest.Header.Revision, keep)
	}
	return revision, nil
}
