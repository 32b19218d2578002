package sim

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	ctrlcache "sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/controllers"
)

// reader reads a view of the store: the store itself, or a cache.
type reader map[ref]client.Object

func (v reader) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	r := ref{kindOf(into), key.Namespace, key.Name}
	obj := v[r]
	if obj == nil {
		return apierrors.NewNotFound(r.resource(), r.name)
	}
	set(into, obj)
	return nil
}

func (v reader) List(_ context.Context, into client.ObjectList, opts ...client.ListOption) error {
	var o client.ListOptions
	o.ApplyOptions(opts)
	if o.LabelSelector == nil {
		o.LabelSelector = labels.Everything()
	}
	kind := kindOf(into)
	partial, onlyMetadata := into.(*metav1.PartialObjectMetadataList)
	if onlyMetadata {
		kind = partial.Kind
	}
	kind = kind[:len(kind)-len("List")]
	var items []runtime.Object
	for _, obj := range sorted(v, kind) {
		if (o.Namespace == "" || o.Namespace == obj.GetNamespace()) &&
			o.LabelSelector.Matches(labels.Set(obj.GetLabels())) && matchesFields(obj, o.FieldSelector) {
			items = append(items, clone(obj))
		}
	}
	for i := 0; onlyMetadata && i < len(items); i++ {
		obj, _ := items[i].(client.Object)
		items[i] = meta.AsPartialObjectMetadata(obj)
	}
	return meta.SetList(into, items)
}

// matchesFields applies a field selector, which is modeled for a Pod's node and for events. An event that names no
// object is about all.
func matchesFields(obj client.Object, selector fields.Selector) bool {
	if pod, isPod := obj.(*corev1.Pod); isPod && selector != nil {
		node, named := selector.RequiresExactMatch("spec.nodeName")
		return !named || node == pod.Spec.NodeName
	}
	event, isEvent := obj.(*eventsv1.Event)
	return !isEvent || selector == nil || event.Regarding.UID == "" ||
		selector.Matches(fields.Set{"regarding.uid": string(event.Regarding.UID), "type": event.Type})
}

// cache is an informer cache for each kind: it lags behind the store until it is advanced. It holds what the deployed
// operator's cache does.
type cache struct {
	store   *store
	options map[string]ctrlcache.ByObject
	view    reader
	seen    map[string]int
}

// newCache lists everything, as informers do at start.
func newCache(s *store) *cache {
	c := &cache{store: s, options: map[string]ctrlcache.ByObject{}, view: reader{}, seen: map[string]int{}}
	for obj, o := range controllers.CacheOptions(nil).ByObject {
		c.options[kindOf(obj)] = o
	}
	for r, obj := range s.objects {
		c.take(change{ref: r, obj: obj})
	}
	for kind, h := range s.history {
		c.seen[kind] = len(h)
	}
	return c
}

// advance applies up to n changes of the kind.
func (c *cache) advance(kind string, n int) {
	for h := c.store.history[kind]; n > 0 && c.seen[kind] < len(h); n-- {
		c.take(h[c.seen[kind]])
		c.seen[kind]++
	}
}

// take applies one change, subject to the cache's selector and transform.
func (c *cache) take(ch change) {
	o := c.options[ch.ref.kind]
	if ch.obj == nil || o.Label != nil && !o.Label.Matches(labels.Set(ch.obj.GetLabels())) {
		delete(c.view, ch.ref)
		return
	}
	c.view[ch.ref] = ch.obj
	if o.Transform != nil {
		slim, err := o.Transform(clone(ch.obj))
		must(err)
		c.view[ch.ref], _ = slim.(client.Object)
	}
}

func (c *cache) sync() { c.syncBut("") }

// syncBut syncs all kinds but one.
func (c *cache) syncBut(late string) {
	for kind, h := range c.store.history {
		if kind != late {
			c.advance(kind, len(h))
		}
	}
}
