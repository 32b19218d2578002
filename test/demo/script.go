package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/framework"
)

// cluster is the name in the sample.
const cluster = "demo"

type step struct {
	title string
	do    func(context.Context) error
}

// steps is the script. The client writes from the end of the first step until the last one. The backup starts after
// the membership changes, because each of them restarts the archiver.
func (d *demo) steps() []step {
	return []step{
		{"Create a cluster of three members, and start a client that writes until the end.", d.create},
		{"Scale to five members.", d.scale},
		{"Destroy the leader's volume. Quorate replaces the member.", d.destroyVolume},
		{"Turn on continuous backup, and then delete keys by mistake.", d.deleteKeys},
		{"Find the mistake, and undo it.", d.undoDeletion},
		{"Check the cluster.", d.status},
		{"Stop the client, and read every acknowledged write back from every member.", d.count},
	}
}

func (d *demo) play(ctx context.Context) error {
	defer func() {
		if d.writer != nil {
			d.writer.Stop()
		}
	}()
	start := time.Now()
	d.print("The commands below run in the namespace %s.", namespace)
	for i, s := range d.steps() {
		d.print("\n%d. %s", i+1, s.title)
		if err := d.within(ctx, s.do); err != nil {
			return fmt.Errorf("step %d: %w", i+1, err)
		}
	}
	d.print("\nThese steps took %s. The cluster is still running. Try:\n%s%s",
		seconds(time.Since(start)), d.suggestions(), d.cleanup())
	return nil
}

func (d *demo) create(ctx context.Context) error {
	if _, err := d.command(ctx, "apply", "-f", "config/samples/etcdcluster_demo.yaml"); err != nil {
		return err
	}
	if err := d.follow(ctx, framework.Ready); err != nil {
		return err
	}
	d.writer = d.members.Write(context.WithoutCancel(ctx), 50*time.Millisecond)
	return d.put(ctx, settings())
}

func (d *demo) scale(ctx context.Context) error {
	if _, err := d.command(ctx, "scale", "etcdclusters.quorate.dev", cluster, "--replicas=5"); err != nil {
		return err
	}
	return d.follow(ctx, framework.Ready)
}

func (d *demo) destroyVolume(ctx context.Context) error {
	victim, err := d.leader(ctx)
	if err != nil {
		return err
	}
	_, err = d.command(ctx, "delete", "pvc/"+*victim.Volume, "pod/"+victim.Name, "--now", "--wait=false")
	if err != nil {
		return err
	}
	return d.follow(ctx, func(c *v1alpha1.EtcdCluster) string {
		if slices.ContainsFunc(c.Status.Members, func(m v1alpha1.MemberStatus) bool { return ptr.Equal(m.ID, victim.ID) }) {
			return "the member that lost its volume is not replaced: " + framework.ShortStatus(c)
		}
		return framework.Ready(c)
	})
}

func (d *demo) leader(ctx context.Context) (leader v1alpha1.MemberStatus, err error) {
	_, err = d.env.AwaitCluster(ctx, clusterKey, func(c *v1alpha1.EtcdCluster) string {
		for _, leader = range c.Status.Members {
			if leader.Name == ptr.Deref(c.Status.Leader, "") && leader.ID != nil && leader.Volume != nil {
				return ""
			}
		}
		return "there is no leader: " + framework.ShortStatus(c)
	})
	return leader, err
}

// status shows the plugin's view. Its exit codes 1 and 2 describe the cluster, and are no failure of the command.
func (d *demo) status(ctx context.Context) error {
	out, err := d.command(ctx, "quorate", "status", cluster)
	var exit interface{ ExitCode() int }
	if err != nil && (!errors.As(err, &exit) || exit.ExitCode() > 2 || out == "") {
		return err
	}
	d.show(out)
	return nil
}
