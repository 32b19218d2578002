package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"
)

const (
	// echoTime is how soon a signal counts as a copy of the first. timeout(1) signals the process, and then its group.
	echoTime = 100 * time.Millisecond
	// hintDelay is when an interrupted command says why it still runs.
	hintDelay = 3 * time.Second
	// cleanupLimit allows for creating and deleting a Pod, each up to its timeout. It ends a wait that takes no context,
	// such as for the credential helper of a kubeconfig.
	cleanupLimit = 40 * time.Second
)

// ErrInterrupted is the error of a command that a signal has ended.
var ErrInterrupted = errors.New("interrupted")

// HandleSignals returns a context that the first signal cancels, so that the command can clean up. A second signal
// ends the process at once, and so does a cleanup that takes too long.
func HandleSignals(stderr io.Writer) (context.Context, context.CancelFunc) {
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		ends = append(ends, syscall.SIGHUP) // the terminal was closed
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	context.AfterFunc(ctx, func() {
		time.AfterFunc(hintDelay, func() { fmt.Fprintln(stderr, "Cleaning up. To quit at once, press Ctrl-C again.") })
		again := make(chan os.Signal, 1)
		// SIGHUP does not count: both the shell and the kernel send it.
		time.AfterFunc(echoTime, func() { signal.Notify(again, os.Interrupt, syscall.SIGTERM) })
		select {
		case <-again:
		case <-time.After(cleanupLimit):
		}
		os.Exit(Failed)
	})
	return ctx, stop
}

// Interruptible runs work that takes no context, and abandons it when the context ends. The work must not change
// anything that the caller uses afterward.
func Interruptible[T any](ctx context.Context, work func() (T, error)) (T, error) {
	var result, none T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = work()
		done <- err
	}()
	select {
	case <-ctx.Done():
		return none, ErrInterrupted
	case err := <-done:
		return result, err
	}
}
