package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// terminal is the file behind the output when that is a terminal; else nil.
func (p *plugin) terminal() *os.File {
	if file, ok := p.out.(*os.File); ok && term.IsTerminal(int(file.Fd())) { //nolint:gosec // a small number
		return file
	}
	return nil
}

// width is the terminal width. It is 0 without a terminal, because a program reading the output may need whole lines.
func (p *plugin) width() int {
	if file := p.terminal(); file != nil {
		if width, _, err := term.GetSize(int(file.Fd())); err == nil { //nolint:gosec // a small number
			return width
		}
	}
	return 0
}

// screen shows texts one in place of the other, or one below the other when it is no terminal.
type screen struct {
	out      io.Writer
	terminal bool
	last     string
}

func (p *plugin) screen() *screen { return &screen{out: p.out, terminal: p.terminal() != nil} }

func (s *screen) draw(text string) {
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
