package pki

import (
	"crypto/x509"
	"slices"
)

// Way returns the certification path from the first certificate of a PEM chain to a CA in the bundle: the leaf, the
// intermediates and the CA. It checks names and signatures, but not validity periods. If there are several paths, it
// returns the one that expires last, because a verifier accepts any of them. It returns nil if there is no path or the
// chain cannot be parsed.
func (b Bundle) Way(chainPEM []byte) []*x509.Certificate {
	chain, err := parseChain(chainPEM)
	if err != nil {
		return nil
	}
	newest := slices.Clone(b.certs)
	slices.Reverse(newest)
	ways, rest := [][]*x509.Certificate{chain[:1]}, slices.Clone(chain[1:])
	for len(ways) > 0 {
		way := ways[0]
		last := way[len(way)-1]
		if len(way) > 1 && slices.Contains(b.certs, last) {
			return way
		}
		ways = ways[1:]
		goOn := func(ca *x509.Certificate) bool {
			if !signed(ca, last) {
				return false
			}
			ways = append(ways, append(slices.Clone(way), ca))
			return true
		}
		for _, ca := range newest {
			goOn(ca)
		}
		// Each intermediate is reached once at most, so that cross-signed ones cannot lead in a circle.
		rest = slices.DeleteFunc(rest, goOn)
		slices.SortStableFunc(ways, func(a, b []*x509.Certificate) int {
			return FirstToEnd(b).NotAfter.Compare(FirstToEnd(a).NotAfter)
		})
	}
	return nil
}

// IssuerOf returns the CA in the bundle that the first certificate of a PEM chain chains up to, or nil.
func (b Bundle) IssuerOf(chainPEM []byte) *x509.Certificate {
	way := b.Way(chainPEM)
	if len(way) == 0 {
		return nil
	}
	return way[len(way)-1]
}

// FirstToEnd returns the certificate that expires first. It requires at least one certificate.
func FirstToEnd(certs []*x509.Certificate) *x509.Certificate {
	return slices.MinFunc(certs, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
}
