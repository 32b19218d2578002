package cli

import (
	"context"
	"fmt"
	"io"
	"os"
)

// MaxFileSize is the limit for a manifest or a kubeconfig.
const MaxFileSize = 64 << 20

// ErrTooLarge is the error for a file above MaxFileSize.
var ErrTooLarge = fmt.Errorf("it is larger than the limit of %d MiB", MaxFileSize>>20)

// ParseFile streams a file, or the standard input for "-", to a parser. Neither an idle pipe nor the parser can keep
// a signal from ending it.
func ParseFile[T any](ctx context.Context, p *Plugin, name string, parse func(io.Reader) (T, error)) (T, error) {
	return Interruptible(ctx, func() (none T, _ error) {
		in := p.In
		if name != "-" {
			file, err := os.Open(name)
			if err != nil {
				return none, err
			}
			defer func() { _ = file.Close() }() // it was only read
			in = file
		}
		if file, isFile := in.(*os.File); isFile && isTooLarge(file.Stat()) {
			return none, ErrTooLarge
		}
		limited := &limitedReader{Reader: in}
		result, err := parse(limited)
		if limited.read > MaxFileSize { // whatever the parser made of the error
			return none, ErrTooLarge
		}
		return result, err
	})
}

// isTooLarge takes the result of Stat. Its error is left to the read that follows.
func isTooLarge(info os.FileInfo, err error) bool { return err == nil && info.Size() > MaxFileSize }

// limitedReader fails at the limit. After io.LimitReader's EOF, a parser would work through the truncated text.
type limitedReader struct {
	io.Reader
	read int
}

func (r *limitedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.read += n
	if r.read > MaxFileSize {
		return 0, ErrTooLarge
	}
	return n, err
}
