// Package download fetches other projects' release files. A file is kept only if it matches the published SHA-256.
package download

import (
	"bufio"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"strings"
	"time"

	"github.com/quorate/quorate/hack/kube/internal/timeout"
)

// File is one file of a release.
type File struct {
	// Address is where it lies, without "https://".
	Address string
	// Sums is the address of the file that has its SHA-256: alone, or in lines as sha256sum writes them.
	Sums string
}

// Client downloads files.
type Client struct {
	// Mirror is an address below which everything lies under the names of its hosts, as in MIRROR/dl.k8s.io/v1.37.4. If it
	// is empty, the hosts themselves are asked.
	Mirror string
	// Silence is the longest time without a byte.
	Silence timeout.Seconds
}

func (c Client) url(address string) string {
	if c.Mirror == "" {
		return "https://" + address
	}
	return strings.TrimSuffix(c.Mirror, "/") + "/" + address
}

// Fetch writes a file to target, which does not exist when it fails.
func (c Client) Fetch(ctx context.Context, file File, target string, progress func(text string)) error {
	published, err := c.published(ctx, file)
	if err != nil {
		return err
	}
	got, err := c.write(ctx, file, target, progress)
	if err == nil && got != published {
		err = fmt.Errorf("%s has the SHA-256 %s, but %s publishes %s: it was thrown away",
			c.url(file.Address), got, c.url(file.Sums), published)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(target))
	}
	return nil
}

// published is the sum that the file must have.
func (c Client) published(ctx context.Context, file File) (string, error) {
	body, _, err := c.open(ctx, file.Sums)
	if err != nil {
		return "", err
	}
	defer func() { _ = body.Close() }()
	const largest = 1 << 20
	lines := bufio.NewScanner(io.LimitReader(body, largest))
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		if len(fields) == 0 || len(fields) == 2 && path.Base(strings.TrimPrefix(fields[1], "*")) != path.Base(file.Address) {
			continue
		}
		if sum, err := hex.DecodeString(fields[0]); err != nil || len(sum) != sha256.Size {
			break
		}
		return strings.ToLower(fields[0]), nil
	}
	if err := lines.Err(); err != nil {
		return "", fmt.Errorf("read %s: %w", c.url(file.Sums), err)
	}
	return "", fmt.Errorf("%s has no SHA-256 of %s", c.url(file.Sums), path.Base(file.Address))
}

// write returns the sum of what it wrote.
func (c Client) write(
	ctx context.Context, file File, target string, progress func(text string),
) (sum string, err error) {
	body, size, err := c.open(ctx, file.Address)
	if err != nil {
		return "", err
	}
	defer func() { _ = body.Close() }()
	out, err := os.OpenFile(target, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o755)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	hash := sha256.New()
	counted := &counter{size: size, name: path.Base(file.Address), report: progress}
	if _, err := io.Copy(io.MultiWriter(out, hash, counted), body); err != nil {
		return "", fmt.Errorf("download %s: %w", c.url(file.Address), err)
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}

// open asks for a file. Its body ends with an error when the server is silent for too long.
func (c Client) open(ctx context.Context, address string) (body io.ReadCloser, size int64, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	silent := fmt.Errorf("the server sent nothing for %s", c.Silence)
	watch := time.AfterFunc(c.Silence.Duration(), func() { cancel(silent) })
	defer func() {
		if err != nil {
			watch.Stop()
			cancel(nil)
		}
	}()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url(address), nil)
	if err != nil {
		return nil, 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, 0, errors.Join(err, context.Cause(ctx))
	}
	if response.StatusCode != http.StatusOK {
		_ = response.Body.Close()
		return nil, 0, fmt.Errorf("download %s: the server answers %s", c.url(address), response.Status)
	}
	body = &watched{ReadCloser: response.Body, ctx: ctx, cancel: cancel, watch: watch, silence: c.Silence.Duration()}
	return body, response.ContentLength, nil
}

// watched gives up a body from which nothing comes.
type watched struct {
	io.ReadCloser
	ctx     context.Context // of the request, whose body this is
	cancel  context.CancelCauseFunc
	watch   *time.Timer
	silence time.Duration
}

func (w *watched) Read(p []byte) (int, error) {
	n, err := w.ReadCloser.Read(p)
	w.watch.Reset(w.silence)
	if err != nil && w.ctx.Err() != nil {
		err = context.Cause(w.ctx)
	}
	return n, err
}

func (w *watched) Close() error {
	w.watch.Stop()
	w.cancel(nil)
	return w.ReadCloser.Close()
}

// counter reports how much of a file is there.
type counter struct {
	name       string
	done, size int64
	report     func(text string)
}

func (c *counter) Write(p []byte) (int, error) {
	const megabyte = 1 << 20
	c.done += int64(len(p))
	c.report(fmt.Sprintf("%s, %d of %d MB", c.name, c.done/megabyte, c.size/megabyte))
	return len(p), nil
}
