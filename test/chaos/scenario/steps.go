package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/releases"
	"github.com/quorate/quorate/internal/cluster/resources/metadata"
	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/chaos/traffic"
)

// Releases of etcd that the local Kubernetes has.
const etcd35, etcd36, etcd37 = releases.Etcd35, releases.Etcd36, releases.Etcd37

// action is tried again until it succeeds.
type action func(*scenario, context.Context) error

// Step is something that a user asks for, with the faults that meet it.
type Step struct {
	Name   string
	Faults []fault.Fault

	load traffic.Load
	// prepare runs once, before the step and its faults.
	prepare action
	// begin asks for the step. With a delay, the faults come first.
	begin action
	delay time.Duration
	// meanwhile runs next to the faults.
	meanwhile action
	// done fails until the step has had its effect. The cluster must be Ready and whole as well.
	done action
	// spared are the traits of faults that the step cannot meet.
	spared   fault.Trait
	stopsAll bool
	// early says that the cluster has no member yet when the step ends, so only done counts.
	early bool
}

func (s Step) with(faults ...fault.Fault) Step {
	s.Faults = faults
	return s
}

// title names the step and its load.
func (s Step) title() string {
	if s.load == traffic.Steady {
		return s.Name
	}
	return fmt.Sprintf("%s (%s)", s.Name, s.load)
}

func createWithArchive() Step {
	step := create(etcd35)
	step.prepare = (*scenario).createArchive
	return step
}

func restore() Step {
	return Step{
		Name: "restore", prepare: (*scenario).disaster, begin: (*scenario).restore, meanwhile: (*scenario).useRestored,
		spared: fault.Destroys, stopsAll: true, // the restored cluster begins with one member
	}
}

func create(version string) Step { return createWithVolumes(version, "512Mi") }

func createWithVolumes(version, size string) Step {
	// The judge needs every revision.
	const spec = `{"replicas": 3, "version": %q, "repair": {"after": "20s"}, "tls": {"clientGrace": "2s"},
		"maintenance": {"compactOnNoSpace": false},
		"storage": {"size": %q, "storageClassName": %q, "reclaimPolicy": "Delete"}}`
	return Step{
		Name: "create", meanwhile: (*scenario).beginChapter, spared: fault.Destroys,
		begin: func(s *scenario, ctx context.Context) error {
			return s.create(ctx, &v1alpha1.EtcdCluster{}, fmt.Sprintf(spec, version, size, s.plan.storageClass()))
		},
	}
}

func upgrade(version string) Step {
	return Step{
		Name: "to " + version, begin: edit(fmt.Sprintf(`{"version": %q}`, version)),
		done: func(s *scenario, _ context.Context) error {
			return s.noMember("runs another version", func(m history.Member) bool { return m.Version != version })
		},
	}
}

// noMember fails if something is true of a member.
func (s *scenario) noMember(what string, is func(history.Member) bool) error {
	members := s.Look().Members
	if i := slices.IndexFunc(members, is); i >= 0 {
		return fmt.Errorf("%s %s", members[i].Name, what)
	}
	return nil
}

func (s *scenario) allRestarted(context.Context) error {
	return s.noMember("has not restarted", func(m history.Member) bool { return m.Pod == s.before.Member(m.Name).Pod })
}

func (s *scenario) rotated(ctx context.Context) error {
	if s.Look().Conditions[v1alpha1.ConditionCertificatesValid].Reason != v1alpha1.ReasonCertificatesValid {
		return errors.New("the rotation is not over")
	}
	return s.allRestarted(ctx)
}

func (s *scenario) replace(ctx context.Context) error {
	return s.patch(ctx, fmt.Sprintf(`{"metadata": {"annotations": {%q: %q}}}`,
		v1alpha1.AnnotationReplaceMember, metadata.FormatID(s.before.Members[0].ID)))
}

func (s *scenario) replaced(context.Context) error {
	return s.noMember("is not replaced", func(m history.Member) bool { return m.ID == s.before.Members[0].ID })
}
