package change

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/cli/clitest"
)

func TestRecover_Sources(t *testing.T) {
	const archiveID, volumeID = "aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"
	drop := new(v1alpha1.LeasedKeysDrop)
	for name, test := range map[string]struct {
		proposed *string
		leased   int64
		options  recoverOptions
		approved string
		refusal  string
	}{
		"the proposed one":         {proposed: new("archive/vault"), approved: archiveID},
		"another one":              {proposed: new("archive/vault"), options: recoverOptions{source: "demo-0"}, approved: volumeID},
		"a damaged one":            {options: recoverOptions{source: "demo-1"}, refusal: "Damaged"},
		"a misspelled one":         {options: recoverOptions{source: "vault"}, refusal: "no source named"},
		"none is proposed":         {refusal: "--source"},
		"an archive with locks":    {proposed: new("archive/vault"), leased: 1, refusal: "--leased-keys"},
		"an old volume with locks": {leased: 1, options: recoverOptions{source: "demo-0"}, refusal: "--leased-keys"},
		"locks that are dropped":   {proposed: new("archive/vault"), leased: 1, options: recoverOptions{leasedKeys: drop}, approved: archiveID},
	} {
		t.Run(name, func(t *testing.T) {
			c := lost()
			c.Spec.Recovery = &v1alpha1.RecoverySpec{QuorumLossID: "0000000000000000", LeasedKeys: drop}
			loss := c.Status.QuorumLoss
			loss.ID, loss.Source, loss.Sources = archiveID, test.proposed, []v1alpha1.RecoverySource{
				{Name: "archive/vault", State: v1alpha1.SourceGood, ID: new(archiveID), Revision: new(int64(9)), LeasedKeys: &test.leased},
				{Name: "demo-0", State: v1alpha1.SourceGood, ID: new(volumeID), Revision: new(int64(5)), LeasedKeys: &test.leased},
				{Name: "demo-1", State: v1alpha1.SourceDamaged, Reason: new("crc mismatch")},
			}
			p, said := clitest.New(t, c, "demo-2\n"+test.approved+"\n")
			test.options.ChangeOptions = noWait
			err := recoverCluster(t.Context(), p, test.options, "demo")
			if (err == nil) != (test.refusal == "") || !strings.Contains(fmt.Sprint(err), test.refusal) ||
				!strings.Contains(said.String(), "demo-1: crc mismatch") {
				t.Fatalf("error %v, want %q after the table:\n%s", err, test.refusal, said)
			}
			now, err := p.Source.Cluster(t.Context(), p.Key("demo"))
			if err != nil {
				t.Fatal(err)
			}
			if got := now.Spec.Recovery; got.QuorumLossID != cmp.Or(test.approved, "0000000000000000") ||
				test.approved != "" && !ptr.Equal(got.LeasedKeys, test.options.leasedKeys) {
				t.Errorf("spec.recovery is %+v, want a consent to %q", got, test.approved)
			}
		})
	}
}

func TestRecover_Repeated(t *testing.T) {
	const asks, follows = "Enter the quorum loss ID", "continues in the background"
	drop, restore := new(v1alpha1.LeasedKeysDrop), new(v1alpha1.LeasedKeysRestore)
	for name, test := range map[string]struct {
		options              recoverOptions
		notBegun, newMissing bool
		want                 string
	}{
		"with the same flag":         {options: recoverOptions{leasedKeys: drop}, want: follows},
		"without the flag":           {want: follows},
		"before the operator begins": {options: recoverOptions{leasedKeys: drop}, notBegun: true, want: follows},
		"with another choice":        {options: recoverOptions{leasedKeys: restore}, want: asks},
		"with another source":        {options: recoverOptions{leasedKeys: drop, source: "demo-0"}, want: asks},
		"with an unconfirmed member": {options: recoverOptions{leasedKeys: drop}, notBegun: true, newMissing: true, want: asks},
		"as a dry run":               {options: recoverOptions{leasedKeys: drop, ChangeOptions: cli.ChangeOptions{DryRun: true}}},
		"without waiting":            {options: recoverOptions{leasedKeys: drop, ChangeOptions: noWait}},
	} {
		t.Run(name, func(t *testing.T) {
			c := lost()
			loss := c.Status.QuorumLoss
			loss.Recovering, loss.Source, loss.Sources = new(!test.notBegun), new("archive/vault"), []v1alpha1.RecoverySource{
				{Name: "archive/vault", State: v1alpha1.SourceGood, ID: &loss.ID},
				{Name: "demo-0", State: v1alpha1.SourceGood, ID: new("bbbbbbbbbbbbbbbb")},
			}
			c.Spec.Recovery = &v1alpha1.RecoverySpec{QuorumLossID: loss.ID, ConfirmMissing: []string{"demo-2"}, LeasedKeys: drop}
			if test.newMissing {
				c.Spec.Recovery.ConfirmMissing = nil
			}
			p, said := clitest.New(t, c, "demo-2\nno\n")
			ctx, interrupt := context.WithTimeout(t.Context(), time.Second)
			defer interrupt()
			err := recoverCluster(ctx, p, test.options, "demo")
			text := said.String()
			if strings.Contains(text, asks) != (test.want == asks) || strings.Contains(text, follows) != (test.want == follows) ||
				(err == nil) != (test.want == "") {
				t.Errorf("error %v, want %q in:\n%s", err, test.want, text)
			}
		})
	}
}

func TestRecover_RepeatedWhilePaused(t *testing.T) {
	c := lost()
	c.Spec.Paused = new(true)
	c.Spec.Recovery = &v1alpha1.RecoverySpec{QuorumLossID: c.Status.QuorumLoss.ID, ConfirmMissing: []string{"demo-2"}}
	p, said := clitest.New(t, c, "")
	err := recoverCluster(t.Context(), p, recoverOptions{ChangeOptions: noWait}, "demo")
	if err != nil || !strings.Contains(said.String(), "demo is paused") {
		t.Errorf("error %v, want a warning about the pause in:\n%s", err, said)
	}
}

func TestRecover_RepeatedAfterTheEnd(t *testing.T) {
	c := clitest.Demo()
	c.Spec.Recovery = &v1alpha1.RecoverySpec{QuorumLossID: "bf3e4140961f62b0"}
	c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionTrue}}
	p, _ := clitest.New(t, c, "")
	if err := recoverCluster(t.Context(), p, recoverOptions{}, "demo"); !strings.Contains(fmt.Sprint(err), "demo has quorum") {
		t.Errorf("got %v, want to hear that the cluster has quorum", err)
	}
}

func TestChoose_AnotherSourceKeepsTheWarnings(t *testing.T) {
	good := func(name string, leased int64) v1alpha1.RecoverySource {
		return v1alpha1.RecoverySource{Name: name, State: v1alpha1.SourceGood, ID: &name, LeasedKeys: &leased}
	}
	loss := v1alpha1.QuorumLossStatus{Source: new("demo-0"), Sources: []v1alpha1.RecoverySource{
		good("demo-0", 0), good("demo-1", 2), good("demo-2", 0), {Name: "archive/vault", State: v1alpha1.SourceUnknown},
	}}
	for source, locks := range map[string]bool{"demo-1": true, "demo-2": false} {
		chosen, err := choose(loss, source)
		if text := chosen.MayBeLost; err != nil || !strings.Contains(text, "archive/vault") ||
			strings.Contains(text, "2 keys") != locks || strings.Contains(text, "--leased-keys") != locks {
			t.Errorf("with %s, the possible loss is %q (%v)", source, text, err)
		}
	}
}
