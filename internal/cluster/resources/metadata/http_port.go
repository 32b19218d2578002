package metadata

import (
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// HTTPPortName names the port of spec.etcd.httpPort. It does not begin with "http", which a service mesh would take for
// plain text.
const HTTPPortName = "client-http"

// HTTPPort returns spec.etcd.httpPort; 0 if the client port also serves HTTP.
func HTTPPort(c *v1alpha1.EtcdCluster) int32 {
	if c.Spec.Etcd == nil {
		return 0
	}
	return ptr.Deref(c.Spec.Etcd.HTTPPort, 0)
}

// HTTPEndpoints returns the URLs at which the voters serve HTTP, according to the status.
func HTTPEndpoints(c *v1alpha1.EtcdCluster) []string {
	if len(c.Status.HTTPEndpoints) > 0 {
		return c.Status.HTTPEndpoints
	}
	return c.Status.Endpoints
}

// HTTPServiceURL returns the URL of the client Service for HTTP clients. While members differ, it has the separate
// port, which leads only to the members that serve HTTP there.
func HTTPServiceURL(c *v1alpha1.EtcdCluster) string {
	for _, url := range c.Status.HTTPEndpoints {
		if port := url[strings.LastIndex(url, ":")+1:]; port != strconv.Itoa(ClientPort) {
			return WithPort(ClientServiceURL(c), port)
		}
	}
	return ClientServiceURL(c)
}

// WithPort replaces the port at the end of a URL.
func WithPort(url, port string) string { return url[:strings.LastIndex(url, ":")+1] + port }
