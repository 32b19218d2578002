package scenario

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/chaos/fault"
	"github.com/quorate/quorate/test/chaos/traffic"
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
		if err != nil || !strings.Contains(string(pinned), "server/v3 v"+version+" ") {
			t.Errorf("hack/tools does not pin etcd %s (%v)", version, err)
		}
	}
}

func TestDraw_OrderVaries(t *testing.T) {
	seen := map[[2]string]bool{}
	for seed := range uint64(100) {
		steps, loads := Draw(seed).Steps, map[traffic.Load]bool{}
		for i, step := range steps {
			loads[step.load] = true
			for _, later := range steps[i+1:] {
				seen[[2]string{step.Name, later.Name}] = true
			}
		}
		if len(loads) != 3 {
			t.Errorf("seed %d has only the loads %v", seed, loads)
		}
	}
	for pair, want := range map[[2]string]bool{
		{"replace", "to " + etcd36}: true, {"to " + etcd37, "replace"}: true, {"users", "to " + etcd36}: true,
		{"wake", "3 to 5"}: true, {"5 to 3", "3 to 5"}: false, {"to " + etcd37, "to " + etcd36}: false,
	} {
		if seen[pair] != want {
			t.Errorf("%q comes before %q: %t", pair[0], pair[1], seen[pair])
		}
	}
}

func TestLife_HalfOnEtcd36UnderOneOperator(t *testing.T) {
	for seed := range uint64(20) {
		plan, now, last := Life(seed, 90*time.Minute), time.Duration(0), ""
		began := map[string]time.Duration{}
		for steps := plan.Steps; len(steps) > 0; steps = plan.after(now) {
			for _, step := range steps {
				if (last == "hibernate") != (step.Name == "wake") || slices.ContainsFunc(step.Faults, hitsOperator) {
					t.Errorf("seed %d: %s with %v follows %s", seed, step.Name, step.Faults, last)
				}
				began[step.Name], last = now, step.Name
				now += time.Minute
			}
		}
		if began["to "+etcd37]-began["to "+etcd36] < 45*time.Minute || began[last] < 90*time.Minute || last != "restore" {
			t.Errorf("seed %d: the steps last began at %v", seed, began)
		}
	}
}

func hitsOperator(f fault.Fault) bool {
	return f.Kind.Is(fault.StopsOperator) || f.Kind.Is(fault.WholeNode) && f.Target != fault.Remote
}
