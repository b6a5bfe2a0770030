package tui

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

func (p *plain) check([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	if p.shop.f.Changed(e) {
		p.moveTo(p.item)
	}
	p.say("Checking %s.", e.Title)
	p.announced = e
	p.session.Check(e)
	p.settle()
	return nil
}

// watch grades saves and cluster changes until a line is typed.
func (p *plain) watch([]string) error {
	stop, err := p.session.Watch()
	if err != nil {
		p.say("Cannot watch for file changes: %v", err)
		return nil
	}
	p.say("Watching for changes. Every save is graded. Press enter to stop.")
	for {
		select {
		case <-p.ctx.Done():
			return nil
		case <-p.lines:
			stop()
			p.settle()
			p.say("Stopped watching.")
			return nil
		case <-p.session.Ready():
			for _, ev := range p.session.Take() {
				p.sayEvent(ev)
			}
		}
	}
}

// settle describes the events of the session until nothing is being graded or measured.
func (p *plain) settle() {
	for ev := range p.session.Settle() {
		p.sayEvent(ev)
	}
}

func (p *plain) sayEvent(ev grading.Event) {
	switch ev.Kind {
	case grading.Saved:
		if !ev.Same {
			p.say("Saved: %s.", ev.Exercise.Title)
			p.announced = ev.Exercise
		}
	case grading.Verdict:
		p.graded(ev)
	case grading.Cost:
		if ev.Cost != nil {
			p.announce(ev.Exercise)
			p.measured(p.attemptOf(ev))
		}
	default:
	}
}

// announce names the exercise that the following lines are about, unless the preceding lines were about it too.
func (p *plain) announce(e *exercises.Exercise) {
	if p.announced != e {
		p.say("%s:", e.Title)
		p.announced = e
	}
}

// attemptOf returns the result that an event reports. If the exercise is open, it becomes the current attempt.
func (p *plain) attemptOf(ev grading.Event) *attempt {
	a := &attempt{text: ev.Result.Text, beside: ev.Result.Beside}
	a.finish(ev.Result.Verdict, ev.Result.Err)
	a.cost, a.unread = ev.Cost, ev.Result.Unread
	if p.item >= 0 && p.course.items[p.item].exercise == ev.Exercise {
		p.attempt = a
	}
	return a
}

func (p *plain) graded(ev grading.Event) {
	if ev.Result.Unsaved != nil {
		p.say("%v", ev.Result.Unsaved)
	}
	if pr := ev.Progress; pr != nil {
		p.take(&progress{
			pr.Status, pr.Hints, pr.Seen, pr.Undo, pr.Redo, pr.Start, pr.Route, pr.Held, pr.Notes, pr.Place, pr.Seq,
			pr.Sharing, pr.ShareWarning,
		})
	}
	a := p.attemptOf(ev)
	if a == p.attempt {
		p.record(a.story(), a.source, a.output())
	}
	if ev.Redundant() || ev.Cause == grading.BySeed {
		return
	}
	if ev.Cause == grading.ByCluster {
		p.say("The cluster has changed.")
	}
	p.announce(ev.Exercise)
	p.verdict(a)
	p.measured(a)
}

// measured reports the cost of an answer, if it is known.
func (p *plain) measured(a *attempt) {
	if a.cost != nil {
		p.sayCostNotes(a)
		p.say(`Type "cost" to see what your design costs.`)
	}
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
	if a.unread != nil {
		p.say("%v", a.unread)
		return
	}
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
