package store

import (
	"context"
	"io"
	"strings"
)

// Within returns the part of a store below a prefix, as a Store.
func Within(whole Store, prefix string) Store {
	if prefix = strings.Trim(prefix, "/"); prefix == "" {
		return whole
	}
	return part{whole: whole, prefix: prefix + "/"}
}

type part struct {
	whole  Store
	prefix string
}

func (p part) Create(ctx context.Context, name string, content io.Reader) error {
	return p.whole.Create(ctx, p.prefix+name, content)
}

func (p part) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	return p.whole.Open(ctx, p.prefix+name)
}

func (p part) List(ctx context.Context, prefix string, skip Skip) ([]Object, error) {
	objects, err := p.whole.List(ctx, p.prefix+prefix, func(name string) string {
		if skip != nil {
			if next := skip(strings.TrimPrefix(name, p.prefix)); next != "" {
				return p.prefix + next
			}
		}
		return ""
	})
	var found []Object
	for _, o := range objects {
		// Storage consoles represent a folder as an object whose name ends with a slash.
		if name, below := strings.CutPrefix(o.Name, p.prefix); below && !strings.HasSuffix(name, "/") && name != "" {
			found = append(found, Object{Name: name, Size: o.Size})
		}
	}
	return found, err
}

func (p part) Delete(ctx context.Context, name string) error {
	return p.whole.Delete(ctx, p.prefix+name)
}
