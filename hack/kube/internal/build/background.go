package build

import (
	"context"
	"runtime"
	"sync"
)

// background runs downloads while the compiler works. Compilations themselves run one at a time, because two go
// commands would each compile the packages that they share.
type background struct{ running sync.WaitGroup }

// start runs f, and returns a function that waits for its result.
func (b *background) start(f func() error) func() error {
	result := sync.OnceValue(f)
	b.running.Go(func() { _ = result() })
	return result
}

// prefetch downloads what a set needs, unless it is cached: its release, or its Go modules.
func (b *Builder) prefetch(ctx context.Context, set binaries) error {
	if b.downloads(set) {
		_, err := b.fetch(ctx, set)
		return err
	}
	key, err := set.cacheKey(b.Hack, b.goVersion, runtime.GOARCH)
	if err == nil && !b.has(key) {
		// The build downloads whatever is still missing, and reports the error if that fails again.
		_ = b.goCommand(ctx, set, append([]string{"list", "-deps"}, set.importPaths()...)...).Run()
	}
	return err
}
