package etcd

import (
	"crypto/sha256"
	"fmt"
	"sync"
)

// maxSourceTokens bounds the tokens that are kept. Forgetting one only costs a sign-in.
const maxSourceTokens = 100

// sourceTokens keeps the tokens of sources between calls. To check a password can take a source with a CPU limit most
// of a second, and it is asked every second during the pause. A nil pointer keeps nothing.
type sourceTokens struct {
	mu   sync.Mutex
	held map[[sha256.Size]byte]string
}

// tokenKey includes the password, so that only a caller who knows it gets the token.
func tokenKey(c *SourceConn) [sha256.Size]byte {
	secret := c.access.Secret
	return sha256.Sum256(fmt.Appendf(nil, "%x %q %q %q", c.first.GetClusterId(), c.access.Namespace,
		secret[SourceUsername], secret[SourcePassword]))
}

func (t *sourceTokens) of(c *SourceConn) string {
	if t == nil {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.held[tokenKey(c)]
}

func (t *sourceTokens) keep(c *SourceConn) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held == nil || len(t.held) >= maxSourceTokens {
		t.held = map[[sha256.Size]byte]string{}
	}
	t.held[tokenKey(c)] = c.token
}
