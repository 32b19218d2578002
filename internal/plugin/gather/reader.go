// Package gather reads the data for a view with the user's own permissions. Anything that is forbidden or times out is
// reported and omitted.
package gather

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// Reader reads from a Kubernetes cluster as one user.
type Reader struct {
	Client client.WithWatch
	Config *rest.Config
	// Core is for what Client cannot do: logs, exec, port forwards and raw paths.
	Core *corev1client.CoreV1Client

	offset atomic.Int64 // of the clock of Kubernetes, in nanoseconds
	mu     sync.Mutex
	open   map[types.UID]*Forward
	// scrapes are the last metrics of each member.
	scrapes map[types.UID]scrape
	// rejections are what was last found in the log of each member.
	rejections map[types.UID]loggedRejections
	// certificates are those that members were seen to serve.
	certificates map[types.UID]endOfCertificate
}

// NewReader connects to the Kubernetes cluster of the configuration.
func NewReader(config *rest.Config) (*Reader, error) {
	s := &Reader{
		Config: rest.CopyConfig(config), open: map[types.UID]*Forward{}, rejections: map[types.UID]loggedRejections{},
		certificates: map[types.UID]endOfCertificate{}, scrapes: map[types.UID]scrape{},
	}
	// A view sends ten requests at once.
	s.Config.QPS, s.Config.Burst = 50, 100
	// By default, API warnings go to controller-runtime's logger, which prints a stack trace if it is not set.
	s.Config.WarningHandlerWithContext = rest.NoWarnings{}
	s.Config.Wrap(func(next http.RoundTripper) http.RoundTripper { return clock{source: s, next: next} })
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("register the kinds: %w", err)
		}
	}
	var err error
	if s.Core, err = corev1client.NewForConfig(s.Config); err != nil {
		return nil, fmt.Errorf("connect to Kubernetes: %w", err)
	}
	if s.Client, err = client.NewWithWatch(s.Config, client.Options{Scheme: scheme, Mapper: mapper(scheme)}); err != nil {
		return nil, fmt.Errorf("connect to Kubernetes: %w", err)
	}
	return s, nil
}

// mapper has a static mapping of the kinds, so that no API discovery is needed.
func mapper(scheme *runtime.Scheme) meta.RESTMapper {
	m := meta.NewDefaultRESTMapper(scheme.PrioritizedVersionsAllGroups())
	for kind := range scheme.AllKnownTypes() {
		scope := meta.RESTScopeNamespace
		switch kind.Kind {
		case "Node", "Namespace", "StorageClass", "PersistentVolume", "PriorityClass", "RuntimeClass":
			scope = meta.RESTScopeRoot
		}
		m.Add(kind, scope)
	}
	return m
}

// Now is the current time by the API server's clock once it has responded, because the local clock may be wrong.
func (s *Reader) Now() time.Time { return time.Now().Add(time.Duration(s.offset.Load())) }

// Close ends all connections to members.
func (s *Reader) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for uid, forward := range s.open {
		forward.Close()
		delete(s.open, uid)
	}
}

// clock learns the time from the answers of the API server.
type clock struct {
	source *Reader
	next   http.RoundTripper
}

// tolerated is the difference caused by the one-second resolution of the API server's time, and by network latency.
const tolerated = 3 * time.Second

// RoundTrip implements http.RoundTripper.
func (c clock) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := c.next.RoundTrip(req)
	if err != nil {
		return resp, err
	}
	if serverTime, err := http.ParseTime(resp.Header.Get("Date")); err == nil {
		offset := time.Until(serverTime)
		if offset.Abs() < tolerated {
			offset = 0
		}
		c.source.offset.Store(int64(offset))
	}
	return resp, nil
}

// Start begins a read, and returns a function that waits for its result. The reads overlap, and the caller still
// decides the order of their results and errors.
func Start[T any](read func() (T, error)) func() (T, error) {
	var result T
	var err error
	var reading sync.WaitGroup
	reading.Go(func() { result, err = read() })
	return func() (T, error) {
		reading.Wait()
		return result, err
	}
}

// Raw reads a path of the API server, such as /version.
func (s *Reader) Raw(ctx context.Context, path string) ([]byte, error) {
	return s.Core.RESTClient().Get().AbsPath(path).DoRaw(ctx)
}

// Cluster reads one EtcdCluster.
func (s *Reader) Cluster(ctx context.Context, key types.NamespacedName) (*v1alpha1.EtcdCluster, error) {
	var c v1alpha1.EtcdCluster
	if err := s.Client.Get(ctx, key, &c); err != nil {
		return nil, fmt.Errorf("read EtcdCluster %s: %w", key, err)
	}
	return &c, nil
}
