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

// progressInterval is the interval between updates. A command that finishes sooner shows no progress.
const progressInterval = 100 * time.Millisecond

func newProgressLine(w io.Writer) *progressLine {
	p := &progressLine{next: time.Now().Add(progressInterval)}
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
	p.next, p.shown = time.Now().Add(progressInterval), true
}

func (p *progressLine) clear() {
	if p.shown {
		fmt.Fprint(p.screen, "\r", ansi.EraseLineRight)
		p.shown = false
	}
}

// before(w) returns a writer that erases the progress line and then writes to w.
func (p *progressLine) before(w io.Writer) io.Writer { return erasingWriter{w, p} }

type erasingWriter struct {
	w io.Writer
	p *progressLine
}

// Write implements io.Writer.
func (b erasingWriter) Write(text []byte) (int, error) {
	b.p.clear()
	return b.w.Write(text)
}
