//go:build integration

package etcd_test

import (
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

// keys are written so many times each. Their format takes a number.
type keys struct {
	format              string
	count, bytes, times int
}

func (k keys) write(t *testing.T, c *clientv3.Client) {
	t.Helper()
	value := strings.Repeat("x", k.bytes)
	for range k.times {
		var puts []clientv3.Op
		for i := range k.count {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf(k.format, i), value))
			if len(puts) < 64 && i < k.count-1 {
				continue
			}
			if _, err := c.Txn(t.Context()).Then(puts...).Commit(); err != nil {
				t.Fatal(err)
			}
			puts = nil
		}
	}
}

// Counting keys and revisions would misjudge most of these databases.
func TestCurrentSize_TellsKeysFromHistory(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		written []keys
		// least and most are percentages of the database.
		least, most int64
	}{
		"large values":                    {[]keys{{"/data/%06d", 1000, 10_000, 1}}, 85, 115},
		"values of just over half a page": {[]keys{{"/data/%06d", 2000, 2100, 1}}, 85, 115},
		"small values":                    {[]keys{{"\xff\xff%d", 20_000, 50, 1}}, 85, 115},
		"and many small overwrites":       {[]keys{{"/a/%d", 60, 10, 100}, {"/data/%06d", 1000, 10_000, 1}}, 85, 115},
		"each key written twice":          {[]keys{{"/data/%06d", 2000, 1000, 2}}, 40, 60},
		"one large key among small ones":  {[]keys{{"/a%d", 1, 500_000, 20}, {"/a0/%06d", 5000, 10, 1}}, 5, 15},
		"an empty database":               {nil, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := etcdtest.Start(t, scope.EtcdMinor(), t.TempDir(), "--backend-batch-limit=10")
			writer := server.Client()
			for _, k := range tt.written {
				k.write(t, writer)
			}
			pool := etcd.NewPool(etcd.PoolOptions{})
			defer pool.Close()
			client, err := pool.Client(etcd.Target{
				Cluster: "ns/demo", PodUID: "a", Address: strings.TrimPrefix(server.URL(), "http://"),
			})
			if err != nil {
				t.Fatal(err)
			}
			size, err := client.CurrentSize(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			status, err := writer.Status(t.Context(), server.URL())
			if err != nil {
				t.Fatal(err)
			}
			share := 100 * size / status.DbSizeInUse
			if t.Logf("%d%% of %d bytes", share, status.DbSizeInUse); share < tt.least || share > tt.most {
				t.Errorf("want %d%% to %d%%", tt.least, tt.most)
			}
		})
	}
}
