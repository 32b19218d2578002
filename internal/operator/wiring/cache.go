package wiring

import (
	"fmt"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
)

// InNamespaces limits a cache to the given namespaces, if there are any.
func InNamespaces(opts cache.Options, namespaces []string) cache.Options {
	for _, ns := range namespaces {
		if opts.DefaultNamespaces == nil {
			opts.DefaultNamespaces = map[string]cache.Config{}
		}
		opts.DefaultNamespaces[ns] = cache.Config{}
	}
	return opts
}

// AddCache gives the manager a cache for objects that its own does not select. It watches a kind from its first use.
func AddCache(mgr ctrl.Manager, opts cache.Options, namespaces []string) (cache.Cache, error) {
	opts.HTTPClient, opts.Scheme, opts.Mapper = mgr.GetHTTPClient(), mgr.GetScheme(), mgr.GetRESTMapper()
	c, err := cache.New(mgr.GetConfig(), InNamespaces(opts, namespaces))
	if err != nil {
		return nil, fmt.Errorf("create a cache: %w", err)
	}
	return c, mgr.Add(runnableCache{c})
}

type runnableCache struct{ cache.Cache }

// GetCache makes the manager start the cache before the controllers.
func (r runnableCache) GetCache() cache.Cache { return r.Cache }
