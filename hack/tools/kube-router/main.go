// Command kube-router runs kube-router's NetworkPolicy controller for one node, without its routing and Service proxy.
// It changes the firewall of the network namespace that it runs in.
package main

import (
	"errors"
	"flag"
	"log"
	"net/netip"
	"sync"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/cloudnativelabs/kube-router/v2/pkg/utils"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

func main() {
	config := options.NewKubeRouterConfig()
	var services netip.Prefix
	flag.StringVar(&config.Kubeconfig, "kubeconfig", "", "the file with the credentials")
	flag.StringVar(&config.HostnameOverride, "node", "", "the name of this node")
	flag.TextVar(&services, "services", services, "the address range of Services")
	flag.Parse()
	if config.Kubeconfig == "" || config.HostnameOverride == "" || !services.IsValid() {
		log.Fatal("--kubeconfig, --node and --services are required")
	}
	config.ClusterIPCIDRs = []string{services.String()}
	config.EnableIPv4, config.EnableIPv6 = services.Addr().Is4(), services.Addr().Is6()
	rest, err := clientcmd.BuildConfigFromFlags("", config.Kubeconfig)
	if err != nil {
		log.Fatal(err)
	}
	controller, err := newController(kubernetes.NewForConfigOrDie(rest), config)
	if err != nil {
		log.Fatal(err)
	}
	heartbeats := make(chan *healthcheck.ControllerHeartbeat)
	var running sync.WaitGroup
	running.Add(1)
	go controller.Run(heartbeats, wait.NeverStop, &running)
	for range heartbeats {
		log.Print("writing the rules")
	}
}

func newController(
	client kubernetes.Interface, config *options.KubeRouterConfig,
) (*netpol.NetworkPolicyController, error) {
	awaitNode(client, config.HostnameOverride)
	factory := informers.NewSharedInformerFactory(client, 0)
	pods := factory.Core().V1().Pods().Informer()
	namespaces := factory.Core().V1().Namespaces().Informer()
	policies := factory.Networking().V1().NetworkPolicies().Informer()
	factory.Start(wait.NeverStop)
	factory.WaitForCacheSync(wait.NeverStop)
	iptables, ipsets, err := netpol.NewIPTablesHandlers(config)
	if err != nil {
		return nil, err
	}
	if config.EnableIPv6 {
		plain, err := utils.NewIPSet(false)
		if err != nil {
			return nil, err
		}
		ipsets[corev1.IPv6Protocol] = ipv6Sets{plain}
	}
	c, err := netpol.NewNetworkPolicyController(client, config, pods, policies, namespaces, &sync.Mutex{},
		iptables, ipsets)
	if err != nil {
		return nil, err
	}
	f := filter{policies: policies.GetStore(), namespaces: namespaces.GetStore()}
	handle := func(informer cache.SharedIndexInformer, handler cache.ResourceEventHandler) error {
		_, err := informer.AddEventHandler(cache.FilteringResourceEventHandler{FilterFunc: f.matters, Handler: handler})
		return err
	}
	return c, errors.Join(handle(pods, c.PodEventHandler), handle(namespaces, c.NamespaceEventHandler),
		handle(policies, c.NetworkPolicyEventHandler))
}

// awaitNode waits for the Node's address, which the controller reads only once. A node that boots after its Node was
// deleted has to register first.
func awaitNode(client kubernetes.Interface, name string) {
	for {
		node, err := utils.GetNodeObject(client, name)
		if err == nil && len(node.Status.Addresses) > 0 {
			return
		}
		log.Printf("waiting for the address of Node %s (error: %v)", name, err)
		time.Sleep(time.Second)
	}
}
