package plan_test

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// warnings are clusters with their warnings, each as an expectation, and the deadline of the first.
type warnings map[string]struct {
	cluster  *statetest.Builder
	want     []string
	deadline time.Time
}

func (rows warnings) run(t *testing.T) {
	t.Helper()
	for name, row := range rows {
		t.Run(name, func(t *testing.T) {
			got := plan.Next(row.cluster.Build()).Problems.Warnings()
			if why := problemsDiffer(row.want, got); why != "" {
				t.Fatalf("%s\nwant %q\ngot  %q", why, row.want, heard(got))
			}
			if len(got) > 0 && !got[0].Deadline.Equal(row.deadline) {
				t.Errorf("the deadline is %s, want %s", got[0].Deadline, row.deadline)
			}
			checkWording(t, got)
		})
	}
}

func TestQuota_WarnsWhateverTheCause(t *testing.T) {
	// The quota of 8Gi is 3276 MiB: 75% of it is 2457 MiB, and 80% is 2621 MiB.
	using := func(size string) *statetest.Builder {
		return statetest.Formed(3).Volumes("8Gi").Database("3200Mi", size, 0, 1, 2)
	}
	soon := statetest.Now.Add(time.Hour)
	grows := func(c *state.Cluster) { c.Etcd.FullAt = soon }
	reported := func(c *state.Cluster) { c.Object.Status.Waits = []v1alpha1.Wait{{Reason: "DatabaseAlmostFull"}} }
	full := []string{"DatabaseAlmostFull with action: 80% | storage.size | quorate top demo | quorate compact demo"}
	warnings{
		"not below 80%, however large the file": {cluster: using("2600Mi")},
		"above it":                              {cluster: using("2700Mi"), want: full},
		"with the time left":                    {using("2700Mi").With(grows), full, soon},
		"with autoCompaction": {
			cluster: using("2700Mi").Spec(autoCompacted("Periodic", "1h")), want: []string{"DatabaseAlmostFull: retention"},
		},
		"history that nothing compacts is the more exact cause": {
			using("2700Mi").With(grows).With(func(c *state.Cluster) { c.Etcd.History.Growing = true }),
			[]string{"HistoryGrowing"}, soon,
		},
		"current keys are the cause even if nothing compacts": {
			using("2700Mi").With(grows).With(mostlyCurrent), []string{"DatabaseAlmostFull with action: current keys | storage.size"}, soon,
		},
		"it stays just below 80%":            {cluster: using("2500Mi").With(reported), want: full},
		"it ends below 75%":                  {cluster: using("2400Mi").With(reported)},
		"not if the volumes grow by itself":  {cluster: using("2700Mi").MaxSize("64Gi")},
		"but if they have reached the limit": {cluster: using("2700Mi").MaxSize("8Gi"), want: []string{"DatabaseAlmostFull: maxSize"}},
		"not once a larger quota is coming":  {cluster: using("2700Mi").Spec(quotaOf("5Gi"))},
	}.run(t)
}

func TestCertificate_ExpiryRequiresAction(t *testing.T) {
	sourced := func() *statetest.Builder { return mortal(statetest.Formed(3).TLS().From(v1alpha1.TLSSecrets)) }
	end := statetest.Now.Add(90 * day)
	expired := []string{"CertificateExpired about demo-peer-tls with action: my-peer"}
	pause := func(s *v1alpha1.EtcdClusterSpec) { s.Paused = new(true) }
	warnings{
		"not while it is valid for long": {cluster: sourced().Later(30 * day)},
		"with a deadline": {
			sourced().Later(85 * day), []string{"CertificateExpiring about demo-peer-tls with action: my-peer"}, end,
		},
		"from cert-manager, with where to look": {
			mortal(statetest.Formed(3).TLS().From(v1alpha1.TLSCertManager)).Later(85 * day),
			[]string{"CertificateExpiring about demo-peer-tls: demo-peer | cert-manager"}, end,
		},
		"once it has expired": {cluster: sourced().Later(91 * day), want: expired},
		"also if its source is unusable": {
			cluster: sourced().Later(91*day).ExternalProblem(state.PeerCertificate, "Secret my-peer: has expired"), want: expired,
		},
		"not one that the operator renews": {cluster: statetest.Formed(3).TLS().Later(350 * day)},
		"unless the cluster is paused": {
			mortal(statetest.Formed(3).TLS()).Later(85 * day).Spec(pause), []string{"CertificateExpiring: quorate resume demo"}, end,
		},
	}.run(t)
}

func TestMemory_LimitIsSmallForTheDatabase(t *testing.T) {
	limited := func(size string) *statetest.Builder {
		return statetest.Formed(1).Replicas(1).Volumes("8Gi").Database(size, size, 0).
			Member(0, func(m *state.Member) { m.Pod.Memory.Limit = 400 << 20 })
	}
	scenarios{
		"less than half": {cluster: limited("190Mi")},
		"more than half": {cluster: limited("252Mi"), pending: []string{"AsSpecified: limits.memory"}},
	}.run(t)
}

func TestUnmanagedMembers_WithoutQuorum(t *testing.T) {
	outvoted := func() *statetest.Builder { return statetest.Formed(1).Replicas(1).Lose().With(unmanaged) }
	inspected := func() *statetest.Builder {
		return outvoted().Inspect(0, 2, 9).Report(func(i *state.Inspection) {
			i.Report.Voters, i.Report.Names = append(i.Report.Voters, 0xbeef), map[uint64]string{0xbeef: "10"}
		})
	}
	silent := func(m *state.Member) {
		m.Probe, m.Pod.Ready, m.Pod.NotReadySince = state.Probe{Err: "no answer in time"}, false, ago(time.Hour)
	}
	for name, b := range map[string]*statetest.Builder{
		"the volume is inspected at once":                   outvoted(),
		"also if the member restarted before that was seen": statetest.Formed(1).Replicas(1).Lose().Member(0, silent),
	} {
		if ensureLike(plan.Next(b.Build()), steps.InspectVolume{}) == nil {
			t.Errorf("%s: no inspection", name)
		}
	}
	if ensureLike(plan.Next(statetest.Formed(3).Crash(2).Lose().With(unmanaged).Build()), steps.InspectVolume{}) != nil {
		t.Error("a volume is inspected, although the cluster's own members are a majority")
	}
	advices{
		"the member is named": {inspected(), []string{"beef", "10.0.0.9"}, []string{"delete pod", "lost its data"}},
	}.run(t)
	wayOut := []string{"quorate backup demo", "quorate recover demo"}
	p := plan.Next(inspected().Build()).Problems.Find(v1alpha1.ReasonUnmanagedMember)
	if p == nil || !containsInOrder(p.Action.String(), wayOut) || !containsInOrder(plan.Remedy(outvoted().Build()).String(), wayOut) {
		t.Errorf("the advice is not to save a snapshot and recover: %+v", p)
	}
	loss := lossOf(t, inspected())
	if !loss.OnlyAddedByHand() || loss.Missing[0].Name != "beef" || loss.Missing[0].Fenced || loss.ChosenSurvivor() == nil {
		t.Errorf("the loss is %+v, want demo-0 chosen, and only beef missing and not fenced", loss)
	}
	nextSteps{
		"no recovery before the added member is confirmed": {inspected().Consent(loss.ID), nil, ""},
		"with consent": {inspected().Consent(loss.ID, "beef"), steps.BeginRecovery{}, ""},
	}.run(t)
}
