package plain

import (
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
)

// Tour presents the five-minute tour.
func Tour(ctx context.Context, o Options) error {
	t := subject.NewTour()
	p := newPlain(o, t)
	return p.attached(ctx, func() error { return p.tour(t) })
}

// tour presents the tour as text, and waits for a line of input after each step.
func (p *plain) tour(t *subject.Tour) (err error) {
	defer func(r *runview.Run) { p.run = r }(p.run)
	name := ""
	for i, s := range tour.Steps {
		if s.OwnRun {
			if t.Own, err = tour.RecordName(p.ctx, name); err != nil {
				return err
			}
			s.Text = s.TextFor(t.Own)
		} else if s.From != nil && t.Runs[s.Version] == nil {
			if t.Runs[s.Version], err = s.Version.Record(p.ctx); err != nil {
				return err
			}
		}
		t.GoTo(i)
		p.run = t.Recorded()
		p.say("Tour, %d of %d: %s.", i+1, len(tour.Steps), s.Title)
		p.sayTourStep(s)
		var continues bool
		if name, continues = p.awaitTourStep(s); !continues {
			break
		}
		p.say("")
	}
	if p.err != nil {
		return p.err
	}
	return context.Cause(p.ctx)
}

func (p *plain) sayTourStep(s tour.Step) {
	p.text(s.Text)
	if s.Focus == tour.Code {
		lines := draw.SplitLines(s.Version.Source())
		for n, note := range s.Notes {
			lines[n-1] += " // " + note[0]
		}
		p.block(strings.Join(lines[tour.FirstLine-1:tour.LastLine], "\n"), "go")
	}
	if s.From == nil || s.AsksName {
		return
	}
	t := p.run.Travel
	p.sayTourEntry(s.From(t.All))
	for s.To != nil && t.Pos < s.To(t.All) {
		p.sayTourEntry(tour.Seek(t.All, t.Pos, 1))
	}
	p.sayTourState(s)
}

func (p *plain) sayTourEntry(position int) {
	p.run.Travel.GoTo(position)
	p.sayEntry(p.run.Travel.Current())
}

func (p *plain) sayTourState(s tour.Step) {
	switch s.Focus {
	case tour.Data:
		_ = p.pstates(nil)
	case tour.Replicas:
		if m := p.run.Travel.Module(""); m != nil {
			for _, r := range slices.Concat(m.Groups()...) {
				p.say("Replica %d: %s.", r.ID, r.Role)
			}
		}
	}
}

// awaitTourStep handles input until the learner leaves the step. It returns the name that the step asked for, and
// reports whether the tour continues.
func (p *plain) awaitTourStep(s tour.Step) (name string, continues bool) {
	for p.err == nil {
		if s.AsksName {
			p.say("Type your name. The suggested one is %q.", tour.SuggestedName)
		}
		if s.Backward {
			p.say(`Type "back" to step backward, or "step" to step forward.`)
		}
		p.say(`Press enter to %s, or type "q" to skip the tour.`, s.Next)
		line, ok := p.readLine("> ")
		word := strings.ToLower(strings.TrimSpace(line))
		switch d := map[string]int{"back": -1, "step": 1}[word]; {
		case !ok, word == "q", word == "quit", word == "skip":
			return "", false
		case word == "", word == "next":
			return "", true
		case s.AsksName:
			return line, true
		case d != 0 && !p.run.Travel.IsEmpty():
			p.sayTourEntry(tour.Seek(p.run.Travel.All, p.run.Travel.Pos, d))
			p.sayTourState(s)
		default:
			p.say("%q is not available at this step of the tour.", word)
		}
	}
	return "", false
}

// tourCommand runs the tour from the course's prompt.
func (p *workshopMode) tourCommand([]string) error {
	if err := p.tour(subject.NewTour()); err != nil {
		p.say("The tour stopped: %v", err)
	}
	if p.LacksRoute() {
		p.say(`For the recommended route, on which you build a to-do app, type "route core".`)
	}
	p.say(`Type "next" to continue with the course.`)
	return nil
}
