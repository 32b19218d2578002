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
		Short: "Save all data to this machine, or under a name in an archive",
		Long: "Save a snapshot of all data to a file of this machine, and check it by the sum that etcd sends along. A\n" +
			"follower is asked, so that the leader has less to do. The file holds everything that is in etcd: keep it\n" +
			"safe.\n\n" +
			"With --name the present state is kept in the cluster's EtcdArchive instead, until the EtcdBackup of that\n" +
			"name is deleted.",
		Example: "  kubectl quorate backup demo --to demo.db\n  kubectl quorate backup demo --name before-upgrade",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: p.completeClusters,
		RunE: func(cmd *cobra.Command, args []string) error {
			if name != "" {
				return p.backupInArchive(cmd.Context(), args[0], name, archive)
			}
			if to == "" {
				to = fmt.Sprintf("%s-%s.db", args[0], time.Now().Format("20060102-150405"))
			}
			return p.backup(cmd.Context(), args[0], member, to)
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "file to write; default CLUSTER-TIME.db. One that exists is left alone")
	cmd.Flags().StringVar(&member, "member", "", "ask this member")
	cmd.Flags().StringVar(&name, "name", "", "keep the state in the archive, as an EtcdBackup of this name")
	cmd.Flags().StringVar(&archive, "archive", "", "the EtcdArchive for --name; needed when the cluster has several")
	cmd.MarkFlagsMutuallyExclusive("to", "name")
	return cmd
}

func (p *plugin) backup(ctx context.Context, name, member, to string) error {
	if _, err := os.Stat(to); err == nil {
		return fmt.Errorf("%s exists: choose another name", to)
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
	fmt.Fprintf(p.err, "%s sends its database\n", a.members[0].pod.Name)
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
	fmt.Fprintf(p.out, "%s  %s, sum is right (sha256 %.16s...), %s\n", to, view.Bytes(size), sum,
		view.Age(time.Since(began)))
	return nil
}

// client speaks to the members through their addresses on this machine.
func (a *access) client() (*clientv3.Client, error) {
	config := clientv3.Config{DialTimeout: 10 * time.Second, Logger: zap.NewNop()}
	config.Username, config.Password = userOf(os.Getenv)
	for _, m := range a.members {
		config.Endpoints = append(config.Endpoints, m.address)
	}
	if a.dir != "" {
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
