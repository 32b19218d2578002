package keyspace

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"

	"github.com/quorate/quorate/internal/plugin/undo"
)

const (
	redrawInterval = 100 * time.Millisecond
	// lineInterval is how often progress is printed without a terminal.
	lineInterval = 5 * time.Second
)

// The stages that read a local file. They count bytes.
const (
	Uploading     undo.Stage = "Uploading the file"
	ComparingFile undo.Stage = "Comparing the file with the earlier upload"
)

// ProgressBar shows a bar on a terminal, and otherwise an occasional line.
type ProgressBar struct {
	out      io.Writer
	terminal bool
	stage    undo.Stage
	bar      *progressbar.ProgressBar
	// next is when the output is updated again.
	next time.Time
}

// NewProgressBar returns a bar that shows nothing until the first report.
func NewProgressBar(out io.Writer) *ProgressBar {
	file, isFile := out.(*os.File)
	return &ProgressBar{out: out, terminal: isFile && term.IsTerminal(int(file.Fd()))}
}

// Report shows how much of a stage is done. A total of 0 is unknown.
func (p *ProgressBar) Report(stage undo.Stage, done, total int64) {
	if stage != p.stage {
		p.Clear()
		p.stage, p.next = stage, time.Now()
		if !p.terminal {
			p.next = p.next.Add(lineInterval)
		}
	}
	switch {
	case time.Now().Before(p.next):
	case p.terminal:
		p.next = time.Now().Add(redrawInterval)
		p.draw(done, total)
	case total > 0:
		p.next = time.Now().Add(lineInterval)
		fmt.Fprintf(p.out, "%s: %d%%\n", stage, min(100, 100*done/total))
	default:
		p.next = time.Now().Add(lineInterval)
		fmt.Fprintf(p.out, "%s...\n", stage)
	}
}

func (p *ProgressBar) draw(done, total int64) {
	if total == 0 {
		total = -1 // a spinner
	} else {
		done = min(done, total)
	}
	if p.bar == nil {
		countsBytes := p.stage == undo.Reading || p.stage == Uploading || p.stage == ComparingFile
		options := []progressbar.Option{
			progressbar.OptionSetWriter(p.out), progressbar.OptionSetDescription(string(p.stage)),
			progressbar.OptionShowBytes(countsBytes), progressbar.OptionSetWidth(20),
			progressbar.OptionSetSpinnerChangeInterval(0),
		}
		if p.stage != undo.Waiting {
			options = append(options, progressbar.OptionShowCount())
		}
		p.bar = progressbar.NewOptions64(total, options...)
	}
	if total != p.bar.GetMax64() && total > 0 {
		p.bar.ChangeMax64(total)
	}
	_ = p.bar.Set64(done) // the work matters more than its display
}

// Clear removes the bar, so that other output starts on an empty line.
func (p *ProgressBar) Clear() {
	if p.bar != nil {
		fmt.Fprint(p.out, "\r\x1b[K")
		p.bar = nil
	}
}
