package archive

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/store"
)

// listRestoreTests adds the restore tests that a lineage has passed. A failed read does not hide what can be restored.
func (idx LineageIndex) listRestoreTests(ctx context.Context, storage store.Store, to *contents.Lineage) {
	proofs, err := idx.readProofs(ctx, storage)
	if err != nil {
		to.RestoreTestsError = err.Error()
	}
	for _, p := range proofs {
		if p.Etcd != "" { // otherwise no etcd was started
			to.RestoreTests = append(to.RestoreTests, contents.RestoreTest{
				Time: p.At.UTC().Truncate(time.Second), Revision: p.Revision, Keys: p.Keys, Etcd: p.Etcd, HashMatched: p.Hash,
			})
		}
	}
}
