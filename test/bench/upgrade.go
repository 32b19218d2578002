package main

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/test/framework"
)

// upgrade measures an upgrade of all members in their Pods.
func (s *stage) upgrade(ctx context.Context, l *sample) error {
	to := s.options.upgradeTo
	return s.roll(ctx, l, upgradeDone, to, func(ctx context.Context) error {
		return s.subject.upgrade(ctx, to)
	})
}

// upgrade gives the Pods another image: their kubelets replace the containers. The flags are the same in 3.6 and 3.7.
func (s *byHand) upgrade(ctx context.Context, version string) error {
	s.manifest.Version = version
	if err := s.resize(ctx, 3); err != nil {
		return err
	}
	o, err := s.manifest.existing(3)
	if err != nil {
		return err
	}
	patch := client.RawPatch(types.JSONPatchType, fmt.Appendf(nil,
		`[{"op":"replace","path":"/spec/containers/0/image","value":%q}]`, o.Set.Spec.Template.Spec.Containers[0].Image))
	return s.roll(ctx, version, func(ctx context.Context, m memberState) error {
		if err := s.client.Patch(ctx, m.pod.DeepCopy(), patch); err != nil {
			return fmt.Errorf("change the image of Pod %s: %w", m.pod.Name, err)
		}
		return nil
	})
}

// checkUpgrade refuses what etcd or baseline.yaml cannot do.
func checkUpgrade(to string) error {
	if !regexp.MustCompile(`^3\.7\.\d+$`).MatchString(to) {
		return fmt.Errorf("-upgrade-to is %q: give a full release of 3.7", to)
	}
	return nil
}

// measureWithUpgrade times a plan's operations. An upgrade gets its own cluster of etcd 3.6, so that all other
// operations run on the chosen version.
func measureWithUpgrade(
	ctx context.Context, e *framework.Environment, o options, size string, hand bool, plan []operation,
) ([]sample, error) {
	i := slices.IndexFunc(plan, func(op operation) bool { return op.name == upgradeDone || op.name == partUpgrade })
	if i < 0 {
		return live(ctx, e, o, size, hand, plan)
	}
	taken, err := live(ctx, e, o, size, hand, slices.Concat(plan[:i], plan[i+1:]))
	if err != nil {
		return taken, err
	}
	if !strings.HasPrefix(o.version, "3.6.") {
		o.version = releases.Etcd36
	}
	upgrade, err := live(ctx, e, o, size, hand, plan[i:i+1])
	return append(taken, slices.DeleteFunc(upgrade, func(l sample) bool { return l.operation == createVoters })...), err
}
