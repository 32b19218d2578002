package cli

import (
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"golang.org/x/term"
)

// Terminal is the file behind the output when that is a terminal; else nil.
func (p *Plugin) Terminal() *os.File {
	if file, ok := p.Out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		return file
	}
	return nil
}

// Width is the terminal width. It is 0 without a terminal, because a program reading the output may need whole lines.
func (p *Plugin) Width() int {
	if file := p.Terminal(); file != nil {
		if width, _, err := term.GetSize(int(file.Fd())); err == nil {
			return width
		}
	}
	return 0
}

// Screen shows texts one in place of the other, or one below the other when it is no terminal.
type Screen struct {
	out      io.Writer
	terminal bool
	last     string
}

// Screen returns a screen on the standard output.
func (p *Plugin) Screen() *Screen { return &Screen{out: p.Out, terminal: p.Terminal() != nil} }

// Draw shows a text, unless it is already shown.
func (s *Screen) Draw(text string) {
	if text == s.last {
		return
	}
	switch {
	case s.terminal:
		// Each line is cleared to its end and then what is below: nothing flickers.
		fmt.Fprint(s.out, "\x1b[H"+strings.ReplaceAll(text, "\n", "\x1b[K\n")+"\x1b[J")
	case s.last != "":
		fmt.Fprint(s.out, "\n"+text)
	default:
		fmt.Fprint(s.out, text)
	}
	s.last = text
}

// RefreshInterval is how often --watch updates.
const RefreshInterval = 2 * time.Second
