package undo

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/plugin/objects"
)

// settleTime is how long controllers get to delete what they would.
const settleTime = 10 * time.Second

// CheckObjects waits, and returns an error unless the Kubernetes objects that a plan has created are still there.
func (c *Cluster) CheckObjects(ctx context.Context, p *Plan, out io.Writer) error {
	written, err := c.probe(ctx, p.Keys, 0)
	if err != nil {
		return err
	}
	created := slices.DeleteFunc(slices.Clone(p.objects), func(d objects.Decision) bool {
		return d.Verdict != objects.Create || d.Replaceable
	})
	fmt.Fprintf(out, "Checking for %s that the objects stay.\n", settleTime)
	if !etcd.Sleep(ctx, settleTime) {
		return ctx.Err()
	}
	lost, err := c.lostObjects(ctx, created, written.GetRevision())
	if err != nil {
		return fmt.Errorf("check the objects: %w", err)
	}
	if len(lost) == 0 {
		fmt.Fprintln(out, "They are still there.")
		return nil
	}
	fmt.Fprintf(out, "Deleted again (%d):\n", len(lost))
	p.printByKind(out, lost)
	return fmt.Errorf("%s did not stay. Restart kube-controller-manager, because its garbage collector remembers "+
		"deleted owners, and suspend whatever prunes them, such as Argo CD or Flux. Then run the command above",
		count(len(lost), "object"))
}

// lostObjects returns those that are gone, are being deleted, or were replaced after a revision.
func (c *Cluster) lostObjects(ctx context.Context, all []objects.Decision, revision int64) ([]objects.Decision, error) {
	const together = 8 // fits into a response even if all have the largest size
	var lost []objects.Decision
	for some := range slices.Chunk(all, together) {
		var batch []step
		for _, d := range some {
			batch = append(batch, step{Key: d.Key})
		}
		response, err := call(ctx, c.kv.Txn, reads(batch), len(batch))
		if err != nil {
			return nil, err
		}
		for i, d := range some {
			now := response.GetResponses()[i].GetResponseRange().GetKvs()
			if len(now) == 0 || now[0].GetCreateRevision() > revision || !d.Stays(now[0].GetValue()) {
				lost = append(lost, d)
			}
		}
	}
	return lost, nil
}
