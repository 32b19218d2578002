package undo

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const (
	// A leaf of bbolt takes whole pages, and has at least two records. etcd fills it to 90% (backend/batch_tx.go).
	pageSize, pageFill, pageHeader, recordOverhead = 4096, 3686, 16, 64
	spaceTimeout                                   = 25 * time.Second
	mebibyte                                       = 1 << 20
)

// storedSize estimates what a write adds to the database.
func storedSize(s step) int64 {
	record := len(s.Key) + len(s.Value) + recordOverhead
	inLeaf := max(2, pageFill/record)
	pages := (inLeaf*record + pageHeader + pageSize - 1) / pageSize
	return int64(pages * pageSize / inLeaf)
}

// space is the size of a member's database in bytes. The quota is 0 if it is unknown.
type space struct{ file, inUse, quota int64 }

// QuotaError refuses a plan that would raise the NOSPACE alarm, which stops the writes of all clients.
type QuotaError struct {
	space
	needed int64
}

func (e *QuotaError) Error() string {
	return fmt.Sprintf("nothing was written: the undo needs about %.1f MiB, and the database already takes %.1f of its "+
		"quota of %.1f MiB, because deleted values still count. A full database rejects the writes of all clients.\n"+
		"Raise spec.etcd.quotaBackendBytes of the EtcdCluster to at least %dMi, and spec.storage.size if the status asks "+
		"for it. Then run this command again.\nDo not compact: without an archive, that destroys the old values",
		float64(e.needed)/mebibyte, float64(e.file)/mebibyte, float64(e.quota)/mebibyte, e.Enough()/mebibyte)
}

// Enough returns a quota that leaves room after the undo.
func (e *QuotaError) Enough() int64 { return ((e.file+e.needed)*3/2/mebibyte + 1) * mebibyte }

// CheckQuota returns a QuotaError if the plan did not fit when it was made.
func (p *Plan) CheckQuota() error {
	// etcd reuses free pages, but compares the whole file plus the request with its quota (storage/quota.go).
	needed := p.stored + p.stored/10
	peak := max(p.space.file, p.space.inUse+needed) + min(needed, batchBytes)
	if p.space.quota > 0 && peak >= p.space.quota && p.Counts[Create]+p.Counts[Update] > 0 {
		return &QuotaError{space: p.space, needed: needed}
	}
	return nil
}

// readSpace asks a member. The status of etcd 3.5 has no quota, and some releases show it only to root.
func (c *Cluster) readSpace(ctx context.Context) (s space) {
	ctx, cancel := context.WithTimeout(ctx, spaceTimeout)
	defer cancel()
	if status, err := call(ctx, c.maintenance.Status, &pb.StatusRequest{}, 1); err == nil && status.GetDbSizeQuota() > 0 {
		return space{file: status.GetDbSize(), inUse: status.GetDbSizeInUse(), quota: status.GetDbSizeQuota()}
	}
	if c.Metrics == nil {
		return s
	}
	page, err := c.Metrics(ctx)
	if err != nil {
		return s
	}
	gauge := func(name string) int64 {
		_, rest, _ := strings.Cut(string(page), "\n"+name+" ")
		text, _, _ := strings.Cut(rest, "\n")
		value, _ := strconv.ParseFloat(text, 64) // 0 means unknown
		return int64(value)
	}
	return space{
		file: gauge("etcd_mvcc_db_total_size_in_bytes"), inUse: gauge("etcd_mvcc_db_total_size_in_use_in_bytes"),
		quota: gauge("etcd_server_quota_backend_bytes"),
	}
}
