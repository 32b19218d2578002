package node

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/hack/kube/internal/command"
	"github.com/quorate/quorate/hack/kube/internal/layout"
)

func kubeRouterName(node string) string { return node + "-kube-router" }

// exemptions gives two kinds of packets the mark with which kube-router records that a policy allows them:
//   - those of the host, from which tests inspect members, as a port forward would on any cluster.
//   - IPv6 neighbor discovery, without which an isolated Pod cannot reach its own node. ARP is not filtered either.
const exemptions = `table inet quorate-exemptions {
	chain prerouting {
		type filter hook prerouting priority mangle
		%s saddr %s meta mark set mark or 0x10000
		icmpv6 type {nd-neighbor-solicit, nd-neighbor-advert} meta mark set mark or 0x10000
	}
}`

// lacksKubeRouter reports whether the node should enforce NetworkPolicies, and does not.
func (n Nodes) lacksKubeRouter(name string) bool {
	_, running := n.Processes.Find(kubeRouterName(name))
	return n.KubeRouter != "" && !running
}

// StartKubeRouter makes a running node enforce NetworkPolicies, if the cluster does. All rules are in the node's own
// network namespace.
func (n Nodes) StartKubeRouter(ctx context.Context, number int) error {
	name, ranges := layout.NodeName(number), n.Network.Ranges
	if !n.lacksKubeRouter(name) {
		return nil
	}
	placement, err := n.placement(name)
	if err != nil {
		return err
	}
	rules := fmt.Sprintf(exemptions, map[bool]string{false: "ip", true: "ip6"}[ranges.Host().Is6()], ranges.Host())
	if err := command.Run(ctx, command.InNetNS(placement.NetNS, "nft", rules)...); err != nil {
		return fmt.Errorf("exempt the host from the NetworkPolicies on %s: %w", name, err)
	}
	return n.startUnlessRunning(kubeRouterName(name), []string{
		n.KubeRouter, "--kubeconfig=" + n.Layout.Kubeconfig(), "--node=" + name, "--services=" + ranges.Services.String(),
	}, placement)
}

// CheckKubeRouter returns an error unless kube-router has written its rules.
func (n Nodes) CheckKubeRouter(ctx context.Context, number int) error {
	iptables := map[bool]string{false: "iptables", true: "ip6tables"}[n.Network.Ranges.Host().Is6()]
	rule, err := command.Output(ctx, command.InNetNS(n.Layout.NetNS(layout.NodeName(number)),
		iptables, "--list-rules", "KUBE-ROUTER-FORWARD", "1")...)
	if err != nil || len(rule) == 0 {
		return fmt.Errorf("kube-router has written no rules on %s (logs: %s)", layout.NodeName(number), n.Layout.Logs())
	}
	return nil
}
