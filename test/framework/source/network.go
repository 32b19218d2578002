package source

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/test/framework"
)

// network opens connections from a node of the local Kubernetes. The host itself cannot reach Services.
type network struct {
	// namespace is the file of the node's network namespace.
	namespace  string
	nameserver string
}

func nodeNetwork(ctx context.Context, env *framework.Environment) (*network, error) {
	if env.Provider != framework.Local {
		return nil, fmt.Errorf("connect from a node's network: %w", framework.ErrLocalOnly)
	}
	var nodes corev1.NodeList
	if err := env.Client.List(ctx, &nodes); err != nil {
		return nil, fmt.Errorf("choose a node: %w", err)
	}
	if len(nodes.Items) == 0 {
		return nil, errors.New("choose a node: there is none")
	}
	resolv, err := os.ReadFile(filepath.Join(env.Dir(), "config", "resolv.conf"))
	if err != nil {
		return nil, fmt.Errorf("find the cluster's DNS: %w", err)
	}
	line, _, _ := strings.Cut(string(resolv), "\n")
	return &network{
		namespace:  filepath.Join(env.Dir(), "netns", nodes.Items[0].Name),
		nameserver: net.JoinHostPort(strings.TrimPrefix(line, "nameserver "), "53"),
	}, nil
}

// dial resolves a name with the cluster's DNS, and connects to it.
func (n *network) dial(ctx context.Context, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if strings.HasSuffix(host, ".svc") { // as a Pod's search path does
		host += ".cluster.local"
	}
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, protocol, _ string) (net.Conn, error) {
		return dialIn(ctx, n.namespace, protocol, n.nameserver)
	}}
	ips, err := resolver.LookupIP(ctx, "ip4", host+".")
	if err != nil {
		return nil, err
	}
	return dialIn(ctx, n.namespace, "tcp", net.JoinHostPort(ips[0].String(), port))
}
