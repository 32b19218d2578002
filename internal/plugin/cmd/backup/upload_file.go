package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/archive/contents"
	"github.com/quorate/quorate/internal/archive/unpack"
	"github.com/quorate/quorate/internal/cluster/resources/jobs"
	"github.com/quorate/quorate/internal/plugin/cli"
	"github.com/quorate/quorate/internal/plugin/helperpod"
)

// localFile is a snapshot on the user's machine.
type localFile struct {
	path string
	size int64
}

func findLocalFile(path string) (localFile, error) {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return localFile{}, fmt.Errorf("--file: %w", err)
	case !info.Mode().IsRegular():
		return localFile{}, fmt.Errorf("%s is not a file: specify a snapshot, or member/snap/db of a data directory", path)
	case info.Size() == 0:
		return localFile{}, fmt.Errorf("%s is empty: specify a snapshot", path)
	}
	if _, err := unpack.Check(path); err != nil {
		return localFile{}, fmt.Errorf("%s cannot be restored: %w", path, err)
	}
	return localFile{path: path, size: info.Size()}, nil
}

var plainFileName = regexp.MustCompile(`^\w[\w.-]{0,99}$`)

// storedName is the file's name on the PVC, which status.origin shows.
func (f localFile) storedName() string {
	if name := filepath.Base(f.path); plainFileName.MatchString(name) {
		return name
	}
	return "snapshot.db"
}

// copyTo shows its progress, and returns the SHA-256 hash of the file.
func (f localFile) copyTo(ctx context.Context, p *cli.Plugin, to io.Writer, stage string) (string, error) {
	file, err := os.Open(f.path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }() // it was only read
	hash, bar := sha256.New(), cli.NewProgressBar(p.Err)
	defer bar.Clear()
	const step = 1 << 20
	for done := int64(0); ctx.Err() == nil; done += step {
		bar.Report(cli.Stage{Name: stage, CountsBytes: true}, done, f.size)
		if _, err := io.CopyN(io.MultiWriter(to, hash), file, step); err != nil {
			return hex.EncodeToString(hash.Sum(nil)), cli.IgnoreEnd(err)
		}
	}
	return "", cli.ErrInterrupted
}

// sendTo streams the file to the Pod of an upload, and returns what the Pod has found in it.
func (f localFile) sendTo(
	ctx context.Context, p *cli.Plugin, pod *corev1.Pod, quota int64,
) (found contents.Upload, err error) {
	var (
		sum         string
		readErr     error
		sending     sync.WaitGroup
		out, errOut bytes.Buffer
	)
	in, pipe := io.Pipe()
	sending.Go(func() {
		if sum, readErr = f.copyTo(ctx, p, pipe, "Uploading the file"); readErr == nil {
			fmt.Fprintln(p.Err, "Checking the file.")
		}
		_ = pipe.Close() // it never fails
	})
	command := jobs.UploadCommand(f.storedName(), quota)
	status, err := p.Source.Exec(ctx, pod, jobs.ArchiveContainer, command, in, &out, &errOut)
	_ = pipe.Close() // the Pod may have stopped reading
	sending.Wait()
	switch {
	case readErr != nil && !errors.Is(readErr, io.ErrClosedPipe):
		return found, readErr
	case err != nil:
		return found, err
	case status != 0 && errOut.Len() == 0:
		return found, fmt.Errorf("the upload was killed in Pod %s, with exit code %d", pod.Name, status)
	case status != 0:
		return found, &helperpod.RefusedError{Text: errOut.String()}
	}
	if err := json.Unmarshal(out.Bytes(), &found); err != nil {
		return found, fmt.Errorf("read the answer of Pod %s: %w", pod.Name, err)
	}
	if found.SHA256 != sum {
		return found, errors.New("the file was damaged during the upload: try again")
	}
	return found, nil
}
