package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/plugin/view"
)

func backupCommand(p *plugin) *cobra.Command {
	var to, member, name, archive string
	cmd := &cobra.Command{
		Use:   "backup CLUSTER",
		Short: "Take a backup, to a local file or to the cluster's archive",
		Long: "Save an etcd snapshot to a local file and verify its checksum. The snapshot is taken from a\n" +
			"follower to spare the leader. The file contains all of the cluster's data, so store it securely.\n\n" +
			"With --name, create an EtcdBackup in the cluster's EtcdArchive instead. It is kept until you\n" +
			"delete the EtcdBackup.",
		Example: "  kubectl quorate backup demo --to demo.db\n  kubectl quorate backup demo --name before-upgrade",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			if name != "" {
				return p.backupInArchive(cmd.Context(), args[0], name, archive)
			}
			if to == "" {
				to = fmt.Sprintf("%s-%s.db", args[0], time.Now().UTC().Format("20060102-150405Z"))
			}
			return p.backup(cmd.Context(), args[0], member, to)
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "output file, which must not exist; defaults to CLUSTER-TIME.db")
	cmd.Flags().StringVar(&member, "member", "", "member to take the snapshot from")
	cmd.Flags().StringVar(&name, "name", "", "create an EtcdBackup with this name instead of a local file")
	cmd.Flags().StringVar(&archive, "archive", "", "EtcdArchive to use with --name, if the cluster has several")
	cmd.MarkFlagsMutuallyExclusive("to", "name")
	return cmd
}

func (p *plugin) backup(ctx context.Context, name, member, to string) error {
	if _, err := os.Stat(to); err == nil {
		return fmt.Errorf("%s already exists: choose another name", to)
	}
	a, err := p.reach(ctx, name, member)
	if err != nil {
		return err
	}
	defer a.close()
	a.members = a.members[:1]
	etcd, err := a.client()
	if err != nil {
		return err
	}
	defer func() { _ = etcd.Close() }() // everything was read
	began := time.Now()
	fmt.Fprintf(p.err, "Downloading a snapshot from %s\n", a.members[0].pod.Name)
	snapshot, err := etcd.SnapshotWithVersion(ctx)
	if err != nil {
		return fmt.Errorf("ask %s for a snapshot: %w", a.members[0].pod.Name, explained(err))
	}
	part := to + ".part"
	size, sum, err := saveSnapshot(snapshot.Snapshot, part)
	if err == nil {
		err = os.Rename(part, to)
	}
	if err != nil {
		_ = os.Remove(part) // it may not be there
		return fmt.Errorf("save the snapshot: %w", explained(err))
	}
	fmt.Fprintf(p.out, "%s  %s, checksum verified (sha256 %.16s...), %s\n", to, view.Bytes(size), sum,
		view.Age(time.Since(began)))
	return nil
}

// client connects to the members through their port forwards.
func (a *access) client() (*clientv3.Client, error) {
	config := clientv3.Config{
		DialTimeout: 10 * time.Second, Logger: zap.NewNop(),
		// Without pings, a member that freezes would keep getting its share of the requests.
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 10 * time.Second,
	}
	config.Username, config.Password = userOf(os.Getenv)
	if a.user != nil {
		config.Username, config.Password = a.credentials.User, a.credentials.Password
	}
	for _, m := range a.members {
		config.Endpoints = append(config.Endpoints, m.address)
	}
	if a.secure {
		var err error
		if config.TLS, err = a.credentials.TLS(); err != nil {
			return nil, err
		}
	}
	etcd, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("connect to etcd: %w", err)
	}
	return etcd, nil
}
