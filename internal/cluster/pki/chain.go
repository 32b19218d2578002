package pki

import (
	"crypto/x509"
	"slices"
)

// Chain returns the certification path from the first certificate of a PEM chain to a CA in the bundle: the leaf, the
// intermediates and the CA. It checks names and signatures, but not validity periods. If there are several paths, it
// returns the one that expires last, because a verifier accepts any of them. It returns nil if there is no path or the
// chain cannot be parsed.
func (b Bundle) Chain(chainPEM []byte) []*x509.Certificate {
	chain, err := parseChain(chainPEM)
	if err != nil {
		return nil
	}
	newest := slices.Clone(b.certs)
	slices.Reverse(newest)
	paths, rest := [][]*x509.Certificate{chain[:1]}, slices.Clone(chain[1:])
	for len(paths) > 0 {
		path := paths[0]
		last := path[len(path)-1]
		if len(path) > 1 && slices.Contains(b.certs, last) {
			return path
		}
		paths = paths[1:]
		goOn := func(ca *x509.Certificate) bool {
			if !signed(ca, last) {
				return false
			}
			paths = append(paths, append(slices.Clone(path), ca))
			return true
		}
		for _, ca := range newest {
			goOn(ca)
		}
		// Each intermediate is reached once at most, so that cross-signed ones cannot lead in a circle.
		rest = slices.DeleteFunc(rest, goOn)
		slices.SortStableFunc(paths, func(a, b []*x509.Certificate) int {
			return FirstToEnd(b).NotAfter.Compare(FirstToEnd(a).NotAfter)
		})
	}
	return nil
}

// IssuerOf returns the CA in the bundle that the first certificate of a PEM chain chains up to, or nil.
func (b Bundle) IssuerOf(chainPEM []byte) *x509.Certificate {
	path := b.Chain(chainPEM)
	if len(path) == 0 {
		return nil
	}
	return path[len(path)-1]
}

// FirstToEnd returns the certificate that expires first. It requires at least one certificate.
func FirstToEnd(certs []*x509.Certificate) *x509.Certificate {
	return slices.MinFunc(certs, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
}
