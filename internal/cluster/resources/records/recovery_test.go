package records_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/resources/spectest"
	"github.com/quorate/quorate/internal/cluster/state"
)

func TestRecoveryRecord_RoundTrip(t *testing.T) {
	want := spectest.Recovery()
	cm, err := records.ReseedRecord(spectest.Cluster(), want)
	if err != nil {
		t.Fatal(err)
	}
	if cm.Immutable == nil || !*cm.Immutable || len(cm.OwnerReferences) > 0 {
		t.Errorf("it is immutable %v, owned by %v; want it immutable and unowned, like the volumes", cm.Immutable, cm.OwnerReferences)
	}
	records.RecordFinished(cm)
	got, err := records.ParseReseed("demo", cm)
	if err != nil {
		t.Fatal(err)
	}
	want.Object, want.Finished = cm.Name, true
	if diff := cmp.Diff(&want, got); diff != "" {
		t.Errorf("it is read back differently (-written +read):\n%s", diff)
	}
	for name, damage := range map[string]func(){
		"the evidence was edited": func() { cm.Data[records.KeyLoss] = strings.Replace(cm.Data[records.KeyLoss], "120", "121", 1) },
		"a token is missing":      func() { delete(cm.Data, records.KeyTo) },
		"it has another name":     func() { cm.Name = records.ReseedRecordName("demo", "0123456789abcdef") },
		"the evidence is no JSON": func() { cm.Data[records.KeyLoss] = "?" },
	} {
		cm, err = records.ReseedRecord(spectest.Cluster(), spectest.Recovery())
		if err != nil {
			t.Fatal(err)
		}
		if damage(); func() error { _, err := records.ParseReseed("demo", cm); return err }() == nil {
			t.Errorf("it is read although %s", name)
		}
	}
}

func TestLossID_DependsOnEvidence(t *testing.T) {
	ids := []string{spectest.Recovery().Loss.ID}
	for _, change := range []func(*state.QuorumLoss){
		func(l *state.QuorumLoss) { l.ClusterID++ },
		func(l *state.QuorumLoss) { l.Survivors[0].LastIndex++ },
		func(l *state.QuorumLoss) { l.Survivors[0].LastTerm++ },
		func(l *state.QuorumLoss) { l.Survivors[0].VolumeUID = "other" },
		func(l *state.QuorumLoss) { l.Survivors[0].MemberID++ },
		func(l *state.QuorumLoss) { l.Missing[0].MemberID++ },
		func(l *state.QuorumLoss) { l.Missing = append(l.Missing, state.MissingVoter{MemberID: 7}) },
	} {
		l := spectest.Recovery().Loss
		change(&l)
		ids = append(ids, records.LossID(l))
	}
	if slices.Sort(ids); len(slices.Compact(ids)) != 8 {
		t.Errorf("of 8 losses the IDs are %v", ids)
	}
	same := spectest.Recovery().Loss
	same.Missing[0].NodeDown, same.Missing[0].Node = true, "node-1"
	if records.LossID(same) != spectest.Recovery().Loss.ID {
		t.Error("fencing a missing member changes the loss ID")
	}
}

func TestRecoveredLatch(t *testing.T) {
	r := spectest.Recovery()
	l := records.ReseededLatch(spectest.Cluster(), r)
	if !l.Formed || l.Generation != 2 || l.Token != "lineage-2" || !slices.Equal(l.Launched, []uint64{records.SeededMember(spectest.Cluster(), r).MemberID}) {
		t.Errorf("with data it is %+v, want it formed, with one member", l)
	}
	r.Loss.Chosen, r.Loss.Survivors, r.Size = 0, nil, 3
	if l := records.ReseededLatch(spectest.Cluster(), r); l.Formed || l.Size != 3 || len(l.Launched) > 0 {
		t.Errorf("without data it is %+v, want one that has yet to form", l)
	}
}

func TestRecoveredMember_UnchangedByEnablingTLS(t *testing.T) {
	plain := spectest.Cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.TLS = &v1alpha1.TLSSpec{Mode: new(v1alpha1.TLSDisabled)} })
	r := state.Reseed{From: "a-1", To: "b-2", Generation: 2, Size: 1, Version: "3.6.16", PeerScheme: records.PeerScheme(plain)}
	r.Loss.ID = records.LossID(r.Loss)
	cm, err := records.ReseedRecord(plain, r)
	if err != nil {
		t.Fatal(err)
	}
	stored, err := records.ParseReseed("demo", cm)
	if err != nil {
		t.Fatal(err)
	}
	if before, after := records.SeededMember(plain, r), records.SeededMember(spectest.Cluster(), *stored); before != after {
		t.Errorf("the new member was %+v, and is now %+v", before, after)
	}
}
