package objects

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Warnings say what does not come back with the objects, and what could not be checked.
func (v *Inventory) Warnings(decisions []Decision) (all []string) {
	unreadable := map[string]bool{}
	for _, d := range decisions {
		switch e := v.entries[d.Name]; {
		case d.Verdict == AddressReused:
			all = append(all, fmt.Sprintf("Service %s does not come back: %s. Apply its manifest again, or delete the other "+
				"Service and repeat this command.", d.Label, strings.Join(v.reusedAddresses(e), ", and ")))
		case d.Verdict != Create:
		case !e.past.isReadable():
			unreadable[d.Name.Resource] = true
		case len(e.past.addresses) > 0 && v.hiddenServices > 0:
			all = append(all, "other Services are encrypted, so one may have the address of Service "+d.Label+".")
		case v.volumeProblem(e.past) != "":
			all = append(all, fmt.Sprintf("the PersistentVolume %s of PVC %s %s.", e.past.volume, d.Label,
				v.volumeProblem(e.past)))
		}
	}
	if slices.ContainsFunc(decisions, v.risksCollection) {
		all = append(all, collectorWarning)
	}
	if len(unreadable) > 0 {
		all = append(all, strings.Join(slices.Sorted(maps.Keys(unreadable)), ", ")+" are encrypted, and come back "+
			"unchecked. The kube-apiserver must still have their encryption key, or it fails to list that type.")
	}
	return all
}

func (v *Inventory) volumeProblem(pvc *object) string {
	const lost = ", so the PVC comes back as Lost, without its data"
	switch pv := v.now(Name{Resource: volumes, Name: pvc.volume}); {
	case pvc.volume == "":
		return ""
	case pv == nil:
		return "is gone" + lost
	case !pv.isReadable():
		return "is encrypted, and was not checked"
	case pv.claim != "" && pv.claim != pvc.uid:
		return "now belongs to another PVC" + lost
	case pv.terminating || pv.reclaimed:
		return "is being deleted or is not retained, so its data may be lost"
	default:
		return ""
	}
}
