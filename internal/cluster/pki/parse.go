package pki

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/cluster/textfile"
)

// maxChain is how many certificates a leaf's chain may have. It bounds the work of finding a path to a CA.
const maxChain = 16

// ParseCertificate returns the first certificate of a PEM chain. It fails if any block is not a certificate, or if the
// chain has more than 16. Text before a block is treated as a comment, as OpenSSL writes them. The result is shared
// and must not be modified.
func ParseCertificate(chainPEM []byte) (*x509.Certificate, error) {
	chain, err := parseChain(chainPEM)
	if err != nil {
		return nil, err
	}
	return chain[0], nil
}

func parseChain(data []byte) ([]*x509.Certificate, error) {
	chain, err := parseCertificates(data)
	if err == nil && len(chain) > maxChain {
		return nil, fmt.Errorf("the chain has %d certificates: at most %d are allowed", len(chain), maxChain)
	}
	return chain, err
}

var parsedCertificates = newMemo[[]*x509.Certificate]()

// parseCertificates returns at least one certificate, or an error.
func parseCertificates(data []byte) ([]*x509.Certificate, error) {
	certs, err := parsedCertificates.of(data, func() ([]*x509.Certificate, error) { return decodeCertificates(data) })
	return slices.Clone(certs), err
}

func decodeCertificates(data []byte) ([]*x509.Certificate, error) {
	blocks, err := decode(data)
	if err != nil {
		return nil, err
	}
	certs := make([]*x509.Certificate, 0, len(blocks))
	for i, b := range blocks {
		if b.Type != certificateType {
			return nil, fmt.Errorf("PEM block %d is %s, not a certificate", i+1, kind(b))
		}
		c, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			// The parser quotes what it read, which may be long: what goes before says what is wrong.
			why, _, _ := strings.Cut(err.Error(), `"`)
			return nil, fmt.Errorf("PEM block %d is not a valid certificate: %s", i+1, strings.TrimSpace(why))
		}
		certs = append(certs, c)
	}
	return certs, nil
}

const (
	beginMark = "-----BEGIN"
	endMark   = "-----END"
	// base64OfPEM is how "-----BEGIN " begins in base64.
	base64OfPEM = "LS0tLS1CRUdJTi"
)

// decode returns the PEM blocks of the data, at least one. Unlike pem.Decode it does not skip what it cannot read: a
// bundle with a damaged certificate would otherwise silently trust less than it says.
func decode(data []byte) ([]*pem.Block, error) {
	var blocks []*pem.Block
	for len(bytes.TrimSpace(data)) > 0 {
		b, rest := pem.Decode(data)
		// Each block that was read has one mark of each kind, and what is left without a block has none.
		marks, read := 1, data[:len(data)-len(rest)]
		if b == nil {
			marks, read = 0, data
		}
		malformed := bytes.Count(read, []byte(beginMark)) != marks || bytes.Count(read, []byte(endMark)) != marks
		switch {
		case (malformed || b == nil) && !bytes.Equal(textfile.Decode(data), data): // etcd could not read it either
			return nil, fmt.Errorf("PEM block %d follows a byte order mark, or is UTF-16: save the file as UTF-8 without "+
				"the mark", len(blocks)+1)
		case malformed:
			return nil, fmt.Errorf("PEM block %d is malformed or does not begin at the start of a line", len(blocks)+1)
		case b == nil && len(blocks) > 0:
			return nil, fmt.Errorf("unexpected data after PEM block %d", len(blocks))
		case b == nil && bytes.HasPrefix(bytes.TrimSpace(data), []byte(base64OfPEM)):
			return nil, errors.New("no PEM block: the value is base64-encoded twice")
		case b == nil:
			return nil, errors.New("no PEM block")
		}
		blocks, data = append(blocks, b), rest
	}
	if len(blocks) == 0 {
		return nil, errors.New("no PEM block: it is empty")
	}
	return blocks, nil
}

// kind is the type of a block with an article. Unknown types are not repeated: they may be anything.
func kind(b *pem.Block) string {
	switch b.Type {
	case certificateType, privateKeyType, "TRUSTED CERTIFICATE", "CERTIFICATE REQUEST", "PUBLIC KEY", "DH PARAMETERS":
		return "a " + b.Type
	case "EC PRIVATE KEY", "RSA PRIVATE KEY", "ENCRYPTED PRIVATE KEY", "OPENSSH PRIVATE KEY", "EC PARAMETERS",
		"X509 CRL":
		return "an " + b.Type
	}
	return "of an unknown type"
}

func encode(blockType string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: blockType, Bytes: der})
}
