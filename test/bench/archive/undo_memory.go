package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime/debug"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/plugin/undo"
)

const (
	// pluginArgument makes this program act as the plugin, which itself cannot run without Kubernetes.
	pluginArgument = "as-plugin"
	// pluginRest is set aside for the plugin's Kubernetes client and port forwards.
	pluginRest  = 40 << 20
	pluginLimit = 200
	largePrefix = "/large/"
)

// undoMemory measures history and undo for one deletion of many small keys, and of more large values than may fit.
func undoMemory(ctx context.Context, b *bench) ([]line, error) {
	w, err := b.world(ctx, "--unsafe-no-fsync")
	if err != nil {
		return nil, err
	}
	defer w.close()
	large := int(b.data / 4 >> 20)
	if err := w.putBatches(ctx, largePrefix+"a/", large, 1, 1<<20); err != nil {
		return nil, err
	}
	if err := w.putBatches(ctx, largePrefix+"b/", 3*b.keys, maxTxnOps, 0); err != nil {
		return nil, err
	}
	deletion, err := w.client.Delete(ctx, largePrefix, clientv3.WithPrefix())
	if err != nil {
		return nil, fmt.Errorf("delete the keys: %w", err)
	}
	peak, err := peakOfPlugin(ctx)
	if err != nil {
		return nil, err
	}
	what := fmt.Sprintf("memory of history and undo with %d keys, %d of them of 1 MiB", deletion.Deleted, large)
	b.gate.Limit(what+", MiB", float64((peak+pluginRest)>>20), pluginLimit)
	return []line{{what, megabytes(peak), "without " + megabytes(pluginRest) + " allowed for the rest of the plugin"}},
		w.hasKeys(ctx, largePrefix, deletion.Deleted)
}

func peakOfPlugin(ctx context.Context) (bytes int64, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	plugin := exec.CommandContext(ctx, self, pluginArgument)
	plugin.Stderr = os.Stderr
	status, err := plugin.Output()
	if err != nil {
		return 0, fmt.Errorf("run history and undo: %w", err)
	}
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(peak, &bytes)
	return bytes << 10, err
}

// actAsPlugin reads the history, undoes its largest deletion, and prints the kernel's figures for this process.
func actAsPlugin(ctx context.Context) error {
	debug.SetMemoryLimit(undo.MemoryLimit)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{"http://" + etcdAddress}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	c, table := undo.New(client), &undo.Table{}
	// The large values come in fragments, and the small keys do not.
	for _, part := range []string{"a/", "b/"} {
		*table = undo.Table{Out: io.Discard}
		keys := query.Range{Prefix: []byte(largePrefix + part)}
		if table.History, err = c.History(ctx, keys, undo.Target{Revision: 1}, time.Now()); err != nil {
			return err
		}
		if err := table.History.Read(ctx, table.Add); err != nil {
			return err
		}
	}
	suggestions, hint := table.Suggestions()
	if len(suggestions) == 0 {
		return fmt.Errorf("history suggests no undo: %s", hint)
	}
	if err := bringBack(ctx, c, largePrefix, suggestions[0].Revert[0].First); err != nil {
		return err
	}
	status, err := os.ReadFile("/proc/self/status")
	fmt.Printf("%s", status)
	return err
}
