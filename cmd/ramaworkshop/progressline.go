package main

import (
	"fmt"
	"io"
	"os"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/term"
)

// progressLine shows the progress of a long command by repeatedly overwriting one line of the terminal.
type progressLine struct {
	screen *os.File // nil if the output is not a terminal
	next   time.Time
	shown  bool
}

// progressEvery is the interval between updates. A command that finishes sooner shows no progress.
const progressEvery = 100 * time.Millisecond

func newProgressLine(w io.Writer) *progressLine {
	p := &progressLine{next: time.Now().Add(progressEvery)}
	if f, ok := w.(*os.File); ok && isScreen(f) && os.Getenv("TERM") != "dumb" {
		p.screen = f
	}
	return p
}

func (p *progressLine) show(text string) {
	if p.screen == nil || time.Now().Before(p.next) {
		return
	}
	if width, _, err := term.GetSize(p.screen.Fd()); err == nil && width > 1 {
		text = ansi.Truncate(text, width-1, "…")
	}
	fmt.Fprint(p.screen, "\r", text, ansi.EraseLineRight)
	p.next, p.shown = time.Now().Add(progressEvery), true
}

func (p *progressLine) clear() {
	if p.shown {
		fmt.Fprint(p.screen, "\r", ansi.EraseLineRight)
		p.shown = false
	}
}

// before(w) wraps w so that the progress line is erased ahead of each write.
func (p *progressLine) before(w io.Writer) io.Writer { return belowProgress{w, p} }

type belowProgress struct {
	w io.Writer
	p *progressLine
}

// Write implements io.Writer.
func (b belowProgress) Write(text []byte) (int, error) {
	b.p.clear()
	return b.w.Write(text)
}
