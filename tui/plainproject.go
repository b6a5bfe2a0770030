package tui

import (
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// projectPlain is Workbench in plain mode. The caller must cancel ctx afterwards.
func projectPlain(ctx context.Context, t terminal, set settings, own *project, files []exercises.File) error {
	saves := make(chan []exercises.File)
	go func() {
		v := versions{read: own.read, reportsErrors: true}
		for now := v.await(ctx, files); now != nil; now = v.await(ctx, now) {
			select {
			case saves <- now:
			case <-ctx.Done():
			}
		}
	}()
	p := &plain{set: set, item: -1, travel: stepper.NewTravel(nil), project: own, file: own.File, saves: saves}
	return p.loop(ctx, t, func() {
		p.say("Watching %s. Every save is run and reviewed. Commands: pstates, cost, step, help, quit.", own.File)
		p.examine(files)
	})
}

func projectWords() []word {
	return []word{
		{name: "check", does: "run and review the file again", do: func(p *plain, _ []string) error {
			p.examine(p.project.files)
			return nil
		}},
		{name: "finding", args: "[N]", does: "compare the run of finding N with the correct run", do: (*plain).openFinding},
		{name: "lesson", args: "[N]", does: "read the lesson that explains finding N", do: (*plain).findingLesson},
		{name: "overview", does: "describe the topologies, and what uses each PState", do: (*plain).overview},
		{name: "cost", does: "show the cost report", do: func(p *plain, _ []string) error {
			if r := p.project.cost; r != nil && len(r.Operations) > 0 {
				p.sayClusterCosts(r, p.source)
			} else {
				p.say(noProjectCost)
			}
			return nil
		}},
	}
}

// examine runs and reviews the files. If they are saved in the meantime, it starts again.
func (p *plain) examine(files []exercises.File) {
	own := p.project
	p.say("Running %s.", own.File)
	go own.restart(p.ctx, files)()
	for {
		select {
		case saved := <-p.saves:
			own.cancel()
			for range own.updates {
			}
			p.examine(saved)
			return
		case r, ok := <-own.updates:
			if !ok {
				return
			}
			if own.ran == nil {
				p.record(r.ran.Journal, own.source, r.ran.FullOutput())
				p.again, p.repeat, p.files = r.ran.Again, r.ran.Repeat, files
				p.sayRun(r)
			}
			if own.results = r; r.done() && p.ctx.Err() == nil {
				p.sayReview()
			}
		}
	}
}

// sayRun prints the output of Main. It leaves the error of a failed run to sayReview.
func (p *plain) sayRun(r results) {
	if r.ran.Wrong != "" {
		p.sayLines(r.ran.Output)
		p.say("The run failed.")
	} else if r.err == nil {
		_ = p.output(nil)
	}
}

func (p *plain) sayLines(text string) {
	if text == "" {
		return
	}
	for _, line := range draw.SplitLines(text) {
		p.say("%s", line)
	}
}

func (p *plain) sayReview() {
	r := p.project.report
	if r == nil || len(r.Problems) == 0 { // otherwise, the problems explain the failure
		p.sayLines(p.project.ran.Wrong)
	}
	if r != nil {
		p.sayLines(r.Conclusion())
	}
	for _, it := range p.project.items() {
		if it.isWarning && p.project.printedWarning(it) {
			continue
		}
		p.say("%s.", draw.Capitalize(it.heading))
		p.sayPosition(p.project.source, it.marked())
		for _, line := range draw.SplitLines(it.body()) {
			p.say("  %s", line)
		}
		if it.Replay != nil {
			p.say("  Type \"finding %d\" to open its run.", it.number)
		}
		if l := it.lesson(); l != nil {
			p.say("  Type \"lesson %d\" to read %q.", it.number, l.Title)
		}
	}
}

// printedWarning reports whether the output of the run already has a warning of the review. The review may have
// shortened the text.
func (r results) printedWarning(it reviewItem) bool {
	return slices.ContainsFunc(r.ran.Warnings, func(w dataflow.Mistake) bool {
		return w.At == it.At && strings.HasPrefix(w.Text, strings.TrimSuffix(it.Text, "..."))
	})
}

// numberedFinding returns the finding that a command's argument selects. If there is none, it prints a message.
func (p *plain) numberedFinding(args []string) (reviewItem, bool) {
	for _, it := range p.project.items() {
		if it.number > 0 && (len(args) == 0 || it.number == number(args, 0)) {
			return it, true
		}
	}
	p.say("There is no such finding. Type \"check\" to list the findings with their numbers.")
	return reviewItem{}, false
}

func (p *plain) findingLesson(args []string) error {
	if it, ok := p.numberedFinding(args); it.lesson() != nil {
		p.text(it.lesson().Text)
	} else if ok {
		p.say("This finding has no lesson.")
	}
	return nil
}

func (p *plain) openFinding(args []string) error {
	it, ok := p.numberedFinding(args)
	if !ok {
		return nil
	}
	if it.Replay == nil {
		p.say("This finding has no run to open.")
	} else if runs, err := p.project.Replay(p.ctx, it.number, it.Finding); err != nil {
		p.say("The run could not be recorded: %v", err)
	} else {
		p.showFinding(runs)
	}
	return nil
}

func (p *plain) showFinding(f *FindingRuns) {
	if p.futures, p.side = f.comparison(), stepper.Faulty; p.futures != nil {
		p.printComparison(p.futures)
		p.say("This is the run %s. Type \"future\" to switch to the run %s.", f.Replay.GotLabel, f.Replay.WantLabel)
	} else {
		p.say("%s", f.Text)
	}
	p.switchRun(Ran{Journal: f.Got}, f.position())
}
