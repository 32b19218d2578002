package act

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"strconv"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/cluster/resources/metadata"
)

// liveCheckAfter is how long the cache may lack a write before the API server itself is asked. The object may have been
// deleted, or may have lost the label by which the cache selects.
const liveCheckAfter = 2 * time.Second

// Expectations track the operator's own writes until the cache shows them, so that no decision relies on stale data.
// Losing them on a restart is safe, because the new process fills its cache from a fresh list.
type Expectations struct {
	cached client.Reader
	live   client.Reader
	now    func() time.Time

	mu      sync.Mutex
	pending map[client.ObjectKey]map[expectationKey]expectation
}

type expectationKey struct {
	kind reflect.Type
	name client.ObjectKey
}

type expectation struct {
	uid     types.UID
	version uint64 // resource version of the write; of a deletion, the last that is known of the object
	deleted bool
	// terminating means that the object was already being deleted, so the cache may never show the write.
	terminating bool
	since       time.Time
}

// NewExpectations returns Expectations that check cached, and fall back to live if the cache lags.
func NewExpectations(cached, live client.Reader, now func() time.Time) *Expectations {
	return &Expectations{cached: cached, live: live, now: now,
		pending: map[client.ObjectKey]map[expectationKey]expectation{}}
}

// Wrote remembers a write for the cluster, with the object as the API server returned it.
func (e *Expectations) Wrote(cluster client.ObjectKey, obj client.Object) {
	e.add(cluster, obj, expectation{
		uid: obj.GetUID(), version: resourceVersionNumber(obj), terminating: obj.GetDeletionTimestamp() != nil,
		since: e.now(),
	})
}

// Deleted remembers a deletion that the API server accepted.
func (e *Expectations) Deleted(cluster client.ObjectKey, obj client.Object) {
	e.add(cluster, obj, expectation{uid: obj.GetUID(), version: resourceVersionNumber(obj), deleted: true, since: e.now()})
}

// resourceVersionNumber is the resource version as a number, which grows with every write (KEP-5504); 0 when there is
// none.
func resourceVersionNumber(obj client.Object) uint64 {
	version, err := strconv.ParseUint(obj.GetResourceVersion(), 10, 64)
	if err != nil {
		return 0
	}
	return version
}

func (e *Expectations) add(cluster client.ObjectKey, obj client.Object, x expectation) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.pending[cluster] == nil {
		e.pending[cluster] = map[expectationKey]expectation{}
	}
	e.pending[cluster][expectationKey{reflect.TypeOf(obj), client.ObjectKeyFromObject(obj)}] = x
}

// Forget drops the state of a deleted cluster. It keeps everything while a write is still missing from the cache,
// because a new cluster with the same name must not be planned on stale data. The watch event for that write triggers
// the next call.
func (e *Expectations) Forget(ctx context.Context, cluster client.ObjectKey) error {
	unsettled, err := e.WriteMissingFromCache(ctx, cluster)
	if err != nil || unsettled != "" {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	delete(e.pending, cluster)
	return nil
}

// WriteMissingFromCache describes a write that the cache does not show yet, or returns "" if there is none. It holds no
// lock during API requests, so a slow response for one cluster does not block the others.
func (e *Expectations) WriteMissingFromCache(ctx context.Context, cluster client.ObjectKey) (string, error) {
	e.mu.Lock()
	pending := maps.Clone(e.pending[cluster])
	e.mu.Unlock()
	for key, x := range pending {
		settled, err := e.isSatisfied(ctx, key, x)
		if err != nil {
			return "", err
		}
		if !settled {
			return fmt.Sprintf("%s %s", key.kind.Elem().Name(), key.name.Name), nil
		}
		e.dropExpectation(cluster, key, x)
	}
	return "", nil
}

// Pending reports whether the cluster has a write that WriteMissingFromCache has not seen in the cache yet.
func (e *Expectations) Pending(cluster client.ObjectKey) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.pending[cluster]) > 0
}

// dropExpectation drops an expectation, unless a later write has taken its place.
func (e *Expectations) dropExpectation(cluster client.ObjectKey, key expectationKey, x expectation) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.pending[cluster][key] == x {
		delete(e.pending[cluster], key)
	}
}

func (e *Expectations) isSatisfied(ctx context.Context, key expectationKey, x expectation) (bool, error) {
	seen, err := getObjectOrNil(ctx, e.cached, key)
	if err != nil || x.isVisibleIn(seen) {
		return err == nil, err
	}
	if e.now().Sub(x.since) < x.cacheWaitLimit(seen) {
		return false, nil
	}
	now, err := getObjectOrNil(ctx, e.live, key)
	if err != nil {
		return false, err
	}
	if seen != nil && now != nil && seen.GetUID() == now.GetUID() &&
		seen.GetResourceVersion() == now.GetResourceVersion() {
		return true, nil // the cache is current, also when the control plane was restored to an earlier state
	}
	gone := now == nil || now.GetUID() != x.uid
	caughtUp := (seen == nil && now == nil) || (seen != nil && now != nil && seen.GetUID() == now.GetUID())
	return (gone && caughtUp) || (seen == nil && now != nil && x.isVisibleIn(now) && lacksClusterLabel(now)), nil
}

// cacheWaitLimit is how long to wait for the cache before asking the API server. A terminating object that the cache
// lacks is probably gone, and no event will follow.
func (x expectation) cacheWaitLimit(cached client.Object) time.Duration {
	if x.terminating && cached == nil {
		return 0
	}
	return liveCheckAfter
}

// lacksClusterLabel reports whether the object has lost the label by which the cache selects, and so does not show
// there.
func lacksClusterLabel(obj client.Object) bool {
	_, labelled := obj.GetLabels()[metadata.LabelCluster]
	return !labelled
}

// isVisibleIn reports whether the object, as it was read, includes the write.
func (x expectation) isVisibleIn(obj client.Object) bool {
	switch {
	case obj == nil:
		return x.deleted
	case obj.GetUID() != x.uid:
		// This is another object of the same name. Only the resource version says whether it is older or newer than the
		// object that the operator wrote.
		return resourceVersionNumber(obj) > x.version
	case x.deleted:
		return obj.GetDeletionTimestamp() != nil
	default:
		return resourceVersionNumber(obj) >= x.version
	}
}

func getObjectOrNil(ctx context.Context, reader client.Reader, key expectationKey) (client.Object, error) {
	obj, ok := reflect.TypeAssert[client.Object](reflect.New(key.kind.Elem()))
	if !ok {
		return nil, fmt.Errorf("%s is not a Kubernetes object", key.kind)
	}
	switch err := reader.Get(ctx, key.name, obj); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read %s %s: %w", key.kind.Elem().Name(), key.name.Name, err)
	default:
		return obj, nil
	}
}
