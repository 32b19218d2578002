package pki

import (
	"crypto/x509"
	"slices"
)

// Way leads from the first certificate of a PEM chain to a CA of the bundle: that certificate, the intermediates that
// signed one another, and the CA. Names and signatures are checked, but not when they are valid. Of several ways it is
// the one that lasts longest, because whoever verifies the chain accepts any. It is nil when nothing leads to a CA of
// the bundle, and when the chain cannot be read.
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

// IssuerOf is the CA of the bundle to which the first certificate of a PEM chain leads; nil when it leads to none.
func (b Bundle) IssuerOf(chainPEM []byte) *x509.Certificate {
	way := b.Way(chainPEM)
	if len(way) == 0 {
		return nil
	}
	return way[len(way)-1]
}

// FirstToEnd is the certificate that expires first, of at least one.
func FirstToEnd(certs []*x509.Certificate) *x509.Certificate {
	return slices.MinFunc(certs, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
}
