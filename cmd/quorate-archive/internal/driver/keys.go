package driver

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// keys is the directory with the keys of a store's Secret, one in each file. Without it the environment has them.
type keys string

// read returns the values of keys, without the newline that an editor or `echo` has left at their end.
func (k keys) read(names ...string) map[string]string {
	values := map[string]string{}
	for _, name := range names {
		if content, err := os.ReadFile(filepath.Join(string(k), name)); k != "" && err == nil {
			values[name] = strings.TrimSpace(string(content))
		}
	}
	if len(values) > 0 {
		return values
	}
	for _, name := range names {
		values[name] = strings.TrimSpace(os.Getenv(name))
	}
	return values
}

// current is a client that is made again when what it was made of has changed. So the keys of a corrected Secret count
// with the next request, and nothing has to be restarted.
type current[C any] struct {
	read func() map[string]string
	open func(values map[string]string) (C, error)

	mu     sync.Mutex
	of     map[string]string
	client C
	// seen are the last values, valid or not, and changes counts them.
	seen    map[string]string
	changes int
}

func (c *current[C]) get() (C, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	values := c.readAndCount()
	if c.of != nil && maps.Equal(c.of, values) {
		return c.client, nil
	}
	client, err := c.open(values)
	if err == nil {
		c.client, c.of = client, values
	}
	return client, err
}

func (c *current[C]) readAndCount() map[string]string {
	if values := c.read(); !maps.Equal(c.seen, values) {
		c.seen = values
		c.changes++
	}
	return c.seen
}

// version returns a number that grows whenever the values change.
func (c *current[C]) version() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readAndCount()
	return c.changes
}
