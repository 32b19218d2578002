package node

import (
	"context"
	"errors"

	"github.com/quorate/quorate/hack/kube/internal/layout"
	"github.com/quorate/quorate/hack/kube/internal/volume"
)

// Blackout kills nodes, and their volumes forget all that was not synced. After Kill alone the host's page cache still
// has it.
func (n Nodes) Blackout(ctx context.Context, numbers []int) error {
	// The links go first, so that no process can tell another node about its failing disk.
	for _, number := range numbers {
		if err := n.SetLink(ctx, number, false); err != nil && !errors.Is(err, ErrDown) {
			return err
		}
	}
	store := volume.Store{Disks: n.Layout.Disks(), Mounts: n.Layout.Volumes()}
	var failures []error
	for _, number := range numbers {
		node := layout.NodeName(number)
		volumes, err := store.CutPower(ctx, node)
		failures = append(failures, err, n.Kill(ctx, number))
		for _, name := range volumes {
			failures = append(failures, store.Remount(ctx, node, name))
		}
	}
	return errors.Join(failures...)
}
