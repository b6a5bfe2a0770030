package plain

import (
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// failing says which records fail here, and why.
func (p *plain) failing([]string) error {
	m := p.run.Travel.Module("")
	if m == nil && p.subject.Describe(p.run).OnCluster {
		p.say(`This word applies to a recorded run. For the cluster, type "prompt", and then "status" or "skip-record".`)
		return nil
	}
	if m == nil || len(m.Failing) == 0 {
		p.say("No record is failing at this entry.")
		return nil
	}
	for i, f := range m.Failing {
		p.say("%d. %s #%d of task %d, in topology %s: %s. %s", i+1, f.Depot, f.Offset, f.Task, f.Topology,
			stepper.DescribeAttempts(f, p.run.Travel.Now()), stepper.FailureReason(f))
	}
	return nil
}

// skipRecord runs the program again, and skips a record that fails here.
func (p *plain) skipRecord(args []string) error {
	m := p.run.Travel.Module("")
	n := number(args, 1)
	switch {
	case m == nil || len(m.Failing) == 0:
		return p.failing(nil)
	case n < 1 || n > len(m.Failing):
		p.say(`There is no failing record number %d. Type "failing" to list the failing records.`, n)
		return nil
	case p.run.Again == nil:
		p.sayNoRerun("Records cannot be skipped in this run.", "skip the record in")
		return nil
	}
	w := m.Failing[n-1].Work
	skip := p.run.SkipList(w)
	p.say("Rerunning the program.")
	ran, err := p.run.Again(p.ctx, skip)
	if err != nil {
		p.say("The rerun failed: %v", err)
		return nil
	}
	src := p.run.Source
	if ran.Text != "" {
		src = runview.RerunSource(src, ran)
	}
	p.run.Store(ran, src)
	p.use(p.run)
	if p.run.GoToSkipped(skip) {
		p.here()
		return nil
	}
	p.say("%s #%d did not fail this time, so nothing was skipped.", w.Depot, w.Offset)
	return nil
}

// sayNoRerun says that something requires a rerun, and how to get a run that allows one.
func (p *plain) sayNoRerun(problem, action string) {
	if p.subject.Describe(p.run).NeedsMain {
		problem += ` Type "run" to run Main, then ` + action + " the new run."
	}
	p.say("%s", problem)
}
