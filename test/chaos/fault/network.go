package fault

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

const (
	// link is a node's own interface.
	link        = "eth0"
	lostPercent = 20
	slowKbit    = 128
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

func (s *scene) drop(ctx context.Context, node string, expressions ...string) error {
	return s.undoLater(s.DropOnNode(ctx, node, expressions...))
}

func (s *scene) slowLink(ctx context.Context) error {
	return s.undoLater(s.SlowLink(ctx, s.hitNode(), slowKbit))
}
