package view_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/view"
	"github.com/quorate/quorate/internal/plugin/view/viewtest"
)

func TestText_TakeoverProgress(t *testing.T) {
	for want, status := range map[string]v1alpha1.TakeOverStatus{
		"pause for about 6 s: kubectl quorate adopt": {ExpectedPause: &metav1.Duration{Duration: 6 * time.Second}},
		"for the final copy":                         {FenceID: new("f")},
		"Copied up to revision 42":                   {FenceID: new("f"), CopiedRevision: new(int64(42))},
		"may still reject writes":                    {FenceID: new("f"), Result: new(v1alpha1.TakeOverCanceling)},
		"the source accepts writes":                  {FenceID: new("f"), Result: new(v1alpha1.TakeOverCanceled)},
		"--rollback":                                 {FenceID: new("f"), Result: new(v1alpha1.TakeOverRollingBack)},
		"never starts again":                         {FenceID: new("f"), Result: new(v1alpha1.TakeOverRolledBack)},
		"a lease is short":                           {Warnings: []v1alpha1.TakeOverWarning{{Reason: "ShortLease", Message: "a lease is short"}}},
		"remove spec.adopt":                          {FenceID: new("f"), Result: new(v1alpha1.TakeOverSwitched)},
	} {
		status.SourceID, status.SourceVersion, status.Size = "3f9a", new("3.5.9"), new(int64(5<<20))
		k := viewtest.In("serving")
		k.Clusters[0].Spec.Adopt, k.Clusters[0].Status.TakeOver = &v1alpha1.AdoptSpec{}, &status
		text := view.Build(*k).Clusters[0].Text(viewtest.Now, 0)
		if !strings.Contains(text, want) || !strings.Contains(text, "cluster 3f9a (etcd 3.5.9; 5.0 MiB)") {
			t.Errorf("want %q in:\n%s", want, text)
		}
	}
}

func TestText_PendingTakeoverIsNotAnOutage(t *testing.T) {
	c := v1alpha1.EtcdCluster{}
	c.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonTrialCopy},
	}
	c.Status.Quorum = &v1alpha1.QuorumStatus{Voters: new(int32(3)), Required: new(int32(2))}
	c.Status.Members = []v1alpha1.MemberStatus{{Name: "demo-0", Health: v1alpha1.HealthUnhealthy}}
	text := view.Build(view.Known{Clusters: []v1alpha1.EtcdCluster{c}}).Clusters[0].Text(viewtest.Now, 0)
	if !strings.Contains(text, "MOVING") || strings.Contains(text, "cannot write") || strings.Contains(text, "Unhealthy") {
		t.Errorf("during the trial, the source serves, but the status says:\n%s", text)
	}
}
