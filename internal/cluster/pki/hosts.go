package pki

import (
	"crypto/x509"
	"net"
	"slices"
	"strings"
)

// Hosts returns the DNS names, in lower case, and the IP addresses that a certificate is valid for.
func Hosts(c *x509.Certificate) []string {
	var hosts []string
	for _, name := range c.DNSNames {
		hosts = append(hosts, strings.ToLower(name))
	}
	for _, ip := range c.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return hosts
}

// Covers reports whether a certificate with these hosts is valid for the host. A wildcard stands for one label.
func Covers(hosts []string, host string) bool {
	_, domain, dotted := strings.Cut(host, ".")
	return slices.Contains(hosts, host) || (dotted && net.ParseIP(host) == nil && slices.Contains(hosts, "*."+domain))
}
