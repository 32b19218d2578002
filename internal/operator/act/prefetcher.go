package act

import (
	"context"
	"fmt"
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/memory"
)

// Prefetcher speeds up live observations. An observation sends about twenty sequential requests to the API server,
// mostly the same as in the cluster's previous observation, so the Prefetcher sends the previous requests in parallel
// at the start.
type Prefetcher struct {
	// Go runs a function in the background.
	Go func(func())

	lastRequests memory.PerCluster[[]readRequest]
}

// readRequest is a Get or List request to the API server that can be sent again.
type readRequest struct {
	// text identifies the request: equal requests have the same text.
	text string
	ask  func(context.Context, client.Reader) readResponse
}

type readResponse struct {
	object runtime.Object
	err    error
}

// reader serves the live requests of one observation. It is not safe for concurrent use.
type reader struct {
	client.Reader
	// early are prefetched responses, by the text of their requests.
	early map[string]<-chan readResponse
	asked []readRequest
}

// reader returns the reader for one live observation, and sends the requests of the cluster's previous observation in
// the background. A nil Prefetcher prefetches nothing.
func (p *Prefetcher) reader(ctx context.Context, cluster string, live client.Reader) *reader {
	r := &reader{Reader: live, early: map[string]<-chan readResponse{}}
	if p == nil {
		return r
	}
	for _, q := range p.lastRequests.Of(cluster) {
		answers := make(chan readResponse, 1)
		r.early[q.text] = answers
		p.Go(func() { answers <- q.ask(ctx, live) })
	}
	return r
}

// rememberRequests remembers the requests of a finished observation, so that they are prefetched for the cluster's next
// one.
func (p *Prefetcher) rememberRequests(cluster string, r *reader) {
	if p != nil {
		p.lastRequests.Keep(cluster, r.asked)
	}
}

func (p *Prefetcher) forget(cluster string) {
	if p != nil {
		p.lastRequests.Forget(cluster)
	}
}

func (r *reader) Get(ctx context.Context, key client.ObjectKey, into client.Object, options ...client.GetOption) error {
	empty := emptyObjectFactory(into)
	return r.serveRequest(ctx, into, readRequest{
		text: fmt.Sprintf("get %T %s %v", into, key, options),
		ask: func(ctx context.Context, live client.Reader) readResponse {
			o := empty()
			return readResponse{o, live.Get(ctx, key, o, options...)}
		},
	})
}

func (r *reader) List(ctx context.Context, into client.ObjectList, options ...client.ListOption) error {
	o := (&client.ListOptions{}).ApplyOptions(options)
	if o.Limit > 0 || o.Continue != "" {
		return r.Reader.List(ctx, into, options...)
	}
	empty := emptyObjectFactory(into)
	return r.serveRequest(ctx, into, readRequest{
		text: fmt.Sprintf("list %T %s %v", into, o.Namespace, o.AsListOptions()),
		ask: func(ctx context.Context, live client.Reader) readResponse {
			l := empty()
			return readResponse{l, live.List(ctx, l, options...)}
		},
	})
}

// serveRequest copies the response to q into the object. A prefetched response is used only once, because a caller that
// asks again needs the current state.
func (r *reader) serveRequest(ctx context.Context, into runtime.Object, q readRequest) error {
	r.asked = append(r.asked, q)
	early, found := r.early[q.text]
	if !found {
		a := q.ask(ctx, r.Reader)
		copyInto(into, a.object)
		return a.err
	}
	delete(r.early, q.text)
	a := <-early // it returns when the context is canceled, at the latest
	copyInto(into, a.object)
	return a.err
}

// emptyObjectFactory returns a function that creates empty objects of the same type as like. It keeps no reference to
// like, which may hold secrets.
func emptyObjectFactory[T runtime.Object](like T) func() T {
	t := reflect.TypeOf(like).Elem()
	return func() T { return reflect.New(t).Interface().(T) }
}

func copyInto(into, from runtime.Object) {
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(from).Elem())
}
