package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
)

// ErrNotConfirmed means that the user typed something else, or nothing.
var ErrNotConfirmed = errors.New("not confirmed, nothing was changed")

// Confirm asks the user to type a word before an action that is hard to undo.
func (p *Plugin) Confirm(question, word string) error {
	fmt.Fprintf(p.Err, "%s\nType %s to continue: ", question, word)
	answer, err := bufio.NewReader(oneByte{p.In}).ReadString('\n')
	if strings.TrimSpace(answer) != word {
		fmt.Fprintln(p.Err)
		return errors.Join(ErrNotConfirmed, IgnoreEnd(err))
	}
	return nil
}

// ConfirmUnlessInterrupted is confirm for a command that must clean up after Ctrl-C.
func (p *Plugin) ConfirmUnlessInterrupted(ctx context.Context, question, word string) error {
	answered := make(chan error, 1) // reading the answer cannot be interrupted
	go func() { answered <- p.Confirm(question, word) }()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-answered:
		return err
	}
}

// oneByte never reads ahead, so that the next prompt gets its own answer.
type oneByte struct{ io.Reader }

// Read implements io.Reader.
func (r oneByte) Read(b []byte) (int, error) {
	if len(b) > 1 {
		b = b[:1]
	}
	return r.Reader.Read(b) //nolint:wrapcheck // as the reader gave it
}

// IgnoreEnd returns nil for io.EOF.
func IgnoreEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
