package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

const (
	kernelVM = "/proc/sys/vm"
	// The kernel has one threshold for background writeback. Setting it in one unit resets the other to 0.
	writebackBytes, writebackRatio = "dirty_background_bytes", "dirty_background_ratio"

	earlyWriteback = 16 << 20
)

// withEarlyWriteback has the kernel write large files to disk as they grow, while do runs. All nodes share one disk, so
// a new member that syncs its whole snapshot at once would stall the write-ahead logs of the others.
func withEarlyWriteback(vm string, do func() error) (err error) {
	setting := filepath.Join(vm, writebackBytes)
	former, err := os.ReadFile(setting)
	if err == nil && strings.TrimSpace(string(former)) == "0" {
		setting = filepath.Join(vm, writebackRatio)
		former, err = os.ReadFile(setting)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(vm, writebackBytes), []byte(strconv.Itoa(earlyWriteback)), 0o600)
	}
	if err != nil {
		return fmt.Errorf("lower the kernel's writeback threshold: %w", err)
	}
	defer func() { err = errors.Join(err, os.WriteFile(setting, former, 0o600)) }()
	return do()
}
