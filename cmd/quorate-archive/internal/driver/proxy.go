package driver

import (
	"net/http"
	"net/netip"
	"net/url"

	"golang.org/x/net/http/httpproxy"

	"github.com/quorate/quorate/internal/archive"
	"github.com/quorate/quorate/internal/httpclient"
)

// amazonNodeServices are the IPv6 addresses of the instance metadata and of EKS Pod Identity.
var amazonNodeServices = netip.MustParsePrefix("fd00:ec2::/32")

// storeProxy chooses the proxy for a request to the storage from HTTPS_PROXY, HTTP_PROXY and NO_PROXY. The services
// that give a Pod its cloud identity exist only on its node, so they need no entry in NO_PROXY.
func storeProxy() func(*http.Request) (*url.URL, error) {
	choose := httpproxy.FromEnvironment().ProxyFunc()
	return func(r *http.Request) (*url.URL, error) {
		if ip, err := netip.ParseAddr(r.URL.Hostname()); err == nil &&
			(ip.IsLinkLocalUnicast() || amazonNodeServices.Contains(ip)) {
			return nil, nil
		}
		return choose(r.URL)
	}
}

// storeClient connects to the storage, or to the service that issues its tokens. Resends is as in transport.
func storeClient(resends bool) *http.Client {
	connections := http.DefaultTransport.(*http.Transport).Clone()
	connections.Proxy = storeProxy()
	connections.MaxIdleConnsPerHost = archive.ParallelReads
	// HTTP/2 keeps a connection after a request on it has timed out, so only a ping gets rid of a dead one.
	connections.HTTP2 = &http.HTTP2Config{SendPingTimeout: silenceLimit / 2, PingTimeout: silenceLimit}
	return httpclient.New(newTransport(connections, resends))
}
