package sim

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// dns caches the address of a member for ttl. A new Pod has a new address. One side that resolves the other is enough
// for a link, so only two members that were both recreated within ttl cannot reach each other.
type dns struct {
	ttl time.Duration
	// addresses are the current Pods by name.
	addresses map[string]address
	// separated are the pairs of Pods that both dial the other's former address.
	separated map[[2]types.UID]bool
}

// address is that of a Pod. Until staleUntil, DNS returns the address of the Pod's predecessor.
type address struct {
	pod        types.UID
	staleUntil time.Time
}

func (w *world) cacheAddresses(ttl time.Duration) {
	w.log("DNS caches addresses for %s", ttl)
	w.dns = dns{ttl: ttl, addresses: map[string]address{}, separated: map[[2]types.UID]bool{}}
}

// resolve cuts and restores the links that depend on DNS.
func (w *world) resolve(pods []running) {
	if w.dns.ttl == 0 {
		return
	}
	stale := func(p running) bool { return w.now.Before(w.dns.addresses[p.pod.Name].staleUntil) }
	for i, p := range pods {
		if former, known := w.dns.addresses[p.pod.Name]; !known {
			w.dns.addresses[p.pod.Name] = address{pod: p.pod.UID}
		} else if former.pod != p.pod.UID {
			w.dns.addresses[p.pod.Name] = address{p.pod.UID, w.now.Add(w.dns.ttl)}
		}
		for _, other := range pods[:i] {
			pair := [2]types.UID{min(p.pod.UID, other.pod.UID), max(p.pod.UID, other.pod.UID)}
			if cut := stale(p) && stale(other); cut != w.dns.separated[pair] {
				w.log("%s and %s cannot resolve each other: %t", other.pod.Name, p.pod.Name, cut)
				w.dns.separated[pair] = cut
				w.etcd.Separate(string(pair[0]), string(pair[1]), cut)
			}
		}
	}
}

// separatedVoters are the pairs of serving voters that cannot reach each other, in a stable order.
func (w *world) separatedVoters(members []voter) [][2]uint64 {
	serves := func(uid types.UID) (uint64, bool) {
		s, _ := w.etcd.State(string(uid))
		return s.MemberID, s.Running && s.Leader != 0 && slices.Contains(members, voter{s.MemberID, true, true})
	}
	var pairs [][2]uint64
	for pods, cut := range w.dns.separated {
		a, first := serves(pods[0])
		b, second := serves(pods[1])
		if cut && first && second {
			pairs = append(pairs, [2]uint64{a, b})
		}
	}
	slices.SortFunc(pairs, func(a, b [2]uint64) int { return slices.Compare(a[:], b[:]) })
	return pairs
}

// checkLinked: a serving voter is stopped or removed only while the voters that remain reach each other. One that runs
// on a restored copy does not count as serving: it may have forgotten writes and votes, so its removal must not wait.
func (w *world) checkLinked(what string, before, after []voter) {
	copies := map[uint64]bool{}
	for _, pod := range view[*corev1.Pod](w.store) {
		if s, known := w.etcd.State(string(pod.UID)); known && w.onRebound(pod) {
			copies[s.MemberID] = true
		}
	}
	serving := func(members []voter) int {
		_, n := standing(slices.DeleteFunc(slices.Clone(members), func(m voter) bool { return copies[m.ID] }))
		return n
	}
	if serving(after) < serving(before) {
		w.failIfSeparated(what, w.separatedVoters(after))
	}
}

// checkTransfereeLinked: leadership is transferred only to a member that all serving voters reach.
func (w *world) checkTransfereeLinked(transferee uint64, members []voter) {
	pairs := slices.DeleteFunc(w.separatedVoters(members), func(p [2]uint64) bool {
		return p[0] != transferee && p[1] != transferee
	})
	w.failIfSeparated(fmt.Sprintf("transferring leadership to %x", transferee), pairs)
}

func (w *world) failIfSeparated(what string, pairs [][2]uint64) {
	if len(pairs) > 0 {
		w.fail("%s relies on the voters %x and %x, which cannot reach each other", what, pairs[0][0], pairs[0][1])
	}
}
