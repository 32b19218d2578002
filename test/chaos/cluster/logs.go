package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/quorate/quorate/test/chaos/history"
	"github.com/quorate/quorate/test/framework"
)

// logsEvery is short, because one fault kills the operator as soon as it logs a step.
const logsEvery = 50 * time.Millisecond

// followLogs reads the kubelets' files. That works without API server and links, and keeps the logs of deleted Pods.
func (c *Cluster) followLogs(ctx context.Context, dir string) error {
	read := map[string]int64{}
	for Sleep(ctx, logsEvery) {
		for _, namespace := range []string{framework.OperatorNamespace, c.Namespace} {
			files, _ := filepath.Glob(filepath.Join(c.Dir(), "nodes/*/log/pods", namespace+"_*/*/*.log"))
			for _, file := range files {
				var lines []byte
				lines, read[file] = linesFrom(file, read[file])
				names := strings.Split(filepath.Base(filepath.Dir(filepath.Dir(file))), "_")
				pod, uid := names[1], names[2]
				c.noteVoters(uid, lines)
				if namespace == framework.OperatorNamespace {
					pod = "operator"
					c.noteActs(lines)
				}
				if err := appendTo(filepath.Join(dir, pod+".log"), lines); err != nil {
					return fmt.Errorf("keep the log of %s: %w", pod, err)
				}
			}
		}
	}
	return nil
}

// linesFrom returns the whole lines after an offset, and the next offset. A file may go with its Pod at any time.
func linesFrom(path string, offset int64) ([]byte, int64) {
	info, err := os.Stat(path)
	if err != nil || info.Size() == offset {
		return nil, offset
	}
	if info.Size() < offset {
		offset = 0 // the kubelet has rotated it
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, offset
	}
	defer func() { _ = file.Close() }()
	text, _ := io.ReadAll(io.NewSectionReader(file, offset, info.Size()-offset))
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	return text, offset + int64(len(text))
}

func appendTo(path string, lines []byte) error {
	if len(lines) == 0 {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.Write(lines)
	return errors.Join(err, file.Close())
}

// noteActs finds steps and panics in lines of the form "TIME STREAM TAG JSON".
func (c *Cluster) noteActs(lines []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for line := range bytes.Lines(lines) {
		var entry struct{ Msg, Cluster, Step string }
		fields := bytes.SplitN(line, []byte(" "), 4)
		at, err := time.Parse(time.RFC3339Nano, string(fields[0]))
		if text := string(fields[len(fields)-1]); framework.ReportsPanic(text) {
			c.noteCrash(at.Sub(c.Epoch), strings.TrimSpace(text))
		}
		if err != nil || json.Unmarshal(fields[len(fields)-1], &entry) != nil {
			continue
		}
		if entry.Msg == "Done" && entry.Cluster == c.Key(Name).String() {
			c.acts = append(c.acts, history.Act{At: at.Sub(c.Epoch), What: entry.Step})
		}
	}
}
