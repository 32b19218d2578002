package cli

import (
	"cmp"
	"io"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"golang.org/x/term"
)

// Stage is a piece of work whose progress is shown.
type Stage struct {
	Name        string
	CountsBytes bool
}

// ProgressBar shows the progress of one stage at a time, and only on a terminal.
type ProgressBar struct {
	out      io.Writer
	terminal bool
	stage    Stage
	bar      *progressbar.ProgressBar
}

// NewProgressBar returns a bar that shows nothing until the first report.
func NewProgressBar(out io.Writer) *ProgressBar {
	file, isFile := out.(*os.File)
	return &ProgressBar{out: out, terminal: isFile && term.IsTerminal(int(file.Fd()))}
}

// Report shows how much of a stage is done. A total of 0 is unknown.
func (p *ProgressBar) Report(stage Stage, done, total int64) {
	const spinner = -1
	if stage != p.stage {
		p.Clear()
	}
	if p.bar == nil {
		p.stage = stage
		p.bar = progressbar.NewOptions64(cmp.Or(total, spinner), progressbar.OptionSetWriter(p.out),
			progressbar.OptionSetVisibility(p.terminal), progressbar.OptionSetDescription(stage.Name),
			progressbar.OptionShowBytes(stage.CountsBytes), progressbar.OptionShowCount(), progressbar.OptionSetWidth(20),
			progressbar.OptionThrottle(100*time.Millisecond), progressbar.OptionSetSpinnerChangeInterval(0))
	}
	if total > 0 {
		done = min(done, total)
		if total != p.bar.GetMax64() {
			p.bar.ChangeMax64(total)
		}
	}
	_ = p.bar.Set64(done) // the work matters more than its display
}

// Clear removes the bar, so that other output starts on an empty line.
func (p *ProgressBar) Clear() {
	if p.bar != nil {
		_ = p.bar.Clear() // as in Report
		p.bar = nil
	}
}
