package source

import (
	"crypto/sha256"
	"fmt"
	"sync"
)

// maxTokens bounds the tokens that are kept. Forgetting one only costs a sign-in.
const maxTokens = 100

// tokenCache keeps the tokens of sources between calls. To check a password can take a source with a CPU limit most
// of a second, and it is asked every second during the pause. A nil pointer keeps nothing.
type tokenCache struct {
	mu   sync.Mutex
	held map[[sha256.Size]byte]string
}

// tokenKey includes the password, so that only a caller who knows it gets the token.
func tokenKey(c *Conn) [sha256.Size]byte {
	secret := c.access.Secret
	return sha256.Sum256(fmt.Appendf(nil, "%x %q %q %q", c.first.GetClusterId(), c.access.Namespace,
		secret[SecretUsername], secret[SecretPassword]))
}

func (t *tokenCache) of(c *Conn) string {
	if t == nil {
		return ""
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.held[tokenKey(c)]
}

func (t *tokenCache) keep(c *Conn) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held == nil || len(t.held) >= maxTokens {
		t.held = map[[sha256.Size]byte]string{}
	}
	t.held[tokenKey(c)] = c.token
}
