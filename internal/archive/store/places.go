package store

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"strings"
	"sync"
)

// Places is a store whose objects are spread over several locations, for example because a prefix was once spelled
// differently. All locations are read. An existing folder stays where it is, and a new one goes to the first location.
func Places(first Store, others ...Store) Store {
	if len(others) == 0 {
		return first
	}
	return &places{first: first, others: others}
}

type places struct {
	first  Store
	others []Store

	mu sync.Mutex
	// used are the places that have objects, and always the first. They are looked for once.
	used []Store
	// home is the place of a folder that is not in the first one.
	home map[string]Store
}

// findUsed finds the places that are used. Most often it is the first alone, and all this costs is one listing.
func (p *places) findUsed(ctx context.Context) ([]Store, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.used != nil {
		return p.used, nil
	}
	used, home := []Store{p.first}, map[string]Store{}
	for _, place := range p.others {
		objects, err := place.List(ctx, "", nil)
		if errors.Is(err, ErrRefused) {
			// The credentials may be for the first place alone, and some stores refuse the name of another one.
			_, err = p.first.List(ctx, "", nil)
		}
		if err != nil {
			return nil, err
		}
		if len(objects) > 0 {
			used = append(used, place)
		}
		for _, o := range objects {
			home[topFolder(o.Name)] = place
		}
	}
	if len(used) > 1 {
		objects, err := p.first.List(ctx, "", nil)
		if err != nil {
			return nil, err
		}
		for _, o := range objects {
			delete(home, topFolder(o.Name))
		}
	}
	p.used, p.home = used, home
	return used, nil
}

func topFolder(name string) string {
	first, _, _ := strings.Cut(name, "/")
	return first
}

func (p *places) Create(ctx context.Context, name string, content io.Reader) error {
	if _, err := p.findUsed(ctx); err != nil {
		return err
	}
	if place, elsewhere := p.home[topFolder(name)]; elsewhere {
		return place.Create(ctx, name, content)
	}
	return p.first.Create(ctx, name, content)
}

func (p *places) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	used, err := p.findUsed(ctx)
	if err != nil {
		return nil, err
	}
	for _, place := range used {
		var object io.ReadCloser
		if object, err = place.Open(ctx, name); !errors.Is(err, fs.ErrNotExist) {
			return object, err
		}
	}
	return nil, err
}

func (p *places) List(ctx context.Context, prefix string, skip Skip) ([]Object, error) {
	used, err := p.findUsed(ctx)
	if err != nil {
		return nil, err
	}
	var found []Object
	for _, place := range used {
		objects, err := place.List(ctx, prefix, skip)
		if err != nil {
			return nil, err
		}
		found = append(found, objects...)
	}
	return Select(found, nil), nil
}

func (p *places) Delete(ctx context.Context, name string) error {
	used, err := p.findUsed(ctx)
	for _, place := range used {
		err = errors.Join(err, place.Delete(ctx, name))
	}
	return err
}
