package salvage

import (
	"context"

	"github.com/quorate/quorate/internal/etcd/localetcd"
)

// replay starts etcd on the copy as the only member, which applies the whole log to the database, and then stops it.
func (j Job) replay(ctx context.Context) error {
	s := localetcd.Server{
		Program: j.Etcd, Dir: j.copied(), FirstPort: j.FirstPort, Flags: []string{"--name=salvage", "--force-new-cluster"},
	}
	return s.Serve(ctx, func(context.Context) error { return nil })
}
