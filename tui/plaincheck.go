package tui

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func (p *plain) check([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	text, err := p.shop.f.Read(e)
	if err != nil {
		p.say("%v", err)
		return nil
	}
	if p.shop.f.Changed(e) {
		p.moveTo(p.item)
	}
	p.say("Checking %s.", e.Title)
	p.grade(p.ctx, e, text)
	return nil
}

// grade grades a text and says the verdict, unless the context ends before.
func (p *plain) grade(ctx context.Context, e *exercises.Exercise, text []byte) {
	p.gradeAfter(ctx, e, text, nil)
}

// gradeAfter is grade that says nothing when the verdict is the same as the one before.
func (p *plain) gradeAfter(ctx context.Context, e *exercises.Exercise, text []byte, before *attempt) {
	beside, err := p.shop.f.Beside(e)
	var v *exercises.Verdict
	if err == nil {
		v, err = runGrader(ctx, p.grader, e, text, exercises.Options{
			Beside: beside, Folder: p.shop.f.Dir, Chapters: p.shop.f.Chapters,
		})
	}
	if ctx.Err() != nil {
		return
	}
	a := &attempt{text: text, beside: beside}
	a.finish(v, err)
	if err == nil {
		if pr, err := p.shop.graded(e, text, beside, v.Result); err != nil {
			p.say("%v", err)
		} else {
			p.take(pr)
		}
	}
	if p.item >= 0 && p.course.items[p.item].exercise == e {
		p.attempt = a
		p.record(a.story(), a.source, a.output())
	}
	if before != nil {
		if a.sameAs(before.verdict) {
			return
		}
		p.say("The cluster has changed.")
	}
	p.verdict(a)
	p.measure(ctx, e, a)
}

func (p *plain) take(pr *progress) {
	pr.place = p.progress.place
	p.progress, p.course.route = pr, pr.route
	if pr.shareWarning != "" {
		p.saySharing()
	}
	for _, n := range pr.notes {
		p.say("%s", n)
	}
}

// verdict says what grading came to: first the outcome, then what does not hold.
func (p *plain) verdict(a *attempt) {
	if a.err != nil {
		p.say("Your file could not be graded. This is not your fault and does not count against you. %v", a.err)
		return
	}
	for _, note := range a.verdict.Omitted {
		p.say("%s", note)
	}
	switch a.verdict.Status {
	case grade.Passed:
		p.say(`Exercise complete: %s. Type "next" to continue.`, a.holding())
		return
	case grade.CouldNotJudge:
		p.say("Your file could not be graded. This is not your fault and does not count against you. %s", a.verdict.Reason)
	default:
		outcome := a.holding()
		if a.broken() {
			outcome = "the file does not compile"
		}
		p.say("Not yet: %s.", outcome)
	}
	for _, c := range a.checks() {
		p.checkWords(c, a)
	}
}

func (p *plain) checkWords(c checks, a *attempt) {
	if c.Status == grade.Passed {
		p.say("Check passed: %s.", c.Name)
		return
	}
	for _, line := range spokenCheck(c, a, printWidth(p.out)) {
		p.say("%s", line)
	}
	if c.again {
		return
	}
	if e := a.story().ByID(a.event(c)); e != nil && a == p.attempt {
		p.say(`  %s. Type "at %d" to jump to it.`, draw.Capitalize(wroteBy(e)), e.ID)
	}
	if c.History != "" && a == p.attempt {
		p.say(`  Type "why" for the records behind this value.`)
	}
	if c.Lesson != "" {
		p.say(`  Type "lesson %s" to read about this.`, c.Lesson)
	}
}

// spokenCheck describes a failed check for a terminal of w columns.
func spokenCheck(c checks, a *attempt, w int) []string {
	const indent = "  "
	name := "Check failed: " + c.Name + "."
	text := checkText{Check: c.Check, width: w - len(indent), used: len(draw.Wrap(name, w)), unwrapped: true}
	text.position = spokenPosition(a.source, c.At, min(excerptWidth, text.width-len(indent)))
	if c.Want != "" || c.Got != "" {
		text.comparison = valueview.DescribeComparison(c.Want, c.Got)
	}
	body := text.lines()
	if c.again {
		body = append(text.comparison, "Same cause as above.")
	}
	return append([]string{name}, draw.Indent(body, indent)...)
}

// why prints the history of the verdict's wrong value.
func (p *plain) why([]string) error {
	if failed := p.attempt.failed(); len(failed) > 0 && failed[0].History != "" {
		p.sayLines(failed[0].History)
	} else {
		p.say(`There is no verdict with a history. Type "check" to grade the file.`)
	}
	return nil
}

// watch grades saves until a line is typed. The newest save wins.
func (p *plain) watch([]string) error {
	ctx, cancel := context.WithCancel(p.ctx)
	saved, err := p.shop.f.Watch(ctx)
	var changed <-chan struct{}
	if p.item >= 0 && isOnCluster(p.course.items[p.item].exercise) {
		changed = workshop.ClusterChanges(ctx, p.shop.f.Dir)
	}
	defer func() {
		cancel()
		for range saved { // the watcher closes it when it has ended
		}
		if changed != nil {
			for range changed {
			}
		}
	}()
	if err != nil {
		p.say("Cannot watch for file changes: %v", err)
		return nil
	}
	p.say("Watching for changes. Every save is graded. Press enter to stop.")
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-p.lines:
			p.say("Stopped watching.")
			return nil
		case <-changed:
			e, before := p.exercise(), p.attempt
			if before == nil {
				before = &attempt{}
			}
			if text, err := p.shop.f.Read(e); err == nil { // it is told when it is saved
				p.gradeAfter(ctx, e, text, before)
			}
		case s, ok := <-saved:
			if !ok {
				return nil
			}
			for ok {
				p.say("Saved: %s.", s.Exercise.Title)
				s, ok = p.gradeLatest(ctx, s, saved)
			}
		}
	}
}

// gradeLatest grades a save; a later one of the same exercise calls that off, and is returned.
func (p *plain) gradeLatest(
	ctx context.Context, s workshop.Saved, saved <-chan workshop.Saved,
) (later workshop.Saved, ok bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if s.Err != nil {
		p.say("%s.", draw.Capitalize(s.Err.Error()))
		return later, false
	}
	done := make(chan struct{})
	go func() { // awaited below
		defer close(done)
		p.grade(ctx, s.Exercise, s.Text)
	}()
	select {
	case <-done:
	case later, ok = <-saved:
		cancel()
		<-done
	}
	return later, ok
}

// change does something to the folder.
func (p *plain) change(f func(f *workshop.Folder) error, say string) {
	pr, err := p.shop.do(f)
	if err != nil {
		p.say("%s.", draw.Capitalize(err.Error()))
		return
	}
	p.take(pr)
	if say != "" {
		p.say("%s", say)
	}
}

func (p *plain) hint([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	var text string
	var n int
	p.change(func(f *workshop.Folder) (err error) {
		text, n, err = f.NextHint(e)
		return err
	}, "")
	if n > 0 {
		p.say("Hint %d of %d.", n, len(e.Hints))
		p.text(text)
		if n == len(e.Hints) && p.progress.holds(e) {
			p.say("No more hints.")
		} else if n == len(e.Hints) {
			p.say(`No more hints. Type "solution" to see the solution.`)
		}
	}
	return nil
}

func (p *plain) solution(args []string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	if _, err := p.shop.f.Solution(e); err != nil {
		p.say("%s.", draw.Capitalize(err.Error()))
		return nil
	}
	left := len(e.Hints) - p.progress.hints[e.ID]
	if left > 0 && !p.hinted && p.progress.status[e.ID] != workshop.Passed {
		p.hinted = true
		p.say(`You have %s left. Type "hint" for the next hint, or type "solution" again to see the `+
			"solution.", plural.Count(left, "hint"))
		return nil
	}
	if len(args) > 0 && args[0] == "clojure" {
		p.sayInClojure(solutionFiles(e))
		return nil
	}
	text, err := p.shop.f.Read(e)
	if err != nil {
		p.say("%v", err)
		return nil
	}
	if e.Commands != "" {
		p.say("Run these commands in the workshop folder:")
		fmt.Fprintln(p.out, Commands(e))
	}
	if string(text) == string(e.Solution) {
		p.say("Your file is identical to the solution.")
		return nil
	}
	p.say("Diff from your file to the solution. Lines with a minus are only in your file, and lines with a plus are " +
		"only in the solution.")
	for _, l := range valueview.DiffLines(workshop.Diff(draw.SplitLines(string(text)),
		draw.SplitLines(string(e.Solution)))) {
		fmt.Fprintln(p.out, spoken(l))
	}
	return nil
}

func (p *plain) reset([]string) error {
	if e := p.exercise(); e != nil {
		p.change(func(f *workshop.Folder) error { return f.Reset(e) }, resetSays(p.shop.f, e, `Type "undo"`))
	}
	return nil
}

func (p *plain) undo([]string) error {
	if e := p.exercise(); e != nil {
		p.change(func(f *workshop.Folder) error { return f.Undo(e) },
			`Reset undone: your file is restored. Type "redo" to reset it again.`)
	}
	return nil
}

func (p *plain) redo([]string) error {
	if e := p.exercise(); e != nil {
		p.change(func(f *workshop.Folder) error { return f.Redo(e) },
			`Restored your file as it was before the undo. Type "undo" to undo again.`)
	}
	return nil
}

func (p *plain) skip([]string) error {
	e := p.exercise()
	switch {
	case e == nil:
	case p.progress.status[e.ID] == workshop.Passed:
		p.say(`You have already passed this exercise. Type "next" to continue.`)
	default:
		p.change(func(f *workshop.Folder) error { return f.Skip(e) },
			`Skipped. You can return to this exercise later. Type "next" to continue.`)
	}
	return nil
}
