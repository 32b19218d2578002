package main

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// screen formats the demo's output.
type screen struct {
	out io.Writer
	// shown is the last summary of the cluster that was printed.
	shown string
}

func (s *screen) print(format string, args ...any) { fmt.Fprintf(s.out, format+"\n", args...) }

// say prints a line below a step's title.
func (s *screen) say(format string, args ...any) {
	s.print("%s", strings.TrimRight(fmt.Sprintf("   "+format, args...), " "))
}

// event prints a line of a timeline.
func (s *screen) event(start time.Time, format string, args ...any) {
	s.say("%8s  %s", seconds(time.Since(start)), fmt.Sprintf(format, args...))
}

// show prints the output of a command.
func (s *screen) show(output string) {
	for line := range strings.SplitSeq(strings.TrimRight(output, "\n"), "\n") {
		s.say("%s", line)
	}
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
