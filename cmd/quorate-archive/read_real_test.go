//go:build integration

package main

import (
	"bytes"
	"context"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/cmd/quorate-archive/internal/driver"
	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/archive/archiver"
	"github.com/quorate/quorate/internal/archive/query"
	"github.com/quorate/quorate/internal/archive/store"
	"github.com/quorate/quorate/internal/archive/store/storetest"
	"github.com/quorate/quorate/test/etcdtest"
	"github.com/quorate/quorate/test/scope"
)

func TestRead_EncryptedArchiveMatchesEtcd(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server := etcdtest.Start(t, scope.EtcdMinor(), filepath.Join(t.TempDir(), "data"))
	client := server.Client()
	directory, err := store.NewDirectory(t.TempDir())
	must(err)
	identity, err := age.GenerateX25519Identity()
	must(err)
	secret := storetest.Secret(t, map[string]string{"identity": identity.String()})
	storage, err := driver.Encrypt(directory, filepath.Join(secret, "identity"))
	must(err)
	a, err := archiver.New(archiver.Options{
		Client: client, Metrics: []string{server.URL() + "/metrics"}, Store: storage, Work: t.TempDir(),
		Interval: time.Millisecond, Buffer: 1 << 30, Log: slog.New(slog.DiscardHandler),
	})
	must(err)
	_, err = client.Txn(t.Context()).Then(clientv3.OpPut("/app/b", "in the full copy"), clientv3.OpPut("/app/c", "gone")).Commit()
	must(err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- a.Run(ctx) }()
	etcdtest.Until(t, "there is a full copy", func() bool { return a.State().Revision > 0 })
	last, err := client.Txn(ctx).Then(clientv3.OpPut("/app/a", "in the log"), clientv3.OpDelete("/app/c"), clientv3.OpPut("/b", "")).Commit()
	must(err)
	etcdtest.Until(t, "the log is stored", func() bool { return a.State().Revision >= last.Header.Revision })
	stop()
	must(<-ended)

	q := query.Request{
		Kind: query.KindState, Cluster: last.Header.ClusterId, Revision: last.Header.Revision, Keys: query.Range{Prefix: []byte("/app/")},
	}
	var answer bytes.Buffer
	must(archive.Answer(t.Context(), storage, q, t.TempDir(), &answer))
	var got, want []string
	must(query.Read(&answer, func(m query.Message) error {
		if m.Key != nil {
			got = append(got, string(m.Key.Key), string(m.Key.Value))
		}
		return nil
	}))
	live, err := client.Get(t.Context(), "/app/", clientv3.WithPrefix())
	must(err)
	for _, kv := range live.Kvs {
		want = append(want, string(kv.Key), string(kv.Value))
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the keys (-etcd +archive):\n%s", diff)
	}
	if err := archive.Answer(t.Context(), driver.Unencrypted{Store: directory}, q, t.TempDir(), &answer); err == nil || !strings.Contains(err.Error(), "encrypted") {
		t.Errorf("without the identity: got %v, want a refusal", err)
	}
}
