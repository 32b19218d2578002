package scenario

import (
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/chaos/fault"
)

func TestDraw_SameSeedSamePlan(t *testing.T) {
	first, again, other := Draw(7), Draw(7), Draw(8)
	other.Name = first.Name
	if first.String() != again.String() || first.String() == other.String() {
		t.Errorf("seed 7:\n%sseed 7 again:\n%sseed 8:\n%s", first, again, other)
	}
}

func TestDraw_AllFaultsWithinDamageLimits(t *testing.T) {
	overlaps := 0
	for seed := range uint64(300) {
		kinds := map[string]bool{}
		for _, step := range Draw(seed).Steps {
			if len(step.Faults) == 0 {
				t.Errorf("seed %d: step %s has no fault", seed, step.Name)
			}
			for i, f := range step.Faults {
				kinds[f.Kind.Name] = true
				if f.Kind.Is(step.spared) {
					t.Errorf("seed %d: step %s must not have the fault %s", seed, step.Name, f)
				}
				for _, before := range step.Faults[:i] {
					overlap := f.Start < before.Start+before.Length
					if overlap {
						overlaps++
					}
					if share(f.Kind, before.Kind, fault.Destroys) || overlap && share(f.Kind, before.Kind, fault.Machine) {
						t.Errorf("seed %d: %s has both %s and %s", seed, step.Name, before, f)
					}
				}
			}
		}
		if len(kinds) != len(fault.Kinds()) {
			t.Errorf("seed %d has only %v", seed, kinds)
		}
	}
	if overlaps < 300 {
		t.Errorf("only %d faults overlap in 300 plans", overlaps)
	}
}

func TestEtcdVersions_PinnedInTools(t *testing.T) {
	for _, version := range []string{etcd35, etcd36, etcd37} {
		pinned, err := os.ReadFile("../../../hack/tools/etcd-" + version[:3] + "/go.mod")
		if err != nil || !strings.Contains(string(pinned), "server/v3 v"+version+"\n") {
			t.Errorf("hack/tools does not pin etcd %s (%v)", version, err)
		}
	}
}
