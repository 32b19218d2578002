package fault

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const (
	// link is a node's own interface.
	link        = "eth0"
	lostPercent = 20
	slowRate    = "128kbit"
)

func (s *scene) partitionNode(ctx context.Context) error {
	node := s.hitNode()
	s.cure(func(ctx context.Context) error { return s.Node(ctx, "heal", node) })
	return s.Node(ctx, "partition", node)
}

// cutFromPeers leaves the members of a node with their clients, and without any peer.
func (s *scene) cutFromPeers(ctx context.Context) error {
	return s.drop(ctx, s.hitNode(),
		fmt.Sprint("tcp dport ", metadata.PeerPort), fmt.Sprint("tcp sport ", metadata.PeerPort))
}

// cutPair cuts the target from one other member. Both still reach the rest.
func (s *scene) cutPair(ctx context.Context) error {
	for _, m := range s.Look().Serving() {
		if other := s.Objects().Pod(m.Name); other != nil && m.Name != s.pod.Name {
			s.record.Members = append(s.record.Members, m.Name)
			both := fmt.Sprintf("{ %s, %s }", s.pod.Status.PodIP, other.Status.PodIP)
			return s.drop(ctx, s.pod.Spec.NodeName, "ip saddr "+both+" ip daddr "+both)
		}
	}
	return errors.New("no other member serves")
}

func (s *scene) losePackets(ctx context.Context) error {
	some := fmt.Sprintf("%s numgen random mod 100 < %d", link, lostPercent)
	return s.drop(ctx, s.hitNode(), "iifname "+some, "oifname "+some)
}

// drop has a node drop the packets of its Pods that match one of the nftables expressions.
func (s *scene) drop(ctx context.Context, node string, matches ...string) error {
	s.cure(func(ctx context.Context) error {
		return s.kube(ctx, "exec", node, "--", "nft", "add table ip chaos; delete table ip chaos")
	})
	script := []string{"add table ip chaos", "add chain ip chaos cut { type filter hook forward priority -10; }"}
	for _, match := range matches {
		script = append(script, "add rule ip chaos cut "+match+" drop")
	}
	return s.kube(ctx, "exec", node, "--", "nft", strings.Join(script, "; "))
}

// slowLink limits the rate, so that packets queue. A plain delay needs netem, which many kernels lack.
func (s *scene) slowLink(ctx context.Context) error {
	node := s.hitNode()
	err := s.kube(ctx, "exec", node, "--", "tc", "qdisc", "replace", "dev", link, "root", "tbf",
		"rate", slowRate, "burst", "4kb", "latency", "1s")
	if err == nil {
		s.cure(func(ctx context.Context) error {
			return s.kube(ctx, "exec", node, "--", "tc", "qdisc", "delete", "dev", link, "root")
		})
	}
	return err
}
