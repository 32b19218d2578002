// Package httpclient builds every HTTP client of Quorate's programs.
package httpclient

import "net/http"

// MaxHeaderBytes limits the headers that the operator reads from a Pod. Go's default of 10 MiB takes many times that
// once it is decoded.
const MaxHeaderBytes = 64 << 10

// New returns a client that follows no redirect: it returns that response as it is. Tenants choose the images and
// addresses that the operator connects to, and a redirect would let them send it to any other address in its network.
//
// A transport without a Proxy ignores the proxy variables of the environment, as all connections to Pods must.
func New(transport http.RoundTripper) *http.Client {
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
}
