package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"sync/atomic"
	"time"
)

// Output returns a writer to the file. After a signal, a pipe that no one reads does not keep the command from
// cleaning up.
func Output(ctx context.Context, file *os.File) io.Writer {
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return file
	}
	return &pipe{file: file, interrupted: ctx}
}

// File returns the file behind an Output, for a child process to inherit.
func File(out io.Writer) io.Writer {
	if p, isPipe := out.(*pipe); isPipe {
		return p.file
	}
	return out
}

// drainTime is how long an interrupted command waits for the reader of its output.
const drainTime = time.Second

// pipe cannot use a write deadline, because an inherited file is in blocking mode.
type pipe struct {
	file        *os.File
	interrupted context.Context
	abandoned   atomic.Bool
}

func (p *pipe) Write(text []byte) (int, error) {
	if p.abandoned.Load() {
		return 0, ErrInterrupted
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(p.interrupted, func() { time.AfterFunc(drainTime, cancel) })()
	text = bytes.Clone(text)
	n, err := Interruptible(ctx, func() (int, error) { return p.file.Write(text) })
	if errors.Is(err, ErrInterrupted) {
		p.abandoned.Store(true)
	}
	return n, err
}
