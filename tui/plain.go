package tui

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/charmbracelet/x/ansi"
	"github.com/muesli/cancelreader"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// plain is the workshop in lines: words are typed, sentences come back. Nothing is drawn, nothing
// moves, and what was said stays where it was said.
type plain struct {
	set      settings
	shop     *shop // nil for the stepper alone
	grader   exercises.Grader
	session  *grading.Session
	course   *course
	progress *progress
	project  *project                // set instead of shop for a program of the user's own
	saves    <-chan []exercises.File // of the project

	ctx   context.Context // of the loop, which runs and ends with it
	out   io.Writer
	lines <-chan string
	err   error // of writing

	cluster plainCommands

	item      int // where the learner is, -1 before the first
	attempt   *attempt
	announced *exercises.Exercise // the exercise that was named last
	hinted    bool                // the solution was asked for while hints were left
	printed   string              // by the run that is gone through, when that is known as a whole
	travel    *stepper.Travel
	source    *stepper.SourceFile
	file      string           // the path of the stepper's program
	files     []exercises.File // the package of the stepper's program
	md        markdown.Renderer
	again     stepper.RerunFunc // runs it once more, nil when that cannot be done
	skipped   []journal.Work
	repeat    *Repeat            // how it is made again with something that goes wrong, nil when it cannot be
	futures   *stepper.FaultRuns // what came of that last
	side      int                // which of them is gone through

	live *plainRun // nil until the prompt is opened

	predict     *stepper.Prediction // nil while nothing is predicted
	predictOnly bool                // the program ends with it
}

// errQuit ends the loop.
var errQuit = errors.New("quit")

func runPlain(ctx context.Context, t terminal, p *plain) error {
	p.item, p.travel = -1, stepper.NewTravel(nil)
	_ = p.grader.Warm() // when it cannot, grading says why
	p.session = grading.NewSession(ctx, grading.Config{Folder: p.shop.f, Grader: p.grader, Interactive: true})
	defer p.session.Close()
	passed, all := p.course.tally(p.progress, -1)
	return p.loop(ctx, t, func() {
		p.say("ramaworkshop. %d of %s passed. Your files are in %s.", passed, plural.Count(all, "exercise"),
			p.set.env.tilde(p.shop.f.Dir))
		p.saySharing()
		for _, n := range p.progress.notes {
			p.say("%s", n)
		}
		if isNewcomer(p.shop, p.progress) {
			p.say(`Type "tour" for a five-minute tour.`)
		}
		p.say(`Type "next" to open %s. Other commands: list, help, quit.`,
			p.named(p.course.next(p.progress)))
	})
}

func stepPlain(ctx context.Context, t terminal, set settings, o StepOptions) error {
	p := &plain{set: set, item: -1, travel: stepper.NewTravelFrom(o.Before, o.Entries)}
	p.source, p.files, p.file = o.source(), o.Ran, o.File
	p.again, p.repeat = o.Again, o.Repeat
	p.travel.GoTo(o.start())
	if o.Finding != nil {
		return p.loop(ctx, t, func() { p.showFinding(o.Finding) })
	}
	if o.Predict {
		if _, err := stepper.NewPrediction(p.travel, p.repeat); err != nil {
			return err
		}
		p.predictOnly = true
		return p.loop(ctx, t, func() {
			p.say("%s has finished. Its output is hidden so that you can predict it.", o.Title)
			_ = p.startPredict(nil)
		})
	}
	return p.loop(ctx, t, func() {
		p.say(`%s: recorded %s. Type "step" to step through the run. Other commands: journal, help, quit.`, o.Title,
			stepper.CountEntries(len(o.Entries)))
		if o.Note != "" {
			p.say("%s", o.Note)
		}
		if at := o.start(); at > 0 {
			p.say("At entry %d, the first fault: %s.", at, o.Entries[at-1].Text)
		}
	})
}

// loop reads words and does what they say, until the end of the input, the word quit, or the end
// of the context.
func (p *plain) loop(ctx context.Context, t terminal, hello func()) error {
	defer p.attach(ctx, t)()
	defer p.closeLive()
	hello()
	for p.err == nil {
		fmt.Fprint(p.out, "> ")
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case files := <-p.saves:
			p.say("")
			p.examine(files)
		case l, ok := <-p.lines:
			if !ok {
				if p.predict != nil {
					p.say("")
					_ = p.endPredict()
				}
				return p.err
			}
			take := func(l string) error { return p.command(strings.Fields(l)) }
			if p.predict != nil {
				take = p.predicted
			}
			if err := take(l); errors.Is(err, errQuit) {
				return nil
			}
		}
	}
	return p.err
}

// attach connects to the terminal, and reads its input until stop is called.
func (p *plain) attach(ctx context.Context, t terminal) (stop func()) {
	in, out := t.in, t.out
	if in == nil {
		in = os.Stdin
	}
	if out == nil {
		out = os.Stdout
	}
	p.ctx, p.out = ctx, out
	return p.read(in)
}

// read tells the lines of the input. stop ends it, where the input lets itself be interrupted.
func (p *plain) read(in io.Reader) (stop func()) {
	lines, done, quit := make(chan string), make(chan struct{}), make(chan struct{})
	p.lines = lines
	r, err := cancelreader.NewReader(in)
	if err == nil {
		in = r
	}
	go func() { // the only one that sends on lines, and so closes it
		defer close(done)
		defer close(lines)
		s := bufio.NewScanner(in)
		for s.Scan() {
			select {
			case lines <- s.Text():
			case <-quit:
				return
			}
		}
	}()
	return func() {
		close(quit)
		if err != nil {
			return
		}
		if r.Cancel() {
			<-done
		}
		_ = r.Close()
	}
}

// say writes a line. Signs that a screen reader would spell out are words.
func (p *plain) say(format string, args ...any) {
	if _, err := fmt.Fprintln(p.out, spoken(fmt.Sprintf(format, args...))); err != nil && p.err == nil {
		p.err = err
	}
}

var speak = strings.NewReplacer(" → ", " to ", "→ ", "to ", " › ", " at ", " · ", ", ", "×", "times ")

func spoken(s string) string { return speak.Replace(draw.Sanitize(ansi.Strip(s))) }

// text writes a Markdown text. Code and pictures are announced, so that they can be passed over.
func (p *plain) text(s string) {
	for _, part := range markdown.Split(s) {
		switch {
		case part.Fenced:
			p.block(part)
		default:
			if part.Marker != "" {
				part.Text = strings.TrimSuffix(part.Marker, "•") + " " + part.Text
			}
			for _, l := range p.md.Render(part.Text, draw.ProseWidth) {
				p.say("%s", strings.TrimLeft(strings.TrimSpace(ansi.Strip(l)), "# "))
			}
			if numbered := part.Marker != "" && part.Marker != "•"; !numbered || !part.Tight {
				p.say("")
			}
		}
	}
}

// block writes what was between fences.
func (p *plain) block(b markdown.Block) {
	kind := "Text"
	switch {
	case b.Lang == "go":
		kind = "Code"
	case strings.ContainsAny(b.Text, "┌│▶"):
		kind = "Diagram"
	}
	lines := draw.SplitLines(draw.Sanitize(b.Text))
	p.say("%s, %s:", kind, plural.Count(len(lines), "line"))
	for _, l := range lines {
		fmt.Fprintln(p.out, "    "+l)
	}
	p.say("End of %s.", strings.ToLower(kind))
	p.say("")
}

// named is what an item is called.
func (p *plain) named(i int) string {
	it := p.course.items[i]
	if it.exercise != nil {
		return fmt.Sprintf("exercise %s, %s", it.exercise.ID, it.exercise.Title)
	}
	return fmt.Sprintf("lesson %s, %s", it.lesson.ID, it.lesson.Title)
}
