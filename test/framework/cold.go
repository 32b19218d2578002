package framework

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// maxStillCached is what a running etcd may have read again by the time that its page cache is checked, in bytes.
const maxStillCached = 32 << 20

// cachedBytes matches the size of the page cache in memory.stat, in both versions of cgroups.
var cachedBytes = regexp.MustCompile(`(?m)^(?:cache|file) (\d+)$`)

// ColdDisk drops the Pod's files from the page cache, and limits its volume to a number of reads per second.
func (e *Environment) ColdDisk(ctx context.Context, pod *corev1.Pod, iops int) (Undo, error) {
	undo, err := e.limitDisk(ctx, pod.Namespace, pod.Name, "read", iops)
	if err != nil {
		return nil, err
	}
	for _, dir := range (cgroups{}).of(pod) {
		if err := dropCache(strings.Replace(dir, "/blkio/", "/memory/", 1)); err != nil {
			return nil, errors.Join(fmt.Errorf("drop the page cache of %s: %w", pod.Name, err), undo())
		}
	}
	return undo, nil
}

func dropCache(dir string) error {
	// Each version has one of the files, and version 2 fails once nothing is left. So only the result counts.
	_ = os.WriteFile(filepath.Join(dir, "memory.force_empty"), []byte("1"), 0)
	_ = os.WriteFile(filepath.Join(dir, "memory.reclaim"), []byte("1T"), 0)
	stat, err := os.ReadFile(filepath.Join(dir, "memory.stat"))
	match := cachedBytes.FindSubmatch(stat)
	if match == nil {
		return errors.Join(errors.New("its size is unknown"), err)
	}
	if left, err := strconv.Atoi(string(match[1])); err != nil || left > maxStillCached {
		return fmt.Errorf("%s bytes are left", match[1])
	}
	return nil
}
