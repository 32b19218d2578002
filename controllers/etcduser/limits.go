package etcduser

import (
	"fmt"
	"sync"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// freeAttempts is how many attempts in a row to write a user's Secrets may run without a delay.
	freeAttempts = 3
	// calm is how long a user's Secrets must need no further write, after the retry delay has passed, before the backoff
	// is reset. The shortest certificates are renewed every 40 s.
	calm = 15 * time.Second
	// contested is the number of writes in one backoff that shows that something else keeps changing the Secrets.
	contested = 6
)

// backoff spaces out the attempts to write a user's Secrets. Successful attempts count too, because a tool that undoes
// every write would otherwise cause an endless loop. The zero value allows an attempt.
type backoff struct {
	// inputs is a fingerprint of what the Secrets were to contain. When the fingerprint changes, the backoff is reset.
	inputs           string
	attempts, writes int
	failed           bool
	next             time.Time
}

// secretInputsFingerprint identifies everything that determines the content of the user's Secrets, apart from the time.
func (o observation) secretInputsFingerprint(u *v1alpha1.EtcdUser) string {
	text := fmt.Sprintln(u.UID, u.Generation, u.Annotations[v1alpha1.AnnotationRenewCertificates])
	if c := o.cluster; c != nil {
		text += fmt.Sprintln(c.UID, c.Generation, c.Annotations[v1alpha1.AnnotationRenewCertificates], c.Status.Endpoints,
			c.Status.HTTPEndpoints)
	}
	if a := o.clientCA; a != nil {
		text += fmt.Sprintln(a.bundle.Hash(), a.signedBy.Hash())
	}
	if o.grant != nil {
		text += fmt.Sprintln(*o.grant)
	}
	return text
}

// resetIfStale returns the backoff that applies now. It starts over if the inputs have changed, or if the last attempt
// succeeded and no other was needed for a while.
func (b backoff) resetIfStale(now time.Time, inputs string) backoff {
	if b.inputs != inputs || (!b.failed && now.After(b.next.Add(calm))) {
		return backoff{inputs: inputs}
	}
	return b
}

// isTooEarly reports whether it is too early for another attempt.
func (b backoff) isTooEarly(now time.Time) bool {
	return b.attempts > freeAttempts && now.Before(b.next)
}

// delay is the time between the last attempt and the next one. It doubles up to retry.
func (b backoff) delay() time.Duration {
	const doublings = 6
	return min(retry, soon<<min(doublings, max(0, b.attempts-freeAttempts)))
}

// afterAttempt returns the backoff after one more attempt, which ended now.
func (b backoff) afterAttempt(now time.Time, wrote bool, err error) backoff {
	b.attempts++
	b.failed = err != nil
	if wrote && !b.failed {
		b.writes++
	}
	b.next = now.Add(b.delay())
	return b
}

const (
	// namespaceWorkers is how many EtcdUsers of one namespace are reconciled at once. That is enough to write the Secrets
	// of a thousand users in seconds when a CA is rotated, without overloading the API server. No namespace gets more, so
	// workers remain for the others while its requests hang, as on a dead webhook.
	namespaceWorkers = 4
	// stalled is how long all workers of a namespace may be busy before its other users are postponed.
	stalled = 500 * time.Millisecond
)

// namespaceLimiter limits the concurrent reconciles of each namespace. The zero value is ready for use.
type namespaceLimiter struct {
	mu          sync.Mutex
	byNamespace map[string]*namespaceSlots
}

type namespaceSlots struct {
	slots chan struct{}
	// callers is the number of reconciles that hold or wait for a slot. moved is when a reconcile last got a slot.
	callers int
	moved   time.Time
}

// acquireSlot waits for one of the namespace's worker slots, and returns the function that frees it. It returns nil if
// no reconcile has been given a slot for the duration stalled. That duration is the workers' real time, so it is not
// measured with the reconciler's clock.
func (s *namespaceLimiter) acquireSlot(namespace string) (leave func()) {
	own, moved := s.updateSlots(namespace, func(own *namespaceSlots) { own.callers++ })
	depart := func() { s.updateSlots(namespace, func(own *namespaceSlots) { own.callers-- }) }
	select {
	case own.slots <- struct{}{}:
	default:
		select {
		case own.slots <- struct{}{}:
		case <-time.After(time.Until(moved.Add(stalled))):
			depart()
			return nil
		}
	}
	s.updateSlots(namespace, func(own *namespaceSlots) { own.moved = time.Now() })
	return func() {
		<-own.slots
		depart()
	}
}

// updateSlots calls change on a namespace's worker slots, under the lock. The slots exist only while a reconcile holds
// or waits for one.
func (s *namespaceLimiter) updateSlots(
	namespace string, change func(*namespaceSlots),
) (own *namespaceSlots, moved time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byNamespace == nil {
		s.byNamespace = map[string]*namespaceSlots{}
	}
	if own = s.byNamespace[namespace]; own == nil {
		own = &namespaceSlots{slots: make(chan struct{}, namespaceWorkers), moved: time.Now()}
		s.byNamespace[namespace] = own
	}
	change(own)
	if own.callers == 0 {
		delete(s.byNamespace, namespace)
	}
	return own, own.moved
}
