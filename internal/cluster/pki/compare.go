package pki

import (
	"crypto/x509"
	"slices"
	"strings"
	"time"
)

// Differs lists, separated by "; ", how a certificate differs from what Issue would create for the request. It returns
// "" if they match. It compares the common name, the organization, and the sets of names, addresses and usages, but not
// the lifetime. Extra entries count as differences, so that a name that is no longer wanted is removed.
//
// A request with invalid names or addresses differs from every certificate; Issue fails for the same reason.
func Differs(c *x509.Certificate, r Request) string {
	wanted, err := r.wanted()
	if err != nil {
		return err.Error()
	}
	var d differences
	if has := c.Subject.CommonName; has != r.CommonName {
		d = append(d, "has the common name "+quote(has)+" instead of "+quote(r.CommonName))
	}
	if has := strings.Join(c.Subject.Organization, ", "); has != r.Organization {
		d = append(d, "has the organization "+quote(has)+" instead of "+quote(r.Organization))
	}
	has := identityOf(c)
	d.compare("DNS name", has.names, wanted.names)
	d.compare("address", has.addresses, wanted.addresses)
	d.compare("usage", has.usages, wanted.usages)
	return d.String()
}

// Outlives reports whether a certificate is valid for longer than one that Issue would create for the request, which
// means that the configured lifetime was shortened. A certificate is valid for its lifetime after issuance and is
// backdated by at most that lifetime. Both ends are whole seconds.
func Outlives(c *x509.Certificate, r Request) bool {
	return c.NotAfter.Sub(c.NotBefore) > r.Lifetime+min(r.Lifetime, Backdate)+time.Second
}

// HasLifetime reports whether a certificate with this validity was issued for that lifetime.
func HasLifetime(notBefore, notAfter time.Time, lifetime time.Duration) bool {
	backdated := notAfter.Sub(notBefore) - lifetime
	return backdated >= -time.Second && backdated <= Backdate+time.Second
}

// Lacks lists, separated by "; ", what an externally issued certificate is missing to satisfy the request. It returns
// "" if the certificate is usable. Names are matched as TLS clients match them, including wildcards; a wildcard in the
// request matches only itself. A certificate with no extended key usages, or with "any", allows every usage. Extra
// entries are accepted. The common name is checked if one is requested; the organization and the lifetime are not.
func Lacks(c *x509.Certificate, r Request) string {
	wanted, err := r.wanted()
	if err != nil {
		return err.Error()
	}
	unmatched := func(host string) bool { return c.VerifyHostname(host) != nil }
	var d differences
	if has := c.Subject.CommonName; r.CommonName != "" && has != r.CommonName {
		d = append(d, "has the common name "+quote(has)+" instead of "+quote(r.CommonName))
	}
	d.lacks("DNS name", filter(wanted.names, unmatched))
	d.lacks("address", filter(wanted.addresses, unmatched))
	d.lacks("usage", filter(wanted.usages, func(u string) bool { return !usable(c, u) }))
	return d.String()
}

func usable(c *x509.Certificate, usage string) bool {
	has := identityOf(c).usages
	return len(has) == 0 || slices.Contains(has, usage) || slices.Contains(has, usageName(x509.ExtKeyUsageAny))
}

// differences are parts of a sentence whose subject is a certificate.
type differences []string

func (d differences) String() string { return strings.Join(d, "; ") }

func (d *differences) compare(what string, has, wanted []string) {
	in := func(set []string) func(string) bool {
		return func(s string) bool { _, found := slices.BinarySearch(set, s); return !found }
	}
	d.lacks(what, filter(wanted, in(has)))
	if more := filter(has, in(wanted)); len(more) > 0 {
		*d = append(*d, "has the unexpected "+list(what, more))
	}
}

func (d *differences) lacks(what string, missing []string) {
	if len(missing) > 0 {
		*d = append(*d, "is missing the "+list(what, missing))
	}
}

func filter(from []string, keep func(string) bool) []string {
	var kept []string
	for _, s := range from {
		if keep(s) {
			kept = append(kept, s)
		}
	}
	return kept
}
