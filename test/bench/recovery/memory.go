package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"time"
)

// watchMemory samples the programs that inspect, salvage and restore, without the etcd that they run. The result stops
// it, and returns the most that one of them had, in MiB. Mapped files do not count: the kernel can reclaim them.
func watchMemory(ctx context.Context) (peak func() int) {
	ctx, stop := context.WithCancel(ctx)
	result := make(chan int, 1)
	go func() {
		most := 0
		for ; ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
			most = max(most, sampleMemory())
		}
		result <- most >> 10
	}()
	return func() int {
		stop()
		return <-result
	}
}

var (
	helperCommand = regexp.MustCompile(`^/tools/[-a-z]+\x00(inspect-data|salvage-data|restore-member)\x00`)
	heapLine      = regexp.MustCompile(`RssAnon:\s*(\d+) kB`)
)

// sampleMemory ignores errors, because any process may exit meanwhile.
func sampleMemory() (kibibytes int) {
	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range processes {
		if command, _ := os.ReadFile(dir + "/cmdline"); !helperCommand.Match(command) {
			continue
		}
		status, _ := os.ReadFile(dir + "/status")
		if match := heapLine.FindSubmatch(status); match != nil {
			n, _ := strconv.Atoi(string(match[1]))
			kibibytes = max(kibibytes, n)
		}
	}
	return kibibytes
}
