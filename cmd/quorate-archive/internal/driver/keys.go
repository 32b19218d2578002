package driver

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"github.com/quorate/quorate/internal/cluster/textfile"
)

// maxFileSize is the limit for a file with keys or certificates. No Secret can hold more.
const maxFileSize = 1 << 20

var errTooLarge = fmt.Errorf("it is larger than the limit of %d MiB for keys and certificates", maxFileSize>>20)

// ReadFile reads a file with keys or certificates as UTF-8. It refuses a large file, such as a snapshot that was named
// by mistake, before that exhausts the memory.
func ReadFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	content, err := io.ReadAll(io.LimitReader(file, maxFileSize+1))
	if len(content) > maxFileSize {
		return nil, fmt.Errorf("read %s: %w", path, errTooLarge)
	}
	return textfile.Decode(content), err
}

// keys is the directory with the keys of a store's Secret, one in each file. Without it the environment has them.
type keys string

// read returns the values of keys, without the newline that an editor or `echo` has left at their end.
func (k keys) read(names ...string) (map[string]string, error) {
	values := map[string]string{}
	for _, name := range names {
		if k == "" {
			break
		}
		switch content, err := ReadFile(filepath.Join(string(k), name)); {
		case err == nil:
			values[name] = strings.TrimSpace(string(content))
		case errors.Is(err, errTooLarge), errors.Is(err, syscall.ENOTDIR): // a Pod's environment covers other errors
			return nil, fmt.Errorf("--credentials must be a directory with one key per file: %w", err)
		}
	}
	if len(values) > 0 {
		return values, nil
	}
	for _, name := range names {
		values[name] = strings.TrimSpace(string(textfile.Decode([]byte(os.Getenv(name)))))
	}
	return values, nil
}

// current is a client that is made again when what it was made of has changed. So the keys of a corrected Secret count
// with the next request, and nothing has to be restarted.
type current[C any] struct {
	read func() (map[string]string, error)
	open func(values map[string]string) (C, error)

	mu     sync.Mutex
	of     map[string]string
	client C
	// seen are the last values, valid or not, and changes counts them.
	seen    map[string]string
	changes int
}

func (c *current[C]) get() (none C, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	values, err := c.readAndCount()
	if err != nil {
		return none, err
	}
	if c.of != nil && maps.Equal(c.of, values) {
		return c.client, nil
	}
	client, err := c.open(values)
	if err == nil {
		c.client, c.of = client, values
	}
	return client, err
}

func (c *current[C]) readAndCount() (map[string]string, error) {
	values, err := c.read()
	if !maps.Equal(c.seen, values) {
		c.seen = values
		c.changes++
	}
	return values, err
}

// version returns a number that grows whenever the values change.
func (c *current[C]) version() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, _ = c.readAndCount() // get reports the error
	return c.changes
}
