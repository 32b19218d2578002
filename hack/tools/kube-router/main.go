// Command kube-router runs kube-router's NetworkPolicy controller for one node, without its routing and Service proxy.
// It changes the firewall of the network namespace that it runs in.
package main

import (
	"flag"
	"log"
	"net/netip"
	"sync"
	"time"

	"github.com/cloudnativelabs/kube-router/v2/pkg/controllers/netpol"
	"github.com/cloudnativelabs/kube-router/v2/pkg/healthcheck"
	"github.com/cloudnativelabs/kube-router/v2/pkg/options"
	"github.com/cloudnativelabs/kube-router/v2/pkg/svcip"
	"github.com/cloudnativelabs/kube-router/v2/pkg/utils"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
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
) (netpol.NetworkPolicyController, error) {
	awaitNode(client, config.HostnameOverride)
	iptables, ipsets, err := netpol.NewIPTablesHandlers(config)
	if err != nil {
		return nil, err
	}
	ranges, err := svcip.NewValidator(svcip.Config{
		ClusterIPCIDRs: config.ClusterIPCIDRs, EnableIPv4: config.EnableIPv4, EnableIPv6: config.EnableIPv6,
	})
	if err != nil {
		return nil, err
	}
	return netpol.NewNetworkPolicyController(client, config, startInformers(client), &sync.Mutex{}, nil,
		iptables, ipsets, ranges, nil)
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
