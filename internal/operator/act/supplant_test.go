package act

import (
	"bytes"
	"testing"

	"github.com/quorate/quorate/internal/cluster/pki/pkitest"
	"github.com/quorate/quorate/internal/cluster/resources/member"
	"github.com/quorate/quorate/internal/cluster/resources/records"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/cluster/state/statetest"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/steps"
)

// The CA Secret may have been replaced with a CA that no member trusts. With a stale cache a rotation looks the same,
// and supplanting its CA would lose the key forever.
func TestSupplantCA_OnlyIfNoPodTrustsIt(t *testing.T) {
	kept := managed(t)
	former := kept.Trust()
	a := kept.Authorities[state.PeerSide]
	a.Signer = pkitest.CA(t, "another", now)
	kept.Authorities[state.PeerSide] = a
	latch := records.NewLatch(kept.Cluster, 1, "token-1", 3, statetest.Version)
	latch.Launched = []uint64{records.LatchMembers(kept.Cluster, latch)[0].MemberID}
	pvc := member.Volume(kept.Cluster, records.LatchMembers(kept.Cluster, latch)[0])
	trusting := func(trust string) *world {
		return newWorld(t, kept).create(podOf(kept.Cluster, 0, trust), pvc.DeepCopy(), records.Latch(kept.Cluster, latch))
	}
	outdated := trusting(former.Name).create(former.DeepCopy())
	seen := outdated.observe()
	supplant := steps.SetAuthority{
		Side: state.PeerSide, Change: steps.SupplantCA, Why: "no member trusts the recorded CA",
	}
	if d := plan.Next(seen); !d.Proposes(supplant) {
		t.Fatalf("the plan is %v, want %v", d.Ensures, supplant)
	}

	current := trusting(kept.Trust().Name).create(former) // so that only the live confirmation prevents the step
	before := current.secret(peerCA)
	if err := current.operator.Do(t.Context(), seen, supplant); err == nil {
		t.Error("an outdated plan was carried out")
	}
	if !bytes.Equal(before.Data["tls.key"], current.secret(peerCA).Data["tls.key"]) {
		t.Error("the CA that members trust was supplanted")
	}

	if err := outdated.operator.Do(t.Context(), seen, supplant); err != nil {
		t.Fatal(err)
	}
	if now := outdated.authority(state.PeerSide); bytes.Equal(now.Signer.Cert, a.Signer.Cert) || len(now.Next.Key) == 0 {
		t.Errorf("%s signs, and %s is the next one", now.Signer, now.Next)
	}
}
