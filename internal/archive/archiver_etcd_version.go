package archive

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// releaseTime is how long one member may take to report its version before the next one is asked.
const releaseTime = 3 * time.Second

// releaseOf returns the etcd version of the first member that responds.
func releaseOf(ctx context.Context, client *clientv3.Client) (string, error) {
	var failed error
	for _, endpoint := range client.Endpoints() {
		ctx, cancel := context.WithTimeout(ctx, releaseTime)
		status, err := client.Status(ctx, endpoint)
		cancel()
		if err == nil {
			return status.Version, nil
		}
		failed = errors.Join(failed, err)
	}
	return "", fmt.Errorf("ask for etcd's version: %w", failed)
}
