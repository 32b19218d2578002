package change

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

func lost() *v1alpha1.EtcdCluster {
	c := clitest.Demo()
	c.Status.QuorumLoss = &v1alpha1.QuorumLossStatus{
		ID: "bf3e4140961f62b0", Chosen: new("demo-0"), Plan: []string{"keep the volumes of the lost cluster"},
		Survivors: []v1alpha1.SurvivorStatus{{
			Name: "demo-0", Term: new(int64(4)), Index: new(int64(120)), Committed: new(int64(119)),
		}},
		Missing: []v1alpha1.MissingStatus{
			{Name: "demo-1", Node: new("node-1"), Fenced: new(true), Reason: "its PVC was deleted"},
			{Name: "demo-2", Node: new("node-2"), Fenced: new(false), Reason: "its PVC was deleted"},
		},
		MayBeLost: "writes after entry 120 of term 4",
	}
	return c
}

// noWait makes a command return after the edit, since no operator runs here.
var noWait = cli.ChangeOptions{NoWait: true}

func TestChanges(t *testing.T) {
	for name, c := range map[string]struct {
		cluster *v1alpha1.EtcdCluster
		answers string
		do      func(context.Context, *cli.Plugin) error
		want    func(*v1alpha1.EtcdCluster) bool
		command string
	}{
		"replace": {
			cluster: clitest.Demo(), answers: "demo-1\n",
			do: func(ctx context.Context, p *cli.Plugin) error { return replace(ctx, p, noWait, "demo", "demo-1") },
			want: func(c *v1alpha1.EtcdCluster) bool {
				return c.Annotations[v1alpha1.AnnotationReplaceMember] == "8e9e05c521646941"
			},
			command: "kubectl annotate --overwrite etcdclusters.quorate.dev demo -n shop quorate.dev/replace-member=8e9e05c521646941",
		},
		"move-leader": {
			cluster: clitest.Demo(),
			do: func(ctx context.Context, p *cli.Plugin) error {
				return moveLeader(ctx, p, noWait, "demo", "demo-2", false)
			},
			want: func(c *v1alpha1.EtcdCluster) bool {
				return c.Annotations[v1alpha1.AnnotationPreferredLeader] == "demo-2"
			},
			command: "kubectl annotate --overwrite etcdclusters.quorate.dev demo -n shop quorate.dev/preferred-leader=demo-2",
		},
		"certificates renew": {
			cluster: clitest.Demo(),
			do:      func(ctx context.Context, p *cli.Plugin) error { return renewCertificates(ctx, p, noWait, "demo") },
			want: func(c *v1alpha1.EtcdCluster) bool {
				at, err := time.Parse(time.RFC3339, c.Annotations[v1alpha1.AnnotationRenewCertificates])
				return err == nil && time.Since(at) < time.Minute
			},
			command: "kubectl annotate --overwrite etcdclusters.quorate.dev demo -n shop quorate.dev/renew-certificates=20",
		},
		"recover": {
			cluster: lost(), answers: "demo-2\nbf3e4140961f62b0\n",
			do: func(ctx context.Context, p *cli.Plugin) error {
				return recoverCluster(ctx, p, recoverOptions{ChangeOptions: noWait}, "demo")
			},
			want: func(c *v1alpha1.EtcdCluster) bool {
				r := c.Spec.Recovery
				return r != nil && r.QuorumLossID == "bf3e4140961f62b0" && len(r.ConfirmMissing) == 1 &&
					r.ConfirmMissing[0] == "demo-2"
			},
			command: `-p '{"spec":{"recovery":{"confirmMissing":["demo-2"],"quorumLossID":"bf3e4140961f62b0"}}}'`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p, said := clitest.New(t, c.cluster, c.answers)
			if err := c.do(t.Context(), p); err != nil {
				t.Fatalf("%v; said:\n%s", err, said)
			}
			now, err := p.Source.Cluster(t.Context(), p.Key("demo"))
			if err != nil || !c.want(now) {
				t.Errorf("the cluster is not as asked (%v): %+v %+v", err, now.Annotations, now.Spec)
			}
			if !strings.Contains(said.String(), c.command) {
				t.Errorf("the equivalent command is missing:\n%s", said)
			}
		})
	}
}

func TestChanges_NeedConfirmation(t *testing.T) {
	for name, do := range map[string]func(context.Context, *cli.Plugin) error{
		"replace": func(ctx context.Context, p *cli.Plugin) error { return replace(ctx, p, noWait, "demo", "demo-1") },
		"recover": func(ctx context.Context, p *cli.Plugin) error {
			return recoverCluster(ctx, p, recoverOptions{ChangeOptions: noWait}, "demo")
		},
	} {
		for _, answers := range []string{"", "y\n", "demo-2\n", "demo-2\nyes\n"} {
			p, said := clitest.New(t, lost(), answers)
			if err := do(t.Context(), p); !errors.Is(err, cli.ErrNotConfirmed) {
				t.Errorf("%s after %q: %v, want %v; said:\n%s", name, answers, err, cli.ErrNotConfirmed, said)
			}
			now, err := p.Source.Cluster(t.Context(), p.Key("demo"))
			if err != nil || len(now.Annotations) > 0 || now.Spec.Recovery != nil {
				t.Errorf("%s after %q: the cluster was changed (%v)", name, answers, err)
			}
		}
	}
}
