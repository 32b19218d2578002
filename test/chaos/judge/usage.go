package judge

import (
	"fmt"
	"math"
	"slices"

	"github.com/quorate/quorate/test/chaos/history"
)

const (
	mib = 1 << 20
	// enoughUsages gives each quarter a median of three.
	enoughUsages = 12
)

// resources are what must stay flat, with the growth that caches and open connections can explain.
var resources = []struct {
	name    string
	of      func(history.Usage) float64
	allowed float64
}{
	{"goroutines", func(u history.Usage) float64 { return u.Goroutines }, 10},
	{"MiB of live heap", func(u history.Usage) float64 { return u.Heap / mib }, 3},
	{"MiB of resident memory", func(u history.Usage) float64 { return u.Resident / mib }, 10},
}

// checkUsage compares the last quarter of a life with the second one. In the first, the operator is still warming up.
// Each member costs a connection, so only readings with three members count.
func (v *Verdict) checkUsage(h *history.History) {
	if len(h.Usages) == 0 {
		return
	}
	if math.Abs(h.Usages[len(h.Usages)-1].Started-h.Usages[0].Started) > 2 { // the kernel rounds its boot time
		v.find(Unfinished, h.Length, "the operator restarted, which would hide a leak")
	}
	usages := slices.DeleteFunc(slices.Clone(h.Usages), func(u history.Usage) bool { return u.Members != 3 })
	if len(usages) < enoughUsages {
		v.find(Unfinished, h.Length, "%d readings are too few to show a leak: run it for longer", len(usages))
		return
	}
	for _, r := range resources {
		var quarters [4]float64
		for i := range quarters {
			quarters[i] = median(usages[i*len(usages)/4:(i+1)*len(usages)/4], r.of)
		}
		text := fmt.Sprintf("The operator's %s, by quarter: %.1f.", r.name, quarters)
		if v.Usages = append(v.Usages, text); quarters[3] > quarters[1]+r.allowed {
			v.find(Leak, h.Length, "%s", text)
		}
	}
}

func median(usages []history.Usage, of func(history.Usage) float64) float64 {
	var values []float64
	for _, u := range usages {
		values = append(values, of(u))
	}
	slices.Sort(values)
	return values[len(values)/2]
}
