package main

import (
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
)

// policyInformers are the informers to which the controller adds its handlers.
type policyInformers struct{ pods, namespaces, policies cache.SharedIndexInformer }

// startInformers returns once their caches are filled.
func startInformers(client kubernetes.Interface) policyInformers {
	factory := informers.NewSharedInformerFactory(client, 0)
	i := policyInformers{
		pods:       factory.Core().V1().Pods().Informer(),
		namespaces: factory.Core().V1().Namespaces().Informer(),
		policies:   factory.Networking().V1().NetworkPolicies().Informer(),
	}
	factory.Start(wait.NeverStop)
	factory.WaitForCacheSync(wait.NeverStop)
	return i
}

func (i policyInformers) Namespaces() cache.SharedIndexInformer      { return i.namespaces }
func (i policyInformers) NetworkPolicies() cache.SharedIndexInformer { return i.policies }

func (i policyInformers) Pods() cache.SharedIndexInformer {
	return filteredInformer{i.pods, filter{policies: i.policies.GetStore(), namespaces: i.namespaces.GetStore()}}
}

// filteredInformer gives its handlers only the events that matter.
type filteredInformer struct {
	cache.SharedIndexInformer
	filter filter
}

func (i filteredInformer) AddEventHandler(
	handler cache.ResourceEventHandler,
) (cache.ResourceEventHandlerRegistration, error) {
	return i.SharedIndexInformer.AddEventHandler(
		cache.FilteringResourceEventHandler{FilterFunc: i.filter.matters, Handler: handler})
}
