package plain

import (
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

func (p *workshopMode) check([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	if p.Folder.Changed(e) {
		p.moveTo(p.item)
	}
	p.say("Checking %s.", e.Title)
	p.announced = e
	p.Session.Check(e)
	p.settle()
	return nil
}

// watch grades saves and cluster changes until a line is typed.
func (p *workshopMode) watch([]string) error {
	stop, err := p.Session.Watch()
	if err != nil {
		p.say("Cannot watch for file changes: %v", err)
		return nil
	}
	p.say("Watching for changes. Every save is graded. Press enter to stop.")
	for {
		select {
		case <-p.ctx.Done():
			return nil
		case l := <-p.Lines:
			p.accept(l)
			stop()
			p.settle()
			p.say("Stopped watching.")
			return nil
		case <-p.Session.Ready():
			for _, ev := range p.Session.Take() {
				p.sayEvent(ev)
			}
		}
	}
}

// settle describes the events of the session until nothing is being graded or measured.
func (p *workshopMode) settle() {
	for ev := range p.Session.Settle() {
		p.sayEvent(ev)
	}
}

func (p *workshopMode) sayEvent(ev grading.Event) {
	a := p.Attempt(ev.Exercise)
	a.Update(ev)
	switch ev.Kind {
	case grading.Saved:
		if !ev.Same {
			p.say("Saved: %s.", ev.Exercise.Title)
			p.announced = ev.Exercise
		}
	case grading.Verdict:
		p.graded(ev, a)
	case grading.Carried, grading.Incomplete:
		p.take(ev.Progress)
		if ev.Note != "" {
			p.say("%s", ev.Note)
		}
	case grading.Cost:
		if ev.Cost != nil {
			p.announce(ev.Exercise)
			p.measured(a)
		}
	default:
	}
}

// announce names the exercise that the following lines are about, unless the preceding lines were about it too.
func (p *workshopMode) announce(e *exercises.Exercise) {
	if p.announced != e {
		p.say("%s:", e.Title)
		p.announced = e
	}
}

// isOpen reports whether a is the grading of the open exercise, which the learner's next command refers to.
func (p *workshopMode) isOpen(a *verdictview.Attempt) bool {
	return p.opened != nil && a == p.opened.Attempt
}

func (p *workshopMode) graded(ev grading.Event, a *verdictview.Attempt) {
	if ev.Result.Unsaved != nil {
		p.say("%v", ev.Result.Unsaved)
	}
	p.take(ev.Progress)
	if p.isOpen(a) {
		p.opened.ReleaseMain()
		p.opened.StoreVerdict()
		p.useRecorded()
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
func (p *workshopMode) measured(a *verdictview.Attempt) {
	if a.Cost == nil {
		return
	}
	p.sayCostNotes(a)
	if a.Comparison.HasOthers() {
		p.say(`Type "cost" to compare your design with others, and "design NAME" to read one.`)
	} else {
		p.say(`Type "cost" to see what your design costs.`)
	}
}

func (p *workshopMode) take(pr *grading.Progress) {
	if !p.Update(pr) {
		return
	}
	if pr.ShareWarning != "" {
		p.saySharing()
	}
	for _, n := range pr.Notes {
		p.say("%s", n)
	}
}

// verdict says what grading came to: first the outcome, then what does not hold.
func (p *workshopMode) verdict(a *verdictview.Attempt) {
	if a.Result.Unread != nil {
		p.say("%v", a.Result.Unread)
		return
	}
	if a.Result.Err != nil {
		p.say("Your file could not be graded. This does not count against you. %v", a.Result.Err)
		return
	}
	for _, note := range a.Result.Verdict.Omitted {
		p.say("%s", note)
	}
	switch a.Result.Verdict.Status {
	case grade.Passed:
		p.say(`Exercise complete: %s. Type "next" to continue.`, a.Holding())
		for _, d := range a.Result.Verdict.Differences {
			p.say("Warning: %s", d)
		}
		p.sayFailing(a)
		if p.opened != nil && p.opened.App != nil {
			p.say(`Type "app" to see your app as its users do.`)
		}
		return
	case grade.CouldNotJudge:
		p.say("Your file could not be graded. This does not count against you. %s",
			a.Result.Verdict.Reason)
	default:
		outcome := a.Holding()
		if a.Broken() {
			outcome = "the file does not compile"
		}
		p.say("Not yet: %s.", outcome)
	}
	for _, c := range a.Checks() {
		p.checkWords(c, a)
	}
	if note := a.Result.Verdict.Outlook(); note != "" {
		p.say("%s", note)
	}
	p.sayFailing(a)
}

// sayFailing warns about the records that are failing on the learner's cluster.
func (p *workshopMode) sayFailing(a *verdictview.Attempt) {
	for _, f := range a.Result.Verdict.Failing {
		p.say("Warning: %s\n%s\n  %s", draw.OneLine(f.Text), f.Advice, f.Command)
	}
}

func (p *workshopMode) checkWords(c verdictview.Checks, a *verdictview.Attempt) {
	if c.Status == grade.Passed {
		p.say("Check passed: %s.", c.Name)
		return
	}
	for _, line := range verdictview.SpokenCheck(c, a, draw.PrintWidth(p.out)) {
		p.say("%s", line)
	}
	if c.Again {
		return
	}
	if e := a.Story().ByID(a.Event(c)); e != nil && p.isOpen(a) {
		p.say(`  %s. Type "at %d" to jump to it.`, draw.Capitalize(verdictview.WroteBy(e)), e.ID)
	}
	if c.History != "" && p.isOpen(a) {
		p.say(`  Type "why" for the records behind this value.`)
	}
	if p.isOpen(a) && c.Name == p.opened.Check().Name {
		if prospect := a.Prospect(c.Check); prospect.Reproduces {
			p.say(`  Type "try" to repeat it at the prompt.`)
		} else if prospect.Loads && c.Calls != nil {
			p.say(`  Type "try" to make its calls at the prompt.`)
		} else if prospect.Obstacle != "" {
			p.say(`  Type "try" to open its graded run.`)
		}
	}
	if c.Lesson != "" {
		p.say(`  Type "lesson %s" to read about this.`, c.Lesson)
	}
}

// tryCheck repeats the failed check at the prompt, or else opens its graded run.
func (p *workshopMode) tryCheck([]string) error {
	if p.opened != nil {
		if why := p.opened.OpenUnrepeatable(); why != "" {
			p.use(p.opened.Recorded())
			p.say(`%s This is its graded run. Type "step" or "back" to move through it.`, why)
			p.here()
			return nil
		}
	}
	return p.try(p.subject.Failure(pane.Verdict))
}

// why prints the history of the verdict's wrong value.
func (p *workshopMode) why([]string) error {
	var failed []verdictview.Checks
	if p.opened != nil {
		failed = p.opened.Attempt.Failed()
	}
	if len(failed) > 0 && failed[0].History != "" {
		p.sayLines(failed[0].History)
	} else {
		p.say(`There is no verdict with a history. Type "check" to grade the file.`)
	}
	return nil
}
