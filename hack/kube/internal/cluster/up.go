package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/hack/kube/internal/addons"
	"github.com/quorate/quorate/hack/kube/internal/build"
	"github.com/quorate/quorate/hack/kube/internal/controlplane"
	"github.com/quorate/quorate/hack/kube/internal/debian"
	"github.com/quorate/quorate/hack/kube/internal/network"
	"github.com/quorate/quorate/hack/kube/internal/node"
	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

// Up brings the cluster to a state in which all is up, from whatever state it is in. A cluster that had come up
// keeps its data; one that never had is thrown away first. With a dnsCache of 0, a running cluster keeps its DNS
// settings and a new one gets DefaultDNSCache. Likewise, without a family, a new one gets IPv4.
func (c *Cluster) Up(ctx context.Context, builder *build.Builder, workers, dnsCache int, family network.Family) error {
	if dnsCache < 0 || dnsCache > maxDNSCache {
		return fmt.Errorf("--dns-cache must be between 1 and %d seconds, got %d", maxDNSCache, dnsCache)
	}
	if workers < 1 || workers > network.MaxNodes {
		return fmt.Errorf("--workers must be between 1 and %d, got %d", network.MaxNodes, workers)
	}
	state, err := c.running()
	switch {
	case errors.Is(err, ErrNotRunning):
		return c.create(ctx, builder, workers, cmp.Or(dnsCache, DefaultDNSCache), family)
	case err != nil:
		return err
	case cmp.Or(family, state.Ranges.Family()) != state.Ranges.Family():
		return fmt.Errorf("a cluster with %s is up: run \"kube down\" first to get one with %s",
			state.Ranges.Family(), family)
	case state.Workers != workers:
		return fmt.Errorf("a cluster with %d workers is up: run \"kube down\" first to get one with %d",
			state.Workers, workers)
	}
	version := cmp.Or(state.Artifacts.KubernetesVersion, build.KubernetesVersion)
	if builder.Kubernetes != "" && builder.Kubernetes != build.Minor(version) {
		return fmt.Errorf("a cluster with Kubernetes %s is up: run \"kube down\" first to get one with %s",
			version, builder.Kubernetes)
	}
	if builder.Kubernetes == "" && !builder.Quick && version != build.KubernetesVersion {
		c.Report.Say("keeping the running Kubernetes %s: run \"kube down\" first to get %s",
			version, build.KubernetesVersion)
	}
	builder = builder.Keeping(state.Artifacts)
	if c.healthy(state) == nil {
		c.Report.Say("already up with %d workers and Kubernetes %s", workers, version)
	} else if state, err = c.complete(ctx, builder, state); err != nil {
		return err
	}
	if state, err = c.setDNSCache(ctx, state, dnsCache); err != nil {
		return err
	}
	if err := c.addEtcd(ctx, builder, state); err != nil {
		return err
	}
	return c.SetNodeGrace(DefaultNodeGrace) // an interrupted test may have left its own
}

// addEtcd gives the nodes of a cluster that is up the etcd releases that it was not created with.
func (c *Cluster) addEtcd(ctx context.Context, builder *build.Builder, state State) error {
	present := state.Artifacts.EtcdDirs
	if !slices.ContainsFunc(builder.Etcd, func(version string) bool { return present[version] == "" }) {
		return nil
	}
	artifacts, err := builder.Build(ctx)
	if err != nil {
		return err
	}
	var files []string
	for version, file := range artifacts.EtcdImages {
		if present[version] == "" {
			files = append(files, file)
			present[version] = artifacts.EtcdDirs[version]
		}
	}
	if err := c.nodes(state).Load(ctx, files); err != nil {
		return err
	}
	return c.saveState(state)
}

// create starts a new cluster on a machine from which everything of an earlier one was removed.
func (c *Cluster) create(
	ctx context.Context, builder *build.Builder, workers, dnsCache int, family network.Family,
) error {
	if len(c.Leftovers(ctx)) > 0 {
		// The search also reports something if a program that it runs is missing.
		if err := debian.Install(ctx, builder.Hack, c.Report); err != nil {
			return err
		}
	}
	if len(c.Leftovers(ctx)) > 0 {
		c.Report.Say("an earlier cluster is half there: removing it")
		if err := c.Down(ctx); err != nil {
			return err
		}
	}
	artifacts, err := builder.Build(ctx)
	if err != nil {
		return err
	}
	state, err := c.begin(ctx, artifacts, workers, family)
	if err != nil {
		return err
	}
	state.DNSCache, state.NodeGrace = dnsCache, DefaultNodeGrace
	if err := c.start(ctx, state); err != nil {
		return err
	}
	state.Phase = Running
	return c.saveState(state)
}

// begin records what is needed to undo everything, before anything is done.
func (c *Cluster) begin(
	ctx context.Context, artifacts build.Artifacts, workers int, family network.Family,
) (State, error) {
	used, err := network.UsedByHost(ctx)
	if err != nil {
		return State{}, err
	}
	ranges, err := network.ChooseRanges(family, used)
	if err != nil {
		return State{}, err
	}
	settings, err := readKernelSettings()
	if err != nil {
		return State{}, err
	}
	boot, err := bootID()
	if err != nil {
		return State{}, err
	}
	state := State{
		Phase: Starting, Workers: workers, Ranges: ranges, BootID: boot, KernelSettings: settings, Artifacts: artifacts,
	}
	if err := c.saveState(state); err != nil {
		return State{}, err
	}
	if err := raiseKernelSettings(settings); err != nil {
		return State{}, err
	}
	return state, nil
}

func (c *Cluster) start(ctx context.Context, state State) error {
	plane, nodes := c.controlPlane(state), c.nodes(state)
	err := c.Report.Step(fmt.Sprintf("network: Pods %s, Services %s", state.Ranges.Cluster, state.Ranges.Services),
		func() error { return c.prepare(ctx, state, plane, nodes) })
	if err != nil {
		return err
	}
	apiserver := make(chan error, 1)
	go func() {
		apiserver <- c.Report.Step("control plane is ready", func() error { return c.startControlPlane(ctx, state) })
	}()
	err = c.Report.Step("container runtimes are ready", func() error {
		return forEachNode(state.Workers, func(number int) error {
			return nodes.StartRuntime(ctx, number)
		})
	})
	if err := errors.Join(err, <-apiserver); err != nil {
		return err
	}
	if err := forEachNode(state.Workers, nodes.StartKubelet); err != nil {
		return err
	}
	return c.waitUntilHealthy(ctx, state)
}

func (c *Cluster) prepare(
	ctx context.Context, state State, plane controlplane.ControlPlane, nodes node.Nodes,
) error {
	if err := c.mountVolumesDirectory(); err != nil {
		return err
	}
	if err := c.divideCPU(); err != nil {
		return err
	}
	if err := plane.Prepare(); err != nil {
		return err
	}
	if err := c.network(state.Ranges).Create(ctx); err != nil {
		return err
	}
	return forEachNode(state.Workers, nodes.Prepare)
}

func (c *Cluster) startControlPlane(ctx context.Context, state State) error {
	plane := c.controlPlane(state)
	if err := plane.Start(); err != nil {
		return err
	}
	dnsCache := cmp.Or(state.DNSCache, DefaultDNSCache) // older state files have none
	if err := addons.Apply(ctx, c.Layout, plane.Ranges, plane.Artifacts, dnsCache); err != nil {
		return err
	}
	return plane.StartProvisioner()
}

// complete starts whatever a cluster that had come up lacks now, with the releases that it was created with.
func (c *Cluster) complete(ctx context.Context, builder *build.Builder, state State) (State, error) {
	c.Report.Say("a cluster is up but not complete: starting what is missing")
	former := *builder
	former.Etcd = slices.Collect(maps.Keys(state.Artifacts.EtcdDirs))
	var err error
	if state.Artifacts, err = former.Build(ctx); err != nil {
		return state, err
	}
	if err := c.saveState(state); err != nil {
		return state, err
	}
	nodes := c.nodes(state)
	err = c.Report.Step("control plane is ready", func() error { return c.startControlPlane(ctx, state) })
	if err != nil {
		return state, err
	}
	err = c.Report.Step("nodes run", func() error {
		return forEachNode(state.Workers, func(number int) error {
			if err := nodes.Repair(ctx, number); err != nil {
				return err
			}
			return nodes.Network.SetLink(ctx, number, true)
		})
	})
	if err != nil {
		return state, err
	}
	return state, c.waitUntilHealthy(ctx, state)
}

const healthyTimeout timeout.Seconds = 90

func (c *Cluster) waitUntilHealthy(ctx context.Context, state State) error {
	return c.Report.StepWith("nodes are Ready and DNS answers", func(detail func(string)) error {
		return healthyTimeout.Retry(ctx, 50*time.Millisecond, func() error {
			err := c.healthy(state)
			if err == nil {
				return nil
			}
			detail(err.Error())
			return fmt.Errorf("%w (logs: %s)", err, c.Layout.Logs())
		})
	})
}

// forEachNode runs f for all nodes at once and joins the errors.
func forEachNode(count int, f func(number int) error) error {
	failures := make([]error, count)
	var running sync.WaitGroup
	for i := range count {
		running.Go(func() { failures[i] = f(i + 1) })
	}
	running.Wait()
	return errors.Join(failures...)
}
