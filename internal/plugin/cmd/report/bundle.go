package report

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/plugin/gather"
)

// bundle is a compressed archive of files. What is missing in it is listed in errors.txt.
type bundle struct {
	redactor
	file   *os.File
	zip    *gzip.Writer
	tar    *tar.Writer
	folder string
	files  int
	errors []string
	err    error
	// queue has the files that are still being read. They precede any other file, because they show what to redact.
	queue []func()
}

func newBundle(to, name string) (*bundle, error) {
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, fmt.Errorf("create the report: %w", err)
	}
	b := &bundle{file: file, zip: gzip.NewWriter(file), folder: name + "-report"}
	b.tar = tar.NewWriter(b.zip)
	return b, nil
}

// addLater begins to read a file, and queues it.
func (b *bundle) addLater(name string, read func() ([]byte, error)) {
	await := gather.Start(read)
	b.queue = append(b.queue, func() {
		content, err := await()
		b.addOr(name, content, err)
	})
}

// flush waits for the queued files, and adds them in their order.
func (b *bundle) flush() {
	queue := b.queue
	b.queue = nil
	for _, add := range queue {
		add()
	}
}

// add adds a file, without credentials.
func (b *bundle) add(name string, content []byte) {
	b.flush()
	content = b.redact(content)
	header := &tar.Header{
		Name: path.Join(b.folder, name), Mode: 0o600, Size: int64(len(content)), ModTime: time.Now(), Format: tar.FormatPAX,
	}
	if err := b.tar.WriteHeader(header); err != nil {
		b.err = errors.Join(b.err, err)
		return
	}
	_, err := b.tar.Write(content)
	b.err = errors.Join(b.err, err)
	b.files++
}

// addOr adds a file, or notes why there is none.
func (b *bundle) addOr(name string, content []byte, err error) {
	b.flush()
	if err != nil {
		b.errors = append(b.errors, name+": "+gather.Why(err))
		return
	}
	b.add(name, content)
}

func (b *bundle) close() error {
	if len(b.errors) > 0 {
		b.add("errors.txt", []byte(strings.Join(b.errors, "\n")+"\n"))
	}
	if err := errors.Join(b.err, b.tar.Close(), b.zip.Close(), b.file.Close()); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}
