package main

import (
	"context"
	"fmt"
	"maps"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/recorder"
)

const settingsPrefix = "/config/"

// settings are the keys that are written at the start, deleted, and restored.
func settings() map[string]string {
	keys := map[string]string{}
	for i := range 100 {
		keys[fmt.Sprintf("%sservice-%d", settingsPrefix, i)] = fmt.Sprintf("port=%d", 8000+i)
	}
	return keys
}

// put writes keys to the demo's cluster in one transaction.
func (d *demo) put(ctx context.Context, keys map[string]string) error {
	var puts []clientv3.Op
	for key, value := range keys {
		puts = append(puts, clientv3.OpPut(key, value))
	}
	leader, err := d.leader(ctx)
	if err != nil {
		return err
	}
	return d.request(ctx, leader.Name, func(ctx context.Context, etcd *clientv3.Client) error {
		_, err := etcd.Txn(ctx).Then(puts...).Commit()
		return err
	})
}

// read returns the keys under a prefix. The member answers from its own data, once it has caught up with the leader.
func (d *demo) read(ctx context.Context, member, prefix string) (map[string]string, error) {
	found := map[string]string{}
	err := d.request(ctx, member, func(ctx context.Context, etcd *clientv3.Client) error {
		response, err := etcd.Get(ctx, prefix, clientv3.WithPrefix())
		if err != nil {
			return err
		}
		for _, kv := range response.Kvs {
			found[string(kv.Key)] = string(kv.Value)
		}
		return nil
	})
	return found, err
}

// request retries a request to one member. Each attempt connects again, because a port forward does not survive a
// refused connection.
func (d *demo) request(ctx context.Context, member string, do func(context.Context, *clientv3.Client) error) error {
	return d.eventually(ctx, func(ctx context.Context) string {
		if missing := d.memberReady(ctx, member); missing != "" {
			return missing
		}
		ctx, cancel := context.WithTimeout(ctx, d.patience/20)
		defer cancel()
		members := d.env.Members(clusterKey)
		defer members.Close()
		etcd, err := members.Client(ctx, member)
		if err == nil {
			err = do(ctx, etcd)
		}
		if err != nil {
			return member + ": " + err.Error()
		}
		return ""
	})
}

// count compares what each member holds with what etcd acknowledged. That includes the restored keys.
func (d *demo) count(ctx context.Context) error {
	if err := d.writer.MoreAcknowledged(ctx, 1); err != nil {
		return err
	}
	record := d.writer.Stop()
	maps.Copy(record.Acknowledged, settings())
	list, err := d.members.Listed(ctx)
	if err != nil {
		return err
	}
	var held []map[string]string
	for _, member := range list.Members {
		keys, err := d.read(ctx, member.Name, "/")
		if err != nil {
			return err
		}
		held = append(held, keys)
	}
	return d.report(record.Acknowledged, held, seconds(record.LongestGap))
}

// report prints the result, and fails if any member lacks an acknowledged write or holds another value.
func (s *screen) report(acknowledged map[string]string, members []map[string]string, pause string) error {
	lost := recorder.Lost(acknowledged, members...)
	s.say("%d writes acknowledged, %d lost, checked on %d members. The longest pause was %s.",
		len(acknowledged), len(lost), len(members), pause)
	if len(lost) > 0 {
		return fmt.Errorf("acknowledged writes were lost, such as %s", lost[0])
	}
	return nil
}
