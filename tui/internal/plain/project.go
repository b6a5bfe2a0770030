package plain

import (
	"context"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
)

// projectMode is plain mode with a program of the user's own.
type projectMode struct {
	*plain
	project *subject.Project
}

// Project runs and reviews each save of a project. The caller must cancel ctx afterwards.
func Project(ctx context.Context, o Options, own *subject.Project) error {
	saves, v := make(chan []exercises.File), own.Versions
	go func() {
		for now := v.Await(ctx, v.Saved); now != nil; now = v.Await(ctx, now) {
			select {
			case saves <- now:
			case <-ctx.Done():
			}
		}
	}()
	p := &projectMode{newPlain(o, own), own}
	p.words, p.saves, p.saved = append(p.projectWords(), p.words...), saves, p.examine
	p.nothing = func() string { return `No run was recorded. Type "check" for the reason.` }
	return p.loop(ctx, func() {
		p.say("Watching %s. Every save is run and reviewed. Commands: pstates, cost, step, help, quit.", own.Program.File)
		p.examine(v.Saved)
	})
}

func (p *projectMode) projectWords() []word {
	return []word{
		{name: "check", does: "run and review the file again", do: func([]string) error {
			p.examine(p.project.Versions.Saved)
			return nil
		}},
		{name: "finding", args: "[N]", does: "compare the run of finding N with the correct run", do: p.openFinding},
		{name: "try", args: "[N]", does: "repeat finding N at the prompt", do: func(args []string) error {
			if it, ok := p.numberedFinding(args); ok {
				return p.try(p.project.FailureOf(it))
			}
			return nil
		}},
		{name: "lesson", args: "[N]", does: "read the lesson that explains finding N", do: p.findingLesson},
		{name: "overview", does: "describe the topologies, and what uses each PState", do: p.overview},
		{name: "cost", does: "show the cost report", do: func([]string) error {
			if problem := p.project.NoCost(); problem != "" {
				p.say("%s", problem)
			} else {
				p.sayClusterCosts(p.project.Cost, p.project.Source)
			}
			return nil
		}},
	}
}

// examine runs and reviews the files. If they are saved in the meantime, it starts again.
func (p *projectMode) examine(files []exercises.File) {
	own := p.project
	p.say("Running %s.", own.Program.File)
	own.Versions.Saved = files
	previous := own.Updates
	work := own.Restart(p.ctx)
	if previous != nil {
		for range previous { // it is closed when its work has ended
		}
	}
	go work()
	for {
		select {
		case saved := <-p.saves:
			p.examine(saved)
			return
		case r, ok := <-own.Updates:
			if !ok {
				return
			}
			if own.Update(r) {
				p.use(own.Recorded())
				p.sayRun(r)
			}
			if r.Done() && p.ctx.Err() == nil {
				p.sayReview()
			}
		}
	}
}

// sayRun prints the output of Main. It leaves the error of a failed run to sayReview.
func (p *projectMode) sayRun(r subject.Results) {
	if r.Ran.Wrong != "" {
		p.sayLines(r.Ran.Output)
		p.say("The run failed.")
	} else if r.Err == nil {
		_ = p.output(nil)
	}
}

func (p *projectMode) sayReview() {
	r := p.project.Report
	if r == nil || len(r.Problems) == 0 { // otherwise, the problems explain the failure
		p.sayLines(p.project.Ran.Wrong)
	}
	if r != nil {
		p.sayLines(r.Conclusion())
	}
	for _, it := range p.project.Items() {
		if it.IsWarning && printedWarning(p.project.Results, it) {
			continue
		}
		p.say("%s.", draw.Capitalize(it.Heading))
		position := verdictview.SpokenPosition(p.project.Source, it.Marked(), verdictview.ExcerptWidth)
		for _, line := range draw.SplitLines(it.Body(position...)) {
			p.say("  %s", line)
		}
		if it.Replay != nil {
			p.say("  Type \"finding %d\" to open its run.", it.Number)
		}
		if l := it.FindLesson(); l != nil {
			p.say("  Type \"lesson %d\" to read %q.", it.Number, l.Title)
		}
	}
}

// printedWarning reports whether the output of the run already has a warning of the review. The review may have
// shortened the text.
func printedWarning(r subject.Results, it subject.ReviewItem) bool {
	return slices.ContainsFunc(r.Ran.Warnings, func(w dataflow.Mistake) bool {
		return w.At == it.At && strings.HasPrefix(w.Text, strings.TrimSuffix(it.Text, "..."))
	})
}

// numberedFinding returns the finding that a command's argument selects. If there is none, it prints a message.
func (p *projectMode) numberedFinding(args []string) (subject.ReviewItem, bool) {
	for _, it := range p.project.Items() {
		if it.Number > 0 && (len(args) == 0 || it.Number == number(args, 0)) {
			return it, true
		}
	}
	p.say("There is no such finding. Type \"check\" to list the findings with their numbers.")
	return subject.ReviewItem{}, false
}

func (p *projectMode) findingLesson(args []string) error {
	if it, ok := p.numberedFinding(args); it.FindLesson() != nil {
		p.text(it.FindLesson().Text)
	} else if ok {
		p.say("This finding has no lesson.")
	}
	return nil
}

func (p *projectMode) openFinding(args []string) error {
	it, ok := p.numberedFinding(args)
	if !ok {
		return nil
	}
	if it.Replay == nil {
		p.say("This finding has no run to open.")
	} else if runs, err := p.project.Program.Replay(p.ctx, it.Number, it.Finding); err != nil {
		p.say("The run could not be recorded: %v", err)
	} else {
		p.showFinding(runs)
	}
	return nil
}

// overview prints the overview of the project's modules.
func (p *projectMode) overview([]string) error {
	modules, err := p.project.Program.Overview(p.ctx)
	if err != nil {
		p.say("%s%v", subject.NoOverview, err)
	}
	for _, module := range modules {
		for _, sentence := range module.Sentences() {
			p.say("%s", sentence)
		}
	}
	return nil
}
