package tui

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/report"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// Project is a program of the user's own, and the operations that the workbench performs on its saved files.
type Project struct {
	// File is the Go file or the directory that the user named.
	File string
	// Read returns the files of the program.
	Read   func() ([]exercises.File, error)
	Run    func(ctx context.Context) (Ran, error)
	Cost   func(ctx context.Context) *cost.Report // nil if the run fails
	Review func(ctx context.Context, progress func(check string, soFar *review.Report)) (*review.Report, error)
	// Overview returns at least one module, or an error that says why there is none.
	Overview func(ctx context.Context) ([]*overview.Module, error)
	// Replay records the runs of a finding. n is its number in the report, starting at 1.
	Replay func(ctx context.Context, n int, f review.Finding) (*FindingRuns, error)
}

// read is Read, with advice if a file is missing.
func (p *Project) read() ([]exercises.File, error) {
	files, err := p.Read()
	if e, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(e, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist; restore it or save it again, and the review will resume", e.Path)
	}
	return files, err
}

// FindingRuns holds the recorded runs that demonstrate a finding of a review.
type FindingRuns struct {
	review.Finding
	// Got shows the problem. Want is the correct run, or nil for a finding about cost.
	Got, Want []*journal.Entry
	// Command is the shell command that opens these runs.
	Command string
}

// comparison returns nil if there is no correct run to compare with.
func (f *FindingRuns) comparison() *stepper.FaultRuns {
	if len(f.Want) == 0 {
		return nil
	}
	runs := stepper.CompareRuns(f.Want, f.Got, [2]string{f.Replay.WantLabel, f.Replay.GotLabel}, f.Text, f.Command)
	runs.Fork = max(runs.Fork, f.position())
	if len(runs.Differences) == 0 { // the final state does not show the problem
		runs.Focus = f.position()
	}
	return runs
}

// position returns where the stepper opens in Got: at the fault, or else at the last execution of the statement.
// It prefers an execution whose key the finding names.
func (f *FindingRuns) position() int {
	var last, named int
	for i, e := range f.Got {
		if e.Kind == journal.Fault {
			return i + 1
		}
		if e.At == f.At && f.At != "" {
			last = i + 1
			if len(e.Path) > 0 && strings.HasPrefix(f.Place, e.Object+"["+valueview.Format(e.Path[0])+"]") {
				named = last
			}
		}
	}
	return cmp.Or(named, last)
}

// WorkbenchOptions are the options of Workbench. Options describes the fields other than Project.
type WorkbenchOptions struct {
	Project
	Console ConsoleOptions
	Lend    func(start func() error) (back func(), err error)

	In              io.Reader
	Out             io.Writer
	Env             []string
	Plain, NoMotion bool
	Width, Height   int
	Profile         colorprofile.Profile
}

// Workbench runs and reviews a program each time it is saved. It returns when the user quits or the context ends.
func Workbench(ctx context.Context, o WorkbenchOptions) error {
	files, err := o.Read()
	if err != nil {
		return err
	}
	set := newSettings(o.Env, "", o.NoMotion, false)
	set.tty, set.console, set.lend, set.translate = o.In, o.Console, o.Lend, program.Clojure
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p := &project{Project: o.Project}
	if t.isPlain() {
		return projectPlain(ctx, t, set, p, files)
	}
	m := newModel(set, &jobs{ctx: ctx})
	m.progress, m.screen, m.bench = &progress{}, benchScreen, newProjectBench(p, files)
	return t.run(ctx, m, cancel)
}

// project holds the results for the latest save of a Project.
type project struct {
	Project
	results
	files  []exercises.File
	source *stepper.SourceFile
	output []string // see outputLines
	// updates delivers the results as they become known, and is closed after the last one or after cancel.
	updates <-chan results
	cancel  context.CancelFunc
}

// results is what is known about one save. The fields are filled in from top to bottom.
type results struct {
	ran      *Ran
	cost     *cost.Report
	measured bool
	check    string // the check that the review is running
	soFar    []review.Finding
	report   *review.Report
	err      error
}

func (r results) done() bool { return r.report != nil || r.err != nil }

// restart cancels the work on the previous save, and returns the function that runs, measures and reviews this one.
func (p *project) restart(ctx context.Context, files []exercises.File) (work func()) {
	if p.cancel != nil {
		p.cancel()
	}
	ctx, p.cancel = context.WithCancel(ctx)
	updates := make(chan results)
	p.results, p.updates, p.files, p.output = results{}, updates, files, nil
	p.source = newSource(files[0].Name, string(files[0].Text), files)
	return func() {
		defer close(updates)
		p.examine(ctx, func(r results) bool {
			select {
			case updates <- r:
			case <-ctx.Done():
			}
			return ctx.Err() == nil
		})
	}
}

// examine passes the results so far to update after each stage, until update returns false.
func (p *Project) examine(ctx context.Context, update func(results) bool) {
	if _, err := p.read(); err != nil {
		update(results{ran: &Ran{}, err: err})
		return
	}
	ran, err := p.Run(ctx)
	r := results{ran: &ran, err: err}
	if !update(r) || err != nil {
		return
	}
	if r.measured = true; ran.Wrong == "" {
		r.cost = p.Cost(ctx)
	}
	if !update(r) {
		return
	}
	r.report, r.err = p.Review(ctx, func(check string, soFar *review.Report) {
		r.check, r.soFar = check, soFar.Findings
		update(r)
	})
	update(r)
}

// reviewItem is one paragraph of a review, as the Verdict pane and plain mode present it.
type reviewItem struct {
	heading string
	review.Finding
	number    int // of the finding in the report; 0 for other items
	isWarning bool
}

// marked returns the position to show with its source, or "" if the item's suspects take its place.
func (it reviewItem) marked() string {
	if it.SuspectsText("") != "" && !it.IsSingledOut() {
		return ""
	}
	return it.At
}

func (it reviewItem) body() string {
	if it.Remedy == "" {
		return strings.TrimSpace(it.Text)
	}
	text := it.Text + "\n"
	for _, s := range it.Suspects {
		if s.Text != "" {
			text += "Look at " + s.String() + "\n"
		}
	}
	return text + it.InputText("") + it.HistoryText("") + "Remedy: " + it.Remedy +
		"\nTo accept this finding, add above " + report.LineOf(it.At) + ":\n" + it.AcceptComment()
}

// items lists the review's problems, findings, accepted findings and gaps. Until the review ends, it lists the
// findings so far, or else the error of the run.
func (r results) items() (items []reviewItem) {
	add := func(heading, level, at, text string) {
		items = append(items, reviewItem{heading: heading, Finding: review.Finding{Level: level, At: at, Text: text}})
	}
	addFindings := func(findings []review.Finding) {
		for i, f := range findings {
			items = append(items, reviewItem{fmt.Sprintf("%d. %s: %s", i+1, f.Level, f.Code), f, i + 1, false})
		}
	}
	switch {
	case r.err != nil:
		add("not reviewed", review.Error, "", r.err.Error())
	case r.report != nil:
		for _, g := range r.report.Problems {
			add("not reviewed", review.Error, g.At, g.Text)
		}
		addFindings(r.report.Findings)
		for _, g := range r.report.Warnings {
			add("warning", review.Advice, g.At, g.Text)
			items[len(items)-1].isWarning = true
		}
		for _, f := range r.report.Accepted {
			add("accepted: "+f.Code, "", f.At, f.Accepted)
		}
		for _, g := range r.report.NotChecked {
			add("not checked", "", g.At, g.Text)
		}
	case len(r.soFar) > 0:
		addFindings(r.soFar)
	case r.ran != nil && r.ran.Wrong != "":
		add("the run failed", review.Error, "", strings.TrimSpace(r.ran.Wrong))
	}
	return items
}
