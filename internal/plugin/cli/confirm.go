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

// maxAnswer is far more than any name, in bytes.
const maxAnswer = 4096

// Confirm asks the user to type a word before an action that is hard to undo. The question says what stops and what is
// lost. Confirm adds where, because a clone often has the name of its original.
func (p *Plugin) Confirm(ctx context.Context, question, word string) error {
	fmt.Fprintf(p.Err, "%s\nContext: %s, namespace: %s\nType %s to continue: ",
		question, p.ContextName(), p.Namespace, word)
	answer, err := Interruptible(ctx, func() (string, error) {
		return bufio.NewReader(oneByte{io.LimitReader(p.In, maxAnswer)}).ReadString('\n')
	})
	if strings.TrimSpace(answer) != word {
		fmt.Fprintln(p.Err)
		return errors.Join(ErrNotConfirmed, IgnoreEnd(err))
	}
	return nil
}

// oneByte never reads ahead, so that the next prompt gets its own answer.
type oneByte struct{ io.Reader }

// Read implements io.Reader.
func (r oneByte) Read(b []byte) (int, error) {
	return r.Reader.Read(b[:min(len(b), 1)])
}

// IgnoreEnd returns nil for io.EOF.
func IgnoreEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}
