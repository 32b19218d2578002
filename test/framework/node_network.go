package framework

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// NodeNetwork opens connections from a node of the local Kubernetes. The host itself cannot reach Services.
type NodeNetwork struct {
	// namespace is the file of the node's network namespace.
	namespace  string
	nameserver string
}

// NodeNetwork returns the network of the named node, or of the first node if the name is empty.
func (e *Environment) NodeNetwork(ctx context.Context, node string) (*NodeNetwork, error) {
	if e.Provider != Local {
		return nil, fmt.Errorf("connect from a node's network: %w", ErrLocalOnly)
	}
	if node == "" {
		var nodes corev1.NodeList
		if err := e.Client.List(ctx, &nodes); err != nil {
			return nil, fmt.Errorf("choose a node: %w", err)
		}
		if len(nodes.Items) == 0 {
			return nil, errors.New("choose a node: there is none")
		}
		node = nodes.Items[0].Name
	}
	resolv, err := os.ReadFile(filepath.Join(e.Dir(), "config", "resolv.conf"))
	if err != nil {
		return nil, fmt.Errorf("find the cluster's DNS: %w", err)
	}
	line, _, _ := strings.Cut(string(resolv), "\n")
	return &NodeNetwork{
		namespace:  filepath.Join(e.Dir(), "netns", node),
		nameserver: net.JoinHostPort(strings.TrimPrefix(line, "nameserver "), "53"),
	}, nil
}

// PodNetwork returns the network of a running Pod. NetworkPolicies treat its connections as the Pod's own.
func (e *Environment) PodNetwork(ctx context.Context, pod *corev1.Pod) (*NodeNetwork, error) {
	network, err := e.NodeNetwork(ctx, pod.Spec.NodeName)
	if err != nil {
		return nil, err
	}
	pid := anyProcess(cgroups{}.of(pod))
	if pid == "" {
		return nil, fmt.Errorf("find the network of Pod %s: it has no process on this machine", pod.Name)
	}
	network.namespace = filepath.Join("/proc", pid, "ns", "net")
	return network, nil
}

// DialContext is Dial for an http.Transport.
func (n *NodeNetwork) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	return n.Dial(ctx, address)
}

// Dial resolves a name with the cluster's DNS, and connects to it. The name is fully qualified, ends in ".svc", or
// is an IP address.
func (n *NodeNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if net.ParseIP(host) != nil {
		return dialIn(ctx, n.namespace, "tcp", address)
	}
	if strings.HasSuffix(host, ".svc") {
		host += ".cluster.local"
	}
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, protocol, _ string) (net.Conn, error) {
		return dialIn(ctx, n.namespace, protocol, n.nameserver)
	}}
	ips, err := resolver.LookupIP(ctx, "ip", host+".")
	if err != nil {
		return nil, err
	}
	return dialIn(ctx, n.namespace, "tcp", net.JoinHostPort(ips[0].String(), port))
}
