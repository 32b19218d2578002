package build

import (
	"context"
	"runtime"
	"sync"
)

// background runs downloads while the compiler works. Compilations themselves run one at a time, because two go
// commands would each compile the packages that they share.
type background struct {
	running sync.WaitGroup
	// fail cancels all work. The first error is kept.
	fail context.CancelCauseFunc
}

// withBackground runs foreground, and waits for the background work that it starts. The first failure of either cancels
// the rest and is returned, so that no one waits for minutes of compilation that cannot lead to a cluster.
func withBackground(ctx context.Context, foreground func(context.Context, *background) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	work := &background{fail: cancel}
	if err := foreground(ctx, work); err != nil {
		work.fail(err)
	}
	work.running.Wait()
	return context.Cause(ctx)
}

// start runs f, and returns a function that waits for its result.
func (b *background) start(f func() error) func() error {
	result := sync.OnceValue(f)
	b.running.Go(func() {
		if err := result(); err != nil {
			b.fail(err)
		}
	})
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
