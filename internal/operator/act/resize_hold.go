package act

import (
	"context"
	"fmt"
	"hash/crc32"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/internal/cluster/scheduling"
	"github.com/quorate/quorate/internal/cluster/state"
	"github.com/quorate/quorate/internal/operator/owned"
)

// resizeRecheck is how often the node of a held resize is read. No event signals that another Pod has left it.
const resizeRecheck = 30 * time.Second

// heldResize is a resize that was not sent, because it could evict a voter.
type heldResize struct {
	pod        *corev1.Pod
	grown      corev1.ResourceList
	generation int64 // of the spec
	voter      string
	checked    time.Time
}

// sendResize patches the Pod's resources, or remembers why it must wait and returns errChanged.
//
// Invariant: no resize is sent that is known not to fit its node, while a voter with a lower priority runs there.
func (e *Executor) sendResize(ctx context.Context, c *state.Cluster, before, resized *corev1.Pod) error {
	// Otherwise two clusters that are edited together would count the same room.
	lock := e.resizeLock(before.Spec.NodeName)
	lock.Lock()
	defer lock.Unlock()
	grown, resize := scheduling.GrownRequests(before, resized), e.Client.SubResource("resize")
	voter, err := e.Observer.FindVoterEvictedByResize(ctx, before, grown)
	if err != nil {
		return err
	}
	if voter == "" {
		return resize.Patch(ctx, resized, owned.Patch(before))
	}
	// A Pod that can never be resized has nothing to wait for.
	if err := resize.Patch(ctx, resized.DeepCopy(), owned.Patch(before), client.DryRunAll); isResizeImpossible(err) {
		return err
	}
	e.memoryOf(c).heldResizes[before.UID] = heldResize{before, grown, c.Object.Generation, voter, c.Now}
	return fmt.Errorf("it could evict %s: %w", voter, errChanged)
}

// resizeLock returns the node's lock. With a single one, a webhook that hangs in one namespace would delay all resizes.
func (e *Executor) resizeLock(node string) *sync.Mutex {
	return &e.resizeLocks[crc32.ChecksumIEEE([]byte(node))%uint32(len(e.resizeLocks))]
}

// addHeldResizes marks the members whose resize must still wait, and forgets all other holds.
func (e *Executor) addHeldResizes(ctx context.Context, c *state.Cluster) {
	mem, kept := e.memoryOf(c), map[types.UID]heldResize{}
	for _, m := range c.MembersWith(func(m state.Member) bool { return m.Pod != nil }) {
		held, found := mem.heldResizes[m.Pod.UID]
		if !found || held.generation != c.Object.Generation {
			continue
		}
		if c.Now.Sub(held.checked).Abs() >= resizeRecheck {
			var err error
			held.voter, err = e.Observer.FindVoterEvictedByResize(ctx, held.pod, held.grown)
			held.checked = c.Now
			if err != nil { // the step checks again, and reports the error
				log.FromContext(ctx).V(1).Info("Cannot check a resize that waits", "member", m.Name, "cause", err.Error())
			}
		}
		if held.voter != "" {
			kept[m.Pod.UID], m.Pod.Resize.WouldEvict = held, held.voter
		}
	}
	mem.heldResizes = kept
}
