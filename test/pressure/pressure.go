// Package pressure describes how overloaded the machine is, so that a failure can be told from a lack of CPU or disk.
package pressure

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
)

// Now is one line with the share of time in which processes recently waited for a CPU and for the disk, and the load.
func Now() string { return describe(os.DirFS("/proc")) }

func describe(proc fs.FS) string {
	return fmt.Sprintf("CPU pressure: %s; I/O pressure: %s; load: %s",
		stalled(proc, "pressure/cpu"), stalled(proc, "pressure/io"), load(proc))
}

// stalled reads Linux's pressure stall information, whose first line is for some processes and the second for all.
func stalled(proc fs.FS, file string) string {
	content, err := fs.ReadFile(proc, file)
	var short, medium, long float64
	if err == nil {
		_, err = fmt.Sscanf(string(content), "some avg10=%f avg60=%f avg300=%f", &short, &medium, &long)
	}
	if err != nil {
		return fmt.Sprintf("unknown (%v)", err)
	}
	return fmt.Sprintf("%.0f%% in 10 s, %.0f%% in 1 min, %.0f%% in 5 min", short, medium, long)
}

func load(proc fs.FS) string {
	content, err := fs.ReadFile(proc, "loadavg")
	if err != nil {
		return fmt.Sprintf("unknown (%v)", err)
	}
	lastMinute, _, _ := strings.Cut(string(content), " ")
	return lastMinute
}
