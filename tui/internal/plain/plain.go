// Package plain is the front end for screen readers and for output that is not a terminal. It presents the same
// subjects as the full-screen UI, as typed words and printed sentences.
package plain

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/lineinput"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// Options configures plain mode. The fields have the same meaning as in tui.Options.
type Options struct {
	In                io.Reader
	Out               io.Writer
	Console           prompt.Config
	RunMain, StepMain subject.Runner
	Scripted          bool                  // In is not a terminal
	Lines             <-chan lineinput.Line // the lines of In, or nil if nothing reads them yet
}

// plain is the workshop in lines: words are typed, sentences come back. Nothing is drawn, nothing
// moves, and what was said stays where it was said.
type plain struct {
	Options
	terminal
	words   []word
	subject subject.Subject
	nothing func() string // says why there is no run to go through

	// saves delivers the versions of a watched program to saved. It is nil if none is watched.
	saves <-chan []exercises.File
	saved func([]exercises.File)

	run  *runview.Run // the run that is gone through: the subject's, or that of the prompt
	side int          // which of run.Futures it is

	live    *plainRun // nil until the prompt is opened
	cluster plainCommands
	browsed browsed
	// scan is the unfinished search of the word history on a cluster, or nil.
	scan *browse.Scan

	refusedLines int  // the number of lines that were too long
	atMarker     bool // the output ends with the marker of a prompt

	predict     *stepper.Prediction // nil while nothing is predicted
	predictOnly bool                // the program ends with it
}

func newPlain(o Options, s subject.Subject) *plain {
	p := &plain{Options: o, subject: s, run: s.Recorded(), nothing: func() string { return "No run was recorded." }}
	p.words = p.commonWords()
	return p
}

// use makes a run that has just been stored the one that is gone through.
func (p *plain) use(r *runview.Run) { p.run, p.side, p.predict = r, stepper.Original, nil }

// errQuit ends the loop.
var errQuit = errors.New("quit")

// Opening says how a recording is presented. The fields have the same meaning as in tui.StepOptions.
type Opening struct {
	Note    string
	Predict bool
	Finding *subject.FindingRuns
}

// Recording steps through the recorded run of r, from its current position.
func Recording(ctx context.Context, o Options, r *subject.Recording, opening Opening) error {
	p := newPlain(o, r)
	t := p.run.Travel
	if opening.Finding != nil {
		return p.loop(ctx, func() { p.showFinding(opening.Finding) })
	}
	if opening.Predict {
		if _, err := stepper.NewPrediction(t, p.run.Repeat); err != nil {
			return err
		}
		p.predictOnly = true
		return p.loop(ctx, func() {
			p.say("%s has finished. Its output is hidden so that you can predict it.", r.Title())
			_ = p.startPredict(nil)
		})
	}
	return p.loop(ctx, func() {
		p.say(`%s: recorded %s. Type "step" to step through the run. Other commands: journal, help, quit.`, r.Title(),
			stepper.CountEntries(len(t.All)))
		if opening.Note != "" {
			p.say("%s", opening.Note)
		}
		if t.Pos > 0 {
			p.say("At entry %d, the first fault: %s.", t.Pos, t.Current().Text)
		}
	})
}

// loop reads words and does what they say, until the end of the input, the word quit, or the end
// of the context.
func (p *plain) loop(ctx context.Context, hello func()) error {
	return p.attached(ctx, func() error {
		hello()
		return p.readCommands(ctx)
	})
}

func (p *plain) readCommands(ctx context.Context) error {
	for p.err == nil {
		fmt.Fprint(p.out, "> ")
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case files := <-p.saves:
			p.say("")
			p.saved(files)
		case l, ok := <-p.Lines:
			if !ok {
				if p.predict != nil {
					p.say("")
					_ = p.endPredict()
				}
				return p.err
			}
			if !p.accept(l) {
				continue
			}
			take := p.command
			if p.predict != nil {
				take = p.predicted
			}
			if err := take(l.Text); errors.Is(err, errQuit) {
				return nil
			}
		}
	}
	return p.err
}
