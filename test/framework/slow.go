package framework

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// followInterval is how soon a fault reaches a Pod or container that was restarted.
const followInterval = 250 * time.Millisecond

// Undo ends a fault. It may be called more than once, and after the fault's context has ended.
type Undo func() error

// SlowDisk limits the Pod's volume to a number of write operations per second. The fault belongs to the PVC: it
// survives a restart of the Pod, but not a replacement that gets another PVC.
func (e *Environment) SlowDisk(ctx context.Context, namespace, name string, iops int) (Undo, error) {
	return e.limitDisk(ctx, namespace, name, "write", iops)
}

// limitDisk limits the operations of one kind: read or write.
func (e *Environment) limitDisk(ctx context.Context, namespace, name, kind string, iops int) (Undo, error) {
	key, first := client.ObjectKey{Namespace: namespace, Name: name}, &corev1.Pod{}
	if err := e.Client.Get(ctx, key, first); err != nil {
		return nil, fmt.Errorf("slow the disk of %s: %w", key, err)
	}
	path, err := e.VolumePath(ctx, first)
	if err != nil {
		return nil, err
	}
	device, err := e.Run(ctx, "findmnt", "--noheadings", "--output=MAJ:MIN", "--mountpoint", path)
	if err != nil {
		return nil, err
	}
	groups := cgroups{}
	return e.follow(ctx, key, func(_ context.Context, pod *corev1.Pod, on bool) error {
		if claimName(pod) != claimName(first) {
			return nil
		}
		limit := 0
		if on {
			limit = iops
		}
		return limitOperations(groups.of(pod), strings.TrimSpace(device), kind, limit)
	})
}

func claimName(pod *corev1.Pod) string {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			return v.PersistentVolumeClaim.ClaimName
		}
	}
	return ""
}

// limitOperations sets the limit in each cgroup, because version 1 does not inherit it. A limit of 0 removes it.
func limitOperations(groups []string, device, kind string, iops int) error {
	if len(groups) == 0 && iops > 0 {
		return errors.New("the Pod has no cgroup on this machine")
	}
	var failures error
	for _, dir := range groups {
		file, rule := filepath.Join(dir, "blkio.throttle."+kind+"_iops_device"), fmt.Sprintf("%s %d", device, iops)
		if _, err := os.Stat(file); err != nil {
			file = filepath.Join(dir, "io.max")
			rule = strings.Replace(fmt.Sprintf("%s %ciops=%d", device, kind[0], iops), "=0", "=max", 1)
		}
		// Writing the same limit again would reset the kernel's accounting.
		if now, err := os.ReadFile(file); err == nil && strings.Contains(string(now), device+" ") != (iops > 0) {
			failures = errors.Join(failures, os.WriteFile(file, []byte(rule), 0))
		} else if err != nil && dir == groups[0] { // the others belong to containers, which may have exited
			failures = errors.Join(failures, err)
		}
	}
	return failures
}

// LossyLink drops a percentage of the packets that the Pod receives, also after a restart. It leaves sent packets
// alone, because TCP notices a drop in its own network namespace and sends again at once.
func (e *Environment) LossyLink(ctx context.Context, namespace, name string, percent int) (Undo, error) {
	return e.drop(ctx, namespace, name, "lossy", fmt.Sprintf("input iifname eth0 numgen random mod 100 < %d", percent))
}

// WrongMTU silently drops the Pod's packets above 1400 bytes, also after a restart.
func (e *Environment) WrongMTU(ctx context.Context, namespace, name string) (Undo, error) {
	return e.drop(ctx, namespace, name, "mtu", "input iifname eth0 meta length > 1400",
		"output oifname eth0 meta length > 1400")
}

// BlockPort drops what the Pod receives from an address or a CIDR on connections to that port, in both directions and
// also after a restart.
func (e *Environment) BlockPort(ctx context.Context, namespace, name string, port int, from string) (Undo, error) {
	return e.drop(ctx, namespace, name, fmt.Sprint("port", port),
		fmt.Sprintf("input ip saddr %s tcp dport %d", from, port),
		fmt.Sprintf("input ip saddr %s tcp sport %d", from, port))
}

// BlockDialing keeps an address from opening connections to the Pod's peer port. The Pod can still connect to it.
func (e *Environment) BlockDialing(ctx context.Context, namespace, name, from string) (Undo, error) {
	return e.drop(ctx, namespace, name, "dialing", fmt.Sprintf("input ip saddr %s tcp dport 2380 tcp flags syn", from))
}

// HangSnapshots silences each connection on which the Pod sends a POST request to a peer in plain text, as if its
// node had died. Raft's streams are GET requests, and keep working. The first snapshot fails instead, after which etcd
// reports the peer as inactive.
func (e *Environment) HangSnapshots(ctx context.Context, namespace, name string) (Undo, error) {
	// The payload follows a TCP header of 32 bytes.
	add, remove := dropRules("snapshots", []string{
		fmt.Sprintf("output tcp dport 2380 @th,256,32 %#x ct mark set 1", "POST"), "input ct mark 1",
	})
	add += fmt.Sprintf("; insert rule ip snapshots output tcp dport 2380 @th,256,96 %#x limit rate 1/day burst 1 packets "+
		"reject with tcp reset", "POST /raft/s")
	return e.inNetwork(ctx, namespace, name, []string{"nft", add}, []string{"nft", remove})
}

// drop drops the packets that match, in an nftables table of its own. A match begins with "input" or "output".
func (e *Environment) drop(ctx context.Context, namespace, name, table string, matches ...string) (Undo, error) {
	add, remove := dropRules(table, matches)
	return e.inNetwork(ctx, namespace, name, []string{"nft", add}, []string{"nft", remove})
}

// dropRules returns the nftables scripts that create and delete such a table.
func dropRules(table string, matches []string) (add, remove string) {
	remove = fmt.Sprintf("add table ip %[1]s; delete table ip %[1]s", table)
	rules := []string{remove, "add table ip " + table}
	for _, match := range matches {
		hook, _, _ := strings.Cut(match, " ")
		rules = append(rules, fmt.Sprintf("add chain ip %s %s { type filter hook %[2]s priority -10; }", table, hook),
			fmt.Sprintf("add rule ip %s %s drop", table, match))
	}
	return strings.Join(rules, "; "), remove
}

// inNetwork runs one command in the network of each Pod with this name, and the other one to undo it.
func (e *Environment) inNetwork(ctx context.Context, namespace, name string, cause, cure []string) (Undo, error) {
	groups, affected := cgroups{}, map[types.UID]bool{}
	key := client.ObjectKey{Namespace: namespace, Name: name}
	return e.follow(ctx, key, func(ctx context.Context, pod *corev1.Pod, on bool) error {
		if affected[pod.UID] == on {
			return nil
		}
		command, pid := cure, anyProcess(groups.of(pod))
		switch {
		case on && (pid == "" || pod.Status.PodIP == ""):
			return errors.New("the Pod has no network on this machine")
		case on:
			command = cause
		case pid == "":
			return nil
		}
		_, err := e.Run(ctx, append([]string{"nsenter", "--target", pid, "--net"}, command...)...)
		if err == nil {
			affected[pod.UID] = on
		}
		return err
	})
}

// ThrottleCPU gives the Pod's first container a CPU limit, in place and also after a restart. The Pod must already
// request CPU, and Kubernetes must be 1.33 or later. A limit cannot be removed, so undoing it may set a very high one.
func (e *Environment) ThrottleCPU(ctx context.Context, namespace, name string, millicores int64) (Undo, error) {
	before := map[types.UID]corev1.ResourceRequirements{}
	key := client.ObjectKey{Namespace: namespace, Name: name}
	return e.follow(ctx, key, func(ctx context.Context, pod *corev1.Pod, on bool) error {
		container := pod.Spec.Containers[0]
		was, affected := before[pod.UID]
		if affected == on {
			return nil
		}
		limit := resource.NewMilliQuantity(millicores, resource.DecimalSI)
		request := limit
		if !on {
			if request, limit = was.Requests.Cpu(), was.Limits.Cpu(); limit.IsZero() {
				limit = resource.NewQuantity(64, resource.DecimalSI)
			}
		}
		patch := fmt.Appendf(nil, `{"spec": {"containers": [{"name": %q, "resources":
			{"requests": {"cpu": %q}, "limits": {"cpu": %q}}}]}}`, container.Name, request, limit)
		err := e.Client.SubResource("resize").Patch(ctx, pod.DeepCopy(),
			client.RawPatch(types.StrategicMergePatchType, patch))
		if err == nil && on {
			before[pod.UID] = container.Resources
		}
		return err
	})
}

// follow switches a fault on for the Pod, and again for its successors and their containers until it is undone.
func (e *Environment) follow(
	ctx context.Context, key client.ObjectKey, set func(ctx context.Context, pod *corev1.Pod, on bool) error,
) (Undo, error) {
	if e.Provider != Local {
		return nil, fmt.Errorf("slow down %s: %w", key, ErrLocalOnly)
	}
	lasting := context.WithoutCancel(ctx) // half of a fault cannot be undone
	apply := func(on bool) error {
		pod := &corev1.Pod{}
		if err := e.Client.Get(lasting, key, pod); err != nil {
			return err
		}
		return set(lasting, pod, on)
	}
	if err := apply(true); err != nil {
		return nil, fmt.Errorf("slow down %s: %w", key, err)
	}
	following, stop := context.WithCancel(ctx)
	var follower sync.WaitGroup
	follower.Go(func() {
		for {
			select {
			case <-following.Done():
				return
			case <-time.After(followInterval):
				_ = apply(true) // it fails while the Pod is being recreated
			}
		}
	})
	return func() error {
		stop()
		follower.Wait()
		return client.IgnoreNotFound(apply(false))
	}, nil
}

// cgroups caches where the Pods have their cgroups for block I/O.
type cgroups map[types.UID]string

// of returns the Pod's cgroup, followed by those of its containers; nil if the kubelet has not created it.
func (c cgroups) of(pod *corev1.Pod) []string {
	root := "/sys/fs/cgroup/blkio"
	if _, err := os.Stat(root); err != nil {
		root = filepath.Dir(root) // version 2
	}
	if c[pod.UID] == "" {
		_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error { // other Pods come and go
			if strings.Contains(strings.ReplaceAll(filepath.Base(path), "_", "-"), string(pod.UID)) {
				c[pod.UID] = path
				return fs.SkipAll
			}
			return nil
		})
	}
	entries, err := os.ReadDir(c[pod.UID])
	if err != nil {
		return nil
	}
	dirs := []string{c[pod.UID]}
	for _, entry := range entries {
		if entry.IsDir() {
			dirs = append(dirs, filepath.Join(dirs[0], entry.Name()))
		}
	}
	return dirs
}

// anyProcess returns the ID of etcd or the pause process in one of the cgroups; empty if there is none. Other processes
// may be the container runtime's, which have not entered the Pod's network yet.
func anyProcess(groups []string) string {
	for _, dir := range groups {
		list, _ := os.ReadFile(filepath.Join(dir, "cgroup.procs")) // a container may have exited
		for pid := range strings.FieldsSeq(string(list)) {
			name, _ := os.ReadFile(filepath.Join("/proc", pid, "comm")) // likewise
			if program := strings.TrimSpace(string(name)); program == "pause" || program == "etcd" {
				return pid
			}
		}
	}
	return ""
}
