package plain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lineinput"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// attached runs f with the input and the output connected. It also fails if a line of a pipe or a file was refused.
func (p *plain) attached(ctx context.Context, f func() error) error {
	reading, stop := context.WithCancel(ctx)
	defer stop()
	if p.Lines == nil {
		p.Lines = lineinput.Read(reading, cmp.Or[io.Reader](p.In, os.Stdin), syntax.MaxText)
	}
	p.ctx, p.out = ctx, cmp.Or[io.Writer](p.Out, os.Stdout)
	defer p.closeLive()
	err := cmp.Or(f(), p.err)
	if err == nil && p.Scripted && p.refusedLines > 0 {
		return fmt.Errorf("skipped %s of the input as %w", plural.Count(p.refusedLines, "line"), lineinput.ErrTooLong)
	}
	return err
}

// accept reports whether a line has arrived whole. Otherwise it prints or records the error.
func (p *plain) accept(l lineinput.Line) bool {
	if errors.Is(l.Err, lineinput.ErrTooLong) {
		p.refusedLines++
		p.say("%s", draw.ErrorNotice(l.Err))
	} else {
		p.err = cmp.Or(p.err, l.Err)
	}
	return l.Err == nil
}

// readLine prints a marker, and returns the next line that is not refused. ok is false at the end of the input.
func (p *plain) readLine(marker string) (line string, ok bool) {
	for {
		l, ok := p.awaitLine(marker)
		if l.Err == nil || !ok {
			return l.Text, ok
		}
	}
}

// awaitLine prints a marker, and waits for a line. Meanwhile, it prints the output of running code and commands.
func (p *plain) awaitLine(marker string) (l lineinput.Line, ok bool) {
	fmt.Fprint(p.out, marker)
	p.atMarker = true
	defer func() { p.atMarker = false }()
	var printed <-chan struct{}
	if p.live != nil {
		printed = p.live.Printed()
	}
	for p.err == nil {
		select {
		case o := <-p.cluster.output:
			p.sayOutput(o)
		case <-printed:
			p.live.Flush()
		case <-p.ctx.Done():
			return l, false
		case l, ok = <-p.Lines:
			p.accept(l)
			return l, ok && p.err == nil
		}
	}
	return l, false
}

// readInput reads the lines of an input of the prompt. The input is "" if one of them was refused.
func (p *plain) readInput() (text string, ok bool) {
	refused := p.refusedLines
	text, ok = syntax.Next(p.live.Scope(), func(continued bool) (string, bool) {
		marker := "prompt"
		if continued {
			marker = "more"
		} else if c := p.live.commands; c != nil {
			marker = draw.Sanitize(cmp.Or(c.Status(brief.Words), marker))
		}
		l, ok := p.awaitLine(marker + "> ")
		return l.Text, ok
	})
	if p.refusedLines > refused && text != "" {
		p.say(live.RefusedLineNote)
		return "", ok
	}
	if len(text) > syntax.MaxText { // the run refuses it
		p.refusedLines += strings.Count(text, "\n") + 1
	}
	return text, ok
}
