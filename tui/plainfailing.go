package tui

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// failing says which records fail here, and why.
func (p *plain) failing([]string) error {
	m := p.travel.Module("")
	if m == nil || len(m.Failing) == 0 {
		p.say("No record is failing at this entry.")
		return nil
	}
	for i, f := range m.Failing {
		p.say("%d. %s #%d of task %d, in topology %s: %s. %s", i+1, f.Depot, f.Offset, f.Task, f.Topology,
			stepper.DescribeAttempts(f, p.travel.Now()), stepper.FailureReason(f))
	}
	return nil
}

// skipRecord runs the program again, and skips a record that fails here.
func (p *plain) skipRecord(args []string) error {
	m := p.travel.Module("")
	n := number(args, 1)
	switch {
	case m == nil || len(m.Failing) == 0:
		return p.failing(nil)
	case n < 1 || n > len(m.Failing):
		p.say(`There is no failing record number %d. Type "failing" to list the failing records.`, n)
		return nil
	case p.again == nil:
		p.say(`Records cannot be skipped in this run. Type "run" to run Main, then skip the record in the new run.`)
		return nil
	}
	w := m.Failing[n-1].Work
	skip := append(slices.Clone(p.skipped), w)
	p.say("Rerunning the program.")
	ran, err := p.again(p.ctx, skip)
	if err != nil {
		p.say("The rerun failed: %v", err)
		return nil
	}
	src := p.source
	if ran.Text != "" {
		src = rerunSource(src, ran)
	}
	p.record(ran.Journal, src, ran.FullOutput())
	p.again, p.repeat = ran.Again, ran.Repeat
	if n := p.travel.SkipPosition(w); n > 0 {
		p.skipped = skip
		p.travel.GoTo(n)
		p.here()
		return nil
	}
	p.say("%s #%d did not fail this time, so nothing was skipped.", w.Depot, w.Offset)
	return nil
}
